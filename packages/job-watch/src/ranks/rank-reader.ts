import { setTimeout as sleep } from "node:timers/promises";
import { hostTrees, type JobOfPod } from "@ringrift/probe-kit/internal";
import type { GpuStatus, NodeJob } from "@ringrift/protocol";
import { createCheckedOwners } from "../output-mode/checked-owners.ts";
import type { OwnedProcess } from "../owners/process-owner.ts";
import { readRecord } from "../owners/process-owners.ts";
import { createCpuDelayReader } from "./cpu-delays.ts";
import { createUsageReader } from "./job-usage.ts";
import {
  isSameProcess,
  isSameRun,
  type KnownRank,
  processIndex,
  type RankReading,
  stepsSeconds,
} from "./known-rank.ts";
import { hasJoined } from "./meeting-socket.ts";
import { sortOutImporters, withoutHelpers } from "./rank-helper.ts";
import type { Usage } from "./rank-work.ts";
import type { RankStatus } from "./status-file.ts";
import { threadWork } from "./thread-work.ts";

/** What is known before the processes are read. */
interface Known {
  readonly known: readonly KnownRank[];
  /** By pid. */
  readonly statuses: ReadonlyMap<number, RankStatus>;
  readonly jobs: readonly NodeJob[];
  readonly gpus: readonly GpuStatus[];
  readonly bootedAt: number;
  readonly now: number;
}

interface Read {
  readonly readings: readonly RankReading[];
  /** Processes that run and have turned out to be no ranks. */
  readonly strangers: readonly RankReading[];
  /** The GPUs of each PID in the latest GPU check, including processes that have exited since. */
  readonly onGpus: ReadonlyMap<number, readonly string[]>;
}

const ticksPerSecond = 100;
/** A run that has stood still for so long would be called stuck before the next look. */
const longStillSeconds = 45;
const shortLookSeconds = 0.5;

/** Reads the processes of all ranks, and looks closer at the runs that make no step. */
export function createRankReader(
  hostRoot: string,
  jobOfPod: JobOfPod | undefined,
): (known: Known, signal: AbortSignal) => Promise<Read> {
  const { procRoot, smiProcRoot, sysRoot, etcRoot, podLogsRoot } = hostTrees(hostRoot);
  const places = { procRoot, etcRoot, podLogsRoot, hostRoot };
  const owners = createCheckedOwners({ ...places, jobOfPod });
  const readUsage = createUsageReader(places);
  const readCpuDelays = createCpuDelayReader(procRoot, sysRoot);
  let launchers: readonly RankReading[] = [];

  function readingOf(
    process: OwnedProcess & Pick<RankReading, "pid" | "gpus" | "status" | "startedAt">,
    now: number,
  ): RankReading {
    const { pid, letter, gpus, status } = process;
    // Beside a GPU that waits, the main thread is busy or still, as the library likes.
    const isAsked = gpus.length === 0 && silentSeconds(process, now) > stepsSeconds;
    return {
      ...process,
      rank: status?.rank ?? process.rank,
      world: status?.world ?? process.world,
      waits: letter === "D" ? waitsOf(`${procRoot}/${pid}/status`) : null,
      thread: isAsked ? threadWork(letter, readRecord(`${procRoot}/${pid}/wchan`)) : null,
    };
  }

  async function measure(
    ranks: readonly RankReading[],
    { known, now }: Known,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<number, Usage>> {
    const resting = known.filter(({ load }) => load?.kind === "idle" || load?.kind === "weak");
    const rests = (one: RankReading): boolean =>
      resting.some((rank) => isSameProcess(rank, one)) &&
      ranks.some((other) => other !== one && isSameRun(one, other));
    const still = ranks.filter((one) =>
      one.status === null ? rests(one) : silentSeconds(one, now) > stepsSeconds,
    );
    const roots = [...launchers, ...ranks]
      .filter((one) => still.some((other) => isSameRun(one, other)))
      // The other pods of a job have ranks of their own.
      .map((one) => ({ pid: one.pid, owner: one.pod ?? one.owner, isRank: ranks.includes(one) }));
    const usage = await readUsage(roots, now, signal);
    // As after a start of the agent in the midst of an evaluation.
    if (usage.size > 0 || !still.some((one) => silentSeconds(one, now) > longStillSeconds)) return usage;
    await sleep(shortLookSeconds * 1000);
    return await readUsage(roots, now + shortLookSeconds, signal);
  }

  async function joined(one: RankReading, now: number, signal: AbortSignal): Promise<boolean | null> {
    const isDue = (one.status?.progress?.steps ?? 0) === 0 && silentSeconds(one, now) > longStillSeconds;
    return isDue && one.meeting !== undefined
      ? await hasJoined(`${procRoot}/${one.pid}`, one.meeting, signal)
      : null;
  }

  return async (facts, signal) => {
    const { known, statuses, bootedAt, now } = facts;
    // Elsewhere, nvidia-smi numbers them in another way.
    const onGpus = smiProcRoot === procRoot ? gpusByProcess(facts) : new Map<number, readonly string[]>();
    const pids = new Set([...onGpus.keys(), ...statuses.keys(), ...known.map(({ pid }) => pid)]);
    const findKnown = processIndex(known);
    const all = [...(await owners.read(pids, signal))].flatMap(([pid, process]): RankReading[] => {
      const before = findKnown({ pid, startTicks: process.startTicks });
      if (!onGpus.has(pid) && !statuses.has(pid) && before === undefined) return [];
      const gpus = onGpus.get(pid) ?? before?.gpus ?? [];
      const start = before?.startedAt ?? Math.round(bootedAt + process.startTicks / ticksPerSecond);
      const status = statuses.get(pid) ?? before?.status ?? null;
      return [
        readingOf({ ...process, pid, gpus, status, startedAt: Number.isNaN(start) ? null : start }, now),
      ];
    });
    const sorted = sortOutImporters(all, launchers);
    launchers = sorted.launchers;
    const delays = readCpuDelays(withoutHelpers(sorted.ranks), now);
    const usage = await measure(sorted.ranks, facts, signal);
    const readings: RankReading[] = [];
    for (const one of sorted.ranks)
      readings.push({
        ...one,
        usage: usage.get(one.pid),
        resources: delays.get(one.pid),
        hasJoined: await joined(one, now, signal),
      });
    const kept = new Set(readings.map(({ pid }) => pid));
    return { readings, onGpus, strangers: all.filter(({ pid }) => !kept.has(pid)) };
  };
}

/** For how long a rank that tells its steps has said nothing new. */
function silentSeconds({ status }: Pick<RankReading, "status">, now: number): number {
  return now - (status?.phaseAt ?? now);
}

/** The GPUs of each process, that with most of its memory first. */
function gpusByProcess({ jobs, gpus, known }: Known): ReadonlyMap<number, readonly string[]> {
  const uses = jobs
    .flatMap(({ processes }) => processes)
    .toSorted((a, b) => (b.memoryBytes ?? 0) - (a.memoryBytes ?? 0));
  const found = new Map<number, string[]>();
  for (const { pid, gpu } of uses) found.set(pid, [...(found.get(pid) ?? []), gpu]);
  // nvidia-smi lists no processes for a GPU that it cannot read, but a rank that used it still depends on it.
  const unread = new Set(gpus.flatMap((gpu) => (gpu.memoryTotalBytes === null ? gpu.busId : [])));
  for (const rank of known) {
    const listed = rank.process === "ended" ? undefined : found.get(rank.pid);
    listed?.push(...rank.gpus.filter((gpu) => unread.has(gpu) && !listed.includes(gpu)));
  }
  return found;
}

function waitsOf(path: string): number | null {
  const count = /^voluntary_ctxt_switches:\s+(\d+)/m.exec(readRecord(path))?.[1];
  return count === undefined ? null : Number(count);
}
