import { statSync } from "node:fs";
import { parseProcessState } from "@ringrift/files/internal";
import type { JobOwner } from "@ringrift/protocol";
import { createProcessOwners, type ProcessOwnersOptions, readRecord } from "../owners/process-owners.ts";
import type { Usage, Used } from "./rank-work.ts";
import { listProcesses } from "./status-files.ts";

/** A process whose use is wanted, with that of all that it started. */
interface UsageRoot {
  readonly pid: number;
  readonly owner: JobOwner;
  /** False for a launcher: its use is that of the job. */
  readonly isRank: boolean;
}

/** What each rank has used since the last call. One that was not asked for then has no answer yet. */
export type ReadUsage = (
  roots: readonly UsageRoot[],
  now: number,
  signal: AbortSignal,
) => Promise<ReadonlyMap<number, Usage>>;

interface Counters extends Used {
  /** Of its children that have ended. */
  readonly endedCpuSeconds: number;
}

interface Process {
  readonly parent: number;
  readonly uid: number;
  /** Remembered, since the parents between the two may end. */
  root?: number | undefined;
  /** Null for one that works for no job. */
  owner?: JobOwner | null;
  counters?: Counters | undefined;
}

const ticksPerSecond = 100;
const kernelThreadsPid = 2;
const mostParents = 64;
/** A run with slow steps is measured in each of them. Hardly a pid is used again within this time. */
const keepSeconds = 60;
const nothing: Counters = { cpuSeconds: 0, bytes: 0, endedCpuSeconds: 0 };
/** They watch a job, and are as busy when it hangs. */
const onlookers = /^(?:nvidia-smi|nvtop|nvitop|gpustat|h?top|watch|tensorboard|py-spy)$/;

/** Reads processor time and bytes of the processes of some jobs. None of these files can keep a reader waiting. */
export function createUsageReader(options: ProcessOwnersOptions): ReadUsage {
  const { procRoot } = options;
  const owners = createProcessOwners(options);
  let known = new Map<number, Process>();
  /** Null where the last call measured nothing. */
  let lastAt: number | null = null;
  let listedAt = 0;

  function firstSight(pid: number): Process | undefined {
    const parent = parseProcessState(readRecord(`${procRoot}/${pid}/stat`))?.parent;
    const uid = statSync(`${procRoot}/${pid}`, { throwIfNoEntry: false })?.uid;
    if (parent === undefined || uid === undefined) return undefined;
    // All that a new process has used, it has used since the last look.
    const counters = lastAt === null ? undefined : nothing;
    return { parent, uid, counters, ...(parent === kernelThreadsPid && { owner: null }) };
  }

  function rootOf(pid: number, roots: ReadonlyMap<number, UsageRoot>): UsageRoot | undefined {
    let at: number | undefined = pid;
    for (let up = 0; up < mostParents && at !== undefined; up += 1) {
      if (roots.has(at)) return roots.get(at);
      at = known.get(at)?.parent;
    }
    return roots.get(known.get(pid)?.root ?? 0);
  }

  /** A job has processes that no rank started. A user has too, but those may have nothing to do with the run. */
  async function findOwners(roots: readonly UsageRoot[], signal: AbortSignal): Promise<void> {
    const users = new Set(roots.filter(({ owner }) => isJob(owner)).map(({ pid }) => known.get(pid)?.uid));
    const open = [...known].filter(
      ([, one]) => one.root === undefined && one.owner === undefined && users.has(one.uid),
    );
    const found = await owners.read(new Set(open.map(([pid]) => pid)), signal);
    for (const [pid, one] of open) {
      const { owner = null, command = "" } = found.get(pid) ?? {};
      // On a busy host the read may take too long. The next look asks again.
      if (owner?.kind === "unknown") continue;
      // We may run in the job's own container.
      one.owner = owner === null || !isJob(owner) || /^(?:node )?ringrift/.test(command) ? null : owner;
    }
  }

  /** Null where the last look did not count it. */
  function usedBy(pid: number, one: Process, isWanted: boolean): Counters | null {
    const before = one.counters;
    const counters = isWanted ? (readCounters(`${procRoot}/${pid}`) ?? before) : undefined;
    one.counters = counters;
    if (before === undefined || counters === undefined) return null;
    const more = (key: keyof Counters): number => Math.max(0, counters[key] - before[key]);
    return { cpuSeconds: more("cpuSeconds"), bytes: more("bytes"), endedCpuSeconds: more("endedCpuSeconds") };
  }

  function count(roots: ReadonlyMap<number, UsageRoot>, seconds: number): ReadonlyMap<number, Usage> {
    const jobs = new Set([...roots.values()].map(({ owner }) => keyOf(owner)));
    const own = new Map<number, Counters>();
    /** By the pid of a rank, or by a job. */
    const sums = new Map<number | string, Used>();
    for (const [pid, one] of known) {
      const root = roots.get(one.root ?? 0);
      const job = keyOf((root ?? one).owner ?? null);
      const used = usedBy(pid, one, jobs.has(job));
      if (used === null) continue;
      const key = root?.isRank ? root.pid : job;
      if (key === pid) own.set(pid, used);
      sums.set(key, plus(sums.get(key) ?? nothing, key === pid ? nothing : used, used.endedCpuSeconds));
    }
    const usageOf = (pid: number, used: Used): Usage => ({
      seconds,
      own: used,
      helpers: sums.get(pid) ?? nothing,
      job: sums.get(keyOf(roots.get(pid)?.owner ?? null)) ?? nothing,
    });
    return new Map([...own].map(([pid, used]) => [pid, usageOf(pid, used)]));
  }

  return async (roots, now, signal) => {
    if (roots.length === 0) {
      lastAt = null;
      return new Map();
    }
    const before = now - listedAt > keepSeconds ? new Map<number, Process>() : known;
    if (lastAt === null) for (const one of before.values()) one.counters = undefined;
    known = new Map();
    listedAt = now;
    for (const pid of listProcesses(procRoot)) {
      const one = before.get(pid) ?? firstSight(pid);
      if (one !== undefined) known.set(pid, one);
    }
    const byPid = new Map(roots.map((root) => [root.pid, root]));
    for (const [pid, one] of known) one.root = rootOf(pid, byPid)?.pid;
    await findOwners(roots, signal);
    const usage = count(byPid, now - (lastAt ?? now));
    lastAt = now;
    return usage;
  };
}

function plus(a: Used, b: Used, cpuSeconds: number): Used {
  return { cpuSeconds: a.cpuSeconds + b.cpuSeconds + cpuSeconds, bytes: a.bytes + b.bytes };
}

function isJob({ kind }: JobOwner): boolean {
  return kind !== "user" && kind !== "unknown";
}

function keyOf(owner: JobOwner | null): string {
  return owner === null ? "" : `${owner.kind} ${owner.id}`;
}

/** Undefined for a process that is gone. Its bytes are 0 where this user may not read them. */
function readCounters(folder: string): Counters | undefined {
  const state = parseProcessState(readRecord(`${folder}/stat`));
  if (state === null) return undefined;
  if (onlookers.test(state.name)) return nothing;
  const io = readRecord(`${folder}/io`);
  // A file that is mapped into memory is read without any call.
  const bytes = [...io.matchAll(/^(?:rchar|wchar|read_bytes|write_bytes): (\d+)/gm)].map(([, count]) =>
    Number(count),
  );
  const [read = 0, written = 0, fromDisk = 0, toDisk = 0] = bytes;
  return {
    cpuSeconds: state.cpuTicks / ticksPerSecond,
    endedCpuSeconds: state.childCpuTicks / ticksPerSecond,
    bytes: Math.max(read, fromDisk) + Math.max(written, toDisk),
  };
}
