import { z } from "zod";
import type { AgentMemory } from "./agent-memory.ts";

const schema = z.object({ version: z.literal(1), order: z.string() });

export interface AcceptOrderOptions extends Pick<AgentMemory, "files"> {
  /** Whether every check has run since the start: before that the agent sees no parts. */
  readonly seesParts: () => boolean;
  /** Resolves when it is saved. */
  readonly acceptParts: () => Promise<void>;
  /** Tells the servers which order was carried out last. */
  readonly confirm: (order: string) => void;
}

/**
 * Carries out each operator's order to accept the host's parts once, also when it comes again after
 * a restart.
 */
export function createAcceptOrder(options: AcceptOrderOptions): {
  take(order: string): void;
  /** Carries out an order that came too early; to be called about once a second. */
  tick(): void;
  flushed(): Promise<void>;
} {
  const { files, seesParts, acceptParts, confirm } = options;
  const file = files.open("accepted.json", schema);
  let last: string | null = null;
  let open: string | null = null;
  function restore(saved: { readonly order: string } | null): void {
    if (saved === null) return;
    last = saved.order;
    if (open === last) open = null;
    confirm(last);
  }
  restore(file.load(restore));
  function tick(): void {
    const order = open;
    // An unreadable file may show that the order is done, or hold the baseline that it changes.
    if (order === null || !seesParts() || files.readProblems().length > 0) return;
    last = order;
    open = null;
    void acceptParts().then(() => {
      file.save({ version: 1, order });
      confirm(order);
    });
  }
  return {
    take: (order) => {
      if (order === last) return;
      open = order;
      tick();
    },
    tick,
    flushed: () => file.flushed(),
  };
}
