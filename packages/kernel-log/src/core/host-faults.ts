import type { OomKill } from "@ringrift/probe-kit/internal";
import { endedFaults } from "./ending-line.ts";
import { createFileSystemStates, type FileSystemStates } from "./file-system-states.ts";
import {
  faultByRule,
  type HostFault,
  hostFault,
  hostFaultNames,
  ruleOf,
  suppressedLines,
} from "./host-fault.ts";
import { createLineContext } from "./host-rules/line-context.ts";
import type { KernelLine } from "./kernel-line.ts";
import type { KeptFault, KernelMemory } from "./kernel-memory.ts";
import { withMemoryErrorKill, withOomKill } from "./oom-kills.ts";
import { createOpenFaults, type OpenFaults } from "./open-faults.ts";
import { createPcieRecovery } from "./pcie-recovery.ts";
import { createVolumes, type DiskFacts } from "./volumes.ts";
import { weightOf } from "./xid-followers.ts";

const ofOtherPart = "The firmware reported an uncorrectable hardware error";

/** What the lines of the log without the number of a GPU error add up to. */
export interface HostFaults {
  /** Takes the next message. @returns true when it begins or ends a fault. */
  take(line: KernelLine, nowSeconds: number): boolean;
  current(nowSeconds: number): readonly KeptFault[];
  /** Ends those that `isOver` picks. */
  end(isOver: (fault: KeptFault) => boolean): void;
  readonly amend: OpenFaults["amend"];
  readonly fileSystems: FileSystemStates;
  oomKills(): readonly OomKill[];
  kindCounts(): Readonly<Record<string, number>>;
  /** Grows with each change that should be reported at once. */
  readonly changes: number;
  /** Lines with a fault, reported or not. */
  readonly counted: number;
  readonly dropped: number;
  memory(): Pick<KernelMemory, "hostFaults" | "kindCounts" | "passesGpusOn" | "fileSystems">;
}

/** @param sameBoot Whether the saved faults are of the boot that runs. */
export function createHostFaults(
  saved: KernelMemory | null,
  sameBoot: boolean,
  lookAtDisk: (name: string) => DiskFacts = () => ({}),
): HostFaults {
  // Older versions blamed the host for the libraries of a program.
  const kept = (saved?.hostFaults ?? []).filter(({ key }) => key !== "gpu_driver/API mismatch");
  const book = createOpenFaults(sameBoot ? kept : []);
  const kinds = new Map(hostFaultNames.map((kind) => [kind, saved?.kindCounts[kind] ?? 0]));
  let passesGpusOn = sameBoot && saved?.passesGpusOn === true;
  const withContext = createLineContext();
  const volumes = createVolumes(lookAtDisk);
  const fileSystems = createFileSystemStates(sameBoot ? saved?.fileSystems : undefined);
  let ofFirmware: { readonly fault: HostFault; readonly events: number } | null = null;
  const recovery = createPcieRecovery();
  let killed: string | undefined;
  let oomKills: readonly OomKill[] = [];
  let suppressed: ReturnType<typeof suppressedLines> = null;
  let changes = 0;
  let counted = 0;

  function end(isOver: (fault: KeptFault) => boolean): void {
    const before = book.all().length;
    book.end(isOver);
    if (book.all().length < before) changes += 1;
  }

  /** The kernel writes two lines about a process that it kills for memory: `oom-kill:` and `Killed process`. */
  function isSecondLine({ message }: KernelLine): boolean {
    const first = killed;
    killed = /^oom-kill:.*,pid=(\d+)/.exec(message)?.[1];
    return first !== undefined && message.includes(`Killed process ${first} `);
  }

  /** The kernel says how many lines it left out just before it writes the next one of their kind. */
  function takeSuppressed(kind: string): number {
    const lines = suppressed?.kinds.includes(kind) ? suppressed.lines : 0;
    suppressed = null;
    return lines;
  }

  /** @returns The kinds of faults that it ends. */
  function takeEnding(message: string): readonly string[] {
    const ended = endedFaults(message);
    if (ended === null) return [];
    if (ended.kinds.includes("gpu_taken")) passesGpusOn = true;
    end(
      ({ key, subject }) =>
        ended.kinds.some((kind) => key.startsWith(`${kind}/`)) &&
        (ended.subject === null || ended.subject === subject || subject.startsWith(`${ended.subject}.`)),
    );
    return ended.kinds;
  }

  function note({ kind, events: _, ...fault }: HostFault, bootId: string, at: number, events: number): void {
    // Its first lines may not have shown whose disk it is.
    if (kind === "volume") end(({ key }) => volumes.covers(fault.subject, key));
    const known = book.current(at).find(({ key }) => key === fault.key);
    if (known !== undefined && weightOf(known) > weightOf(fault)) {
      // A lighter line takes nothing back. Only a card that has stopped and still warns of heat is still too hot.
      book.note(known, bootId, kind === "card_heat" ? at : known.lastAt, events);
      return;
    }
    const { count, needed } = book.note(fault, bootId, at, events);
    if (known !== undefined && weightOf(known) < weightOf(fault)) changes += 1;
    else if (count >= needed && count - events < needed) changes += 1;
  }

  /** The firmware says how bad an error is, and only then that it is none of memory or a processor. */
  function takeOther({ message, bootId }: KernelLine, at: number): void {
    suppressed = suppressedLines(message) ?? suppressed;
    if (ofFirmware === null || !/section.type: /.test(message)) return;
    const { fault, events } = ofFirmware;
    if (message.endsWith("PCIe error")) note(fault, bootId, at, -events);
    else if (fault.kind === "machine_check" && !/memory|processor/i.test(message))
      note({ ...fault, summary: ofOtherPart }, bootId, at, 0);
    ofFirmware = null;
  }

  /** @returns true for a line that says more of a PCIe error. */
  function takeAfterPcieError({ message, bootId }: KernelLine, at: number): boolean {
    const told = recovery.after(message, at);
    for (const { kind: _kind, events: _events, ...fault } of told) book.note(fault, bootId, at, 0);
    changes += told.length;
    return told.length > 0;
  }

  function keepForNextLines(fault: HostFault, { message }: KernelLine, at: number, events: number): void {
    if (message.includes("event severity: ")) ofFirmware = { fault, events };
    if (fault.kind === "pcie_uncorrected") recovery.begin(fault, at);
  }

  /** The errors of a stopped file system can outlast the entry that says so. They are still the same fault. */
  function withFileSystemState(fault: KeptFault): KeptFault {
    const { key, subject, reason, severity } = fault;
    if (!key.startsWith("filesystem_error/") || fileSystems.current.get(subject) !== "stopped") return fault;
    const stopped = faultByRule("read_only", reason, { subject });
    if (book.all().some((other) => other.key === stopped.key)) return fault;
    return { ...fault, key: stopped.key, advice: severity === "critical" ? stopped.advice : fault.advice };
  }

  return {
    take: (line, nowSeconds) => {
      const at = Math.min(line.at ?? nowSeconds, nowSeconds);
      const message = withContext(line.message);
      volumes.learn(message, at);
      fileSystems.takeMessage(message);
      const ended = takeEnding(message);
      // Any line of vfio-pci ends that one, and may tell of a fault too.
      if (ended.some((kind) => kind !== "gpu_taken") || takeAfterPcieError(line, at)) return true;
      const found = hostFault(message);
      if (found === null) {
        takeOther(line, at);
        return ended.length > 0;
      }
      oomKills = withMemoryErrorKill(oomKills, message, at);
      if (isSecondLine(line) || (found.kind === "gpu_taken" && passesGpusOn)) return true;
      fileSystems.takeFault(found);
      const fault = volumes.judge(found, at);
      const events = fault.events * timesOf(line) + takeSuppressed(fault.kind);
      kinds.set(fault.kind, (kinds.get(fault.kind) ?? 0) + events);
      counted += 1;
      if (nowSeconds - at > fault.windowSeconds) return true;
      note(fault, line.bootId, at, events);
      if (ruleOf(fault)?.kind === "out_of_memory") oomKills = withOomKill(oomKills, message, at);
      keepForNextLines(fault, line, at, events);
      return true;
    },
    current: (nowSeconds) => book.current(nowSeconds).map(withFileSystemState),
    end,
    amend: (change) => {
      const hasChanged = book.amend(change);
      if (hasChanged) changes += 1;
      return hasChanged;
    },
    fileSystems,
    oomKills: () => oomKills,
    kindCounts: () => Object.fromEntries(kinds),
    get changes() {
      return changes;
    },
    get counted() {
      return counted;
    },
    get dropped() {
      return book.dropped;
    },
    memory: () => ({
      hostFaults: book.all(),
      kindCounts: Object.fromEntries(kinds),
      ...(fileSystems.current.size > 0 && { fileSystems: Object.fromEntries(fileSystems.current) }),
      ...(passesGpusOn ? { passesGpusOn } : {}),
    }),
  };
}

function timesOf({ times = 1 }: KernelLine): number {
  return Math.min(Math.max(times, 1), 1e9);
}
