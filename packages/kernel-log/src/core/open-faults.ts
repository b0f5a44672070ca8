import type { KeptFault, LoggedFault } from "./kernel-memory.ts";

const maxFaults = 256;

/** Faults from their first line until a reset, a reboot or their window ends them. */
export interface OpenFaults {
  /** Returns the fault as kept. Past 256 faults the quietest one is left out and counted. */
  note(fault: LoggedFault, bootId: string, at: number, events?: number): KeptFault;
  /** Those not over yet, in the order in which they began. */
  current(nowSeconds: number): readonly KeptFault[];
  /** Ends those that `isOver` picks. */
  end(isOver: (fault: KeptFault) => boolean): void;
  /** Replaces each fault. @returns whether any has changed */
  amend(change: (fault: KeptFault) => KeptFault): boolean;
  /** All that is kept, over or not. */
  all(): readonly KeptFault[];
  readonly dropped: number;
}

export function createOpenFaults(saved: readonly KeptFault[] = []): OpenFaults {
  const faults = new Map(saved.slice(0, maxFaults).map((fault) => [fault.key, fault]));
  let dropped = 0;

  function makeRoom(): void {
    if (faults.size < maxFaults) return;
    const oldest = [...faults.values()].reduce((a, b) => (b.lastAt < a.lastAt ? b : a));
    faults.delete(oldest.key);
    dropped += 1;
  }

  return {
    note: (fault, bootId, at, events = 1) => {
      const known = faults.get(fault.key);
      const goesOn = known !== undefined && at - known.lastAt <= known.windowSeconds;
      if (known === undefined) makeRoom();
      const kept: KeptFault = {
        ...fault,
        ...(goesOn && known.mountPoint !== undefined && { mountPoint: known.mountPoint }),
        // A line that proves less takes nothing back.
        needed: goesOn ? Math.min(known.needed, fault.needed) : fault.needed,
        bootId,
        firstAt: goesOn ? known.firstAt : at,
        lastAt: goesOn ? Math.max(known.lastAt, at) : at,
        count: (goesOn ? known.count : 0) + events,
      };
      faults.set(fault.key, kept);
      return kept;
    },
    current: (nowSeconds) => {
      for (const fault of faults.values())
        if (nowSeconds - fault.lastAt > fault.windowSeconds) faults.delete(fault.key);
      return [...faults.values()];
    },
    end: (isOver) => {
      for (const fault of faults.values()) if (isOver(fault)) faults.delete(fault.key);
    },
    amend: (change) => {
      const changed = [...faults.values()].map(change).filter((fault) => fault !== faults.get(fault.key));
      for (const fault of changed) faults.set(fault.key, fault);
      return changed.length > 0;
    },
    all: () => [...faults.values()],
    get dropped() {
      return dropped;
    },
  };
}
