import { join } from "node:path";
import { parseProcessState } from "@ringrift/files/internal";
import { ProbeError } from "@ringrift/probe-kit";
import {
  type Check,
  type Host,
  type Judgement,
  listKernelFolder,
  type Measure,
  noResult,
  parseCount,
  reading,
  readKernelRecord,
  readWaitingFile,
  type Started,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, clip } from "@ringrift/protocol/internal";
import {
  chooseProcesses,
  type KnownProcess,
  nextKnown,
  type ProcessSample,
  type ProcessTable,
} from "./process-table.ts";

export const manyZombies = 50;
const maxProcesses = 20_000;
const maxNamed = 5;

/**
 * Judges the process table. Being in uninterruptible sleep once is ordinary I/O; in two runs in a row it is stuck.
 * @param skipped Processes beyond the limit, which were not read.
 * @param areHidden The kernel does not show those of other users.
 */
export function judgeProcesses(
  table: ProcessTable,
  patterns: readonly string[],
  skipped = 0,
  areHidden = false,
): Judgement {
  const processes = [...table.values()];
  const zombies = processes.filter((known) => known.letter === "Z" || known.letter === "X");
  const sleeping = processes.filter((known) => known.letter === "D");
  const stuck = sleeping.filter((known) => known.blockedRuns > 1);
  const matches = new Map(patterns.map((pattern) => [pattern, matching(processes, pattern)]));
  const missing = patterns.filter((pattern) => matches.get(pattern) === 0);
  const unread = patterns.length === 0 ? 0 : processes.filter(isUnread).length;
  const unsure = unread + skipped;
  return {
    faults: [
      ...(areHidden ? [] : missing.map((pattern) => missingFault(pattern, unsure))),
      ...(stuck.length > 0 ? [stuckFault(stuck)] : []),
      ...(zombies.length >= manyZombies ? [zombieFault(zombies)] : []),
    ],
    ...(areHidden
      ? { absence: "unknown", reason: "other users' processes are hidden (hidepid)", remedy: showAll }
      : { reason: `${processes.length} processes, none stuck` }),
    // Configured patterns must not go unchecked without a warning.
    accesses:
      areHidden && patterns.length > 0
        ? []
        : [{ source: "host processes", subject: "check:processes", isReadable: !areHidden }],
    details: {
      count: processes.length,
      skipped,
      unread,
      zombies: zombies.length,
      uninterruptible: sleeping.length,
      stuck: stuck.slice(0, maxNamed).map(({ pid, name }) => ({ pid, name })),
      matches: Object.fromEntries(matches),
    },
    measures: measuresOf(processes.length, matches, zombies.length, sleeping.length, stuck.length),
  };
}

const showAll = [
  advise.task(
    "Run the agent as root or with CAP_SYS_PTRACE, or add its user to the group set by the gid mount option of /proc.",
  ),
];

/** How many command lines hold the pattern; a zombie does no work. */
function matching(processes: readonly KnownProcess[], pattern: string): number {
  return processes.filter(({ letter, command }) => letter !== "Z" && command?.includes(pattern)).length;
}

/** A process whose command line could not be read may be what a pattern looks for. */
function isUnread({ letter, command }: KnownProcess): boolean {
  return command === null && letter !== "Z";
}

/** @param unsure Processes that could not be read. One of them may be the missing one. */
function missingFault(pattern: string, unsure: number): Fault {
  const subject = `process:${pattern}`;
  if (unsure === 0) return createFault("process_missing", subject, `No process matches "${pattern}"`);
  const summary = `No process matches "${pattern}", but ${unsure} could not be read`;
  return noResult(subject, summary, [
    advise.task("Run the agent as root, or look for processes in state D."),
  ]);
}

function stuckFault(stuck: readonly KnownProcess[]): Fault {
  const count = stuck.length === 1 ? "1 process is" : `${stuck.length} processes are`;
  const summary = `${count} stuck in D state: ${namesOf(stuck)}`;
  return createFault("process_stuck", "node", summary, { evidence: namesOf(stuck) });
}

function zombieFault(zombies: readonly KnownProcess[]): Fault {
  const summary = `${zombies.length} zombie processes have not been reaped`;
  return createFault("many_zombies", "node", summary, { evidence: namesOf(zombies) });
}

function namesOf(processes: readonly KnownProcess[]): string {
  const named = processes.slice(0, maxNamed).map(({ name, pid }) => `${clip(name, 40)} (${pid})`);
  return processes.length > maxNamed ? `${named.join(", ")}, …` : named.join(", ");
}

function measuresOf(
  count: number,
  matches: ReadonlyMap<string, number>,
  zombies: number,
  sleeping: number,
  stuck: number,
): Measure[] {
  return [
    { name: "processes", value: count },
    { name: "processes_zombie", value: zombies },
    { name: "processes_uninterruptible", value: sleeping },
    { name: "processes_stuck", value: stuck },
    ...[...matches].map(([pattern, value]) => ({ name: "processes_matching", labels: { pattern }, value })),
  ];
}

async function listPids(procRoot: string, signal: AbortSignal): Promise<number[]> {
  const names = (await listKernelFolder(procRoot, signal)) ?? [];
  // Names come in the alphabet's order; numbers are sorted without a call for each pair.
  const pids = new Int32Array(names.map(Number).filter(Number.isInteger)).sort();
  if (pids.length > 0) return Array.from(pids);
  throw new ProbeError(
    "PROBE_UNREADABLE",
    `${procRoot} lists no processes.`,
    "This check requires Linux with procfs. In a container, mount the host's / recursively and set RINGRIFT_HOST_ROOT to the mount point.",
  );
}

/** Null when it cannot be read. A process in uninterruptible sleep may hold the lock that reading it waits for. */
async function readCommand(
  procRoot: string,
  known: KnownProcess,
  signal: AbortSignal,
): Promise<string | null> {
  if (known.letter === "D" || known.letter === "Z") return known.command;
  try {
    const text = await readWaitingFile(join(procRoot, `${known.pid}/cmdline`), signal);
    return (text ?? "").replaceAll("\0", " ");
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof ProbeError) return null;
    throw error;
  }
}

export const processesCheck: Check<Pick<Host, "procRoot" | "processPatterns" | "ownPid">> = {
  name: "processes",
  title: "Processes",
  reads:
    "/proc/<pid>/stat, and /proc/<pid>/cmdline if patterns are configured: new and suspect processes on every run, others in rotation",
  intervalSeconds: 15,
  timeoutSeconds: 20,
  cost: "2 µs per process, plus 10 µs per process read (all new and blocked processes, and 1 in 16 of the rest)",
  faults: ["process_missing", "process_stuck", "many_zombies"],
  readings: [
    reading("processes", "number of processes"),
    reading("processes_zombie", "number of zombie processes"),
    reading("processes_uninterruptible", "processes currently in uninterruptible sleep"),
    reading("processes_stuck", "processes in uninterruptible sleep for 2 consecutive runs"),
    reading("processes_matching", "processes whose command line matches a configured pattern", "pattern"),
  ],
  start,
};

function start({
  procRoot,
  processPatterns: patterns,
  ownPid,
}: Pick<Host, "procRoot" | "processPatterns" | "ownPid">): Started {
  // Changed in place: a host has thousands of processes, and each run reads few of them.
  const table = new Map<number, KnownProcess>();
  let after = 0;
  const matchesAny = ({ command }: KnownProcess): boolean =>
    command !== null && patterns.some((pattern) => command.includes(pattern));

  async function withCommand(
    known: KnownProcess,
    again: boolean,
    signal: AbortSignal,
  ): Promise<KnownProcess> {
    // The agent's own command line may name the pattern.
    if (known.pid === ownPid) return { ...known, command: "" };
    if (known.command !== null && !again) return known;
    return { ...known, command: await readCommand(procRoot, known, signal) };
  }

  /** Null for a process that has ended, and for a hidden one. */
  function readState(pid: number): ProcessSample | null {
    try {
      const state = parseProcessState(readKernelRecord(`${procRoot}/${pid}/stat`) ?? "");
      if (state === null) return null;
      const { name, letter, parent, startTicks } = state;
      const sample = { pid: state.pid, name, letter, parent, startTicks };
      if (letter !== "D") return sample;
      const status = readKernelRecord(`${procRoot}/${pid}/status`) ?? "";
      return {
        ...sample,
        sleeps: parseCount(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(status)?.[1]) ?? undefined,
      };
    } catch {
      return null;
    }
  }

  async function renewTable(pids: readonly number[], signal: AbortSignal): Promise<void> {
    const chosen = chooseProcesses(pids, table, after, matchesAny);
    const listed = new Set(pids);
    for (const pid of table.keys()) if (!listed.has(pid)) table.delete(pid);
    for (const pid of chosen.chosen) {
      const state = readState(pid);
      if (state === null) {
        table.delete(pid);
        continue;
      }
      // A program by which the agent asks a device hangs with it, and the check that started it says so.
      const isAsking = state.letter === "D" && state.parent === ownPid;
      const known = nextKnown(table.get(pid), isAsking ? { ...state, letter: "S" } : state);
      table.set(pid, patterns.length === 0 ? known : await withCommand(known, chosen.part.has(pid), signal));
    }
    after = chosen.after;
  }

  return {
    async check(signal) {
      const pids = await listPids(procRoot, signal);
      await renewTable(pids.slice(0, maxProcesses), signal);
      const skipped = Math.max(0, pids.length - maxProcesses);
      // Every host and container has a first process.
      return { judgement: judgeProcesses(table, patterns, skipped, !table.has(1)) };
    },
  };
}
