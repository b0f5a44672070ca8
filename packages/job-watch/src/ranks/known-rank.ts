// core: pure

import type { JobOwner, NodeRank, RememberedRank } from "@ringrift/protocol";
import { rankEnds } from "@ringrift/protocol/internal";
import type { RankNumber } from "../owners/rank-environment.ts";
import {
  type GpuLoad,
  type GpuSample,
  type GpuWork,
  gpuDoing,
  nextGpuWork,
  nextLoad,
  usualWatts,
} from "./gpu-load.ts";
import { noStops, type SeenStops } from "./rank-stops.ts";
import { nextWork, noWork, type SeenWork, type Usage, type WorkSigns } from "./rank-work.ts";
import type { RankStatus } from "./status-file.ts";

/** A process that runs and may be a rank: it uses a GPU, or says how far it is. */
export interface RankReading extends RankNumber {
  readonly pid: number;
  /** Ticks after boot; with the pid it names one process for ever. */
  readonly startTicks: number;
  readonly owner: JobOwner;
  /** Its own pod, where the owner is a job of pods. */
  readonly pod?: JobOwner;
  /** Its real UID. Missing for a rank that an older agent saved. */
  readonly uid?: number | undefined;
  readonly command: string;
  readonly startedAt: number | null;
  /** The kernel's letter for what its main thread does. */
  readonly letter: string;
  /** How often that thread has waited; only read in state D, to tell one long wait from many short ones. */
  readonly waits: number | null;
  /** What it does there; only read while it makes no step. */
  readonly thread: NonNullable<NodeRank["thread"]> | null;
  /** Bus ids, that with most of its memory first. */
  readonly gpus: readonly string[];
  /** Null for one that says nothing of itself. */
  readonly status: RankStatus | null;
  readonly isInteractive?: boolean;
  readonly containerId?: string;
  /** Whether its Slurm job appends to its output. Missing if the environment is unreadable or not that job's. */
  readonly appendsOutput?: boolean | undefined;
  /** Whether it is where the ranks meet; only read while its start lasts. */
  readonly hasJoined?: boolean | null;
  /** Only measured while a rank of its run makes no step. */
  readonly usage?: Usage | undefined;
  readonly resources?: NodeRank["resources"];
}

/** A rank with what the next look compares. */
export interface KnownRank extends Omit<RankReading, "letter" | "usage"> {
  readonly process: NodeRank["process"];
  /** Since when it is in this state. */
  readonly processAt: number;
  /** When it was last seen to run. */
  readonly aliveAt: number;
  readonly load: GpuLoad | null;
  readonly gpuWork?: GpuWork | undefined;
  readonly seenWork: SeenWork;
  readonly stops: SeenStops;
  /** Why it ended; empty for as it should, null where unknown. */
  readonly end: string | null;
}

/** Whether two of them are one process. */
export function isSameProcess(
  a: Pick<KnownRank, "pid" | "startTicks">,
  b: Pick<KnownRank, "pid" | "startTicks">,
): boolean {
  return a.pid === b.pid && a.startTicks === b.startTicks;
}

/** Finds a process among these without a linear search. */
export function processIndex(
  ranks: readonly KnownRank[],
): (process: Pick<KnownRank, "pid" | "startTicks">) => KnownRank | undefined {
  const byPid = Map.groupBy(ranks, ({ pid }) => pid);
  return (wanted) => byPid.get(wanted.pid)?.find((rank) => isSameProcess(rank, wanted));
}

export function isSameRun(
  { owner: a }: Pick<KnownRank, "owner">,
  { owner: b }: Pick<KnownRank, "owner">,
): boolean {
  return a.kind === b.kind && a.id === b.id && (a.kind !== "unknown" || a.user === b.user);
}

/** After its last words, a process may wait so long for other threads or for its GPU. Later it hangs. */
const endingSeconds = 15;
/** A rank that has said something new within this time makes steps. */
export const stepsSeconds = 10;

/** What a look makes of a rank that runs. */
export function seenRank(
  before: KnownRank | undefined,
  reading: RankReading,
  gpu: GpuSample | undefined,
  now: number,
): KnownRank {
  const { letter, usage: _, ...rest } = reading;
  // One that only imported the file may have turned out to be no rank.
  const status = reading.status ?? (before?.status?.progress == null ? null : before.status);
  const load = nextLoad(before?.load ?? null, gpu, now, learningWeight(status, now));
  const doing = reading.gpus.length === 0 ? "none" : gpuDoing(load, gpu);
  const signs = workSigns({ ...reading, status }, doing, before?.waits ?? null, now);
  const seenWork = nextWork(before?.seenWork ?? noWork, signs, now);
  const end = status?.end ?? null;
  const known = {
    ...rest,
    status,
    aliveAt: now,
    load,
    gpuWork: nextGpuWork(before?.gpuWork, load, gpu, now),
    resources: { ...reading.resources, ...gpu?.clock },
    seenWork,
    stops: before?.stops ?? noStops,
    end: end?.text ?? null,
  };
  if (end !== null && now - end.at < endingSeconds) return { ...known, process: "ended", processAt: end.at };
  const process = letter === "D" ? "disk_wait" : /t/i.test(letter) ? "stopped" : "running";
  const isSame = before?.process === process && before.waits === reading.waits;
  return { ...known, process, processAt: isSame ? before.processAt : now };
}

function workSigns(
  { status, rank, usage, waits }: RankReading,
  gpu: WorkSigns["gpu"],
  waitsBefore: number | null,
  now: number,
): WorkSigns {
  const stillSeconds = now - (status?.phaseAt ?? 0);
  // Rank 0 may evaluate with a loader that is watched too. Other ranks that go on do not help those that stand.
  const counts = stillSeconds > stepsSeconds || (status?.isInGroup === true && rank === 0);
  return {
    usage: counts ? (usage ?? null) : null,
    gpu,
    stillSeconds,
    asksLoader: status?.asksLoader === true,
    waitsAnew: waits !== null && waits > (waitsBefore ?? waits),
  };
}

/** Steps show that the power is that of work, so the usual one is soon known. A wait must not become the usual. */
function learningWeight(status: RankStatus | null, now: number): number {
  if (status === null) return 1;
  const { stepAt = null, stepSeconds = null } = status.progress ?? {};
  return stepAt !== null && now - stepAt <= Math.max(15, 1.5 * (stepSeconds ?? 0)) ? 4 : 0;
}

/** What is known of a rank that is gone. @param status Its last words, which may be newer */
export function endedRank(before: KnownRank, status: RankStatus | null, now: number): KnownRank {
  if (before.process === "ended") return before;
  const last = status ?? before.status;
  const end = last?.end ?? null;
  // One that ends well before its first loop takes its file away.
  const wasAtWork = last?.progress == null ? status !== null : last.progress.phase !== "done";
  return {
    ...before,
    status: last,
    process: "ended",
    processAt: end?.at ?? now,
    load: null,
    seenWork: noWork,
    end: end?.text ?? (wasAtWork ? killed : null),
  };
}

/** Python notes its other ends. */
const killed = rankEnds.unreported;
export const killedForMemory: string = rankEnds.outOfMemory;

export function rememberedRank(rank: KnownRank): RememberedRank {
  const { pid, startTicks, owner, startedAt, gpus, uid, appendsOutput } = rank;
  const safety = { ...(uid !== undefined && { uid }), ...(appendsOutput !== undefined && { appendsOutput }) };
  return { pid, startTicks, rank: rank.rank, owner, startedAt, gpus, ...safety };
}

/** A rank of which an earlier start of the agent knew. It may have ended since. */
export function recalledRank(rank: RememberedRank, now: number): KnownRank {
  const since = rank.startedAt ?? now;
  const unknown = {
    command: "",
    world: null,
    waits: null,
    thread: null,
    load: null,
    seenWork: noWork,
    stops: noStops,
    status: null,
    end: null,
  };
  return { ...rank, ...unknown, process: "running", processAt: since, aliveAt: since };
}

export function toNodeRank(known: KnownRank): NodeRank {
  const { pid, rank, gpus, process, processAt, startedAt, end, load, thread, status, hasJoined } = known;
  const { work } = known.seenWork;
  const { resources = {}, gpuWork } = known;
  const hasGpuStopped = gpuWork !== undefined && (gpuWork.at < known.aliveAt || process === "ended");
  // Ranks that a notebook has started wait for one another, and not for a person.
  const isInteractive =
    (known.isInteractive === true || status?.isInteractive === true) && status?.isInGroup !== true;
  return {
    pid,
    rank,
    ...(known.pod && { pod: known.pod.name.slice(known.pod.name.indexOf("/") + 1) }),
    gpu: gpus[0] ?? null,
    ...(gpus.length > 1 && { otherGpus: gpus.slice(1, 65) }),
    ...(known.hasRetries && { hasRetries: true }),
    ...known.ras,
    process,
    processAt,
    ...(end ? { end } : {}),
    ...(thread === null ? {} : { thread }),
    load: load && { kind: load.kind, at: load.at, usualWatts: usualWatts(load) },
    ...(hasGpuStopped && { gpuStop: { at: gpuWork.at, isWaiting: gpuWork.isWaiting } }),
    progress: progressOf(known),
    ...(startedAt === null ? {} : { startedAt }),
    ...(status?.progress === null && { isStarting: true }),
    ...(status?.opensLoader === true && { opensLoader: true }),
    ...(hasJoined == null ? {} : { hasJoined }),
    ...(isInteractive && { isInteractive }),
    ...(work === null ? {} : { work }),
    ...(status === null ? {} : { stops: known.stops.longest }),
    ...(process !== "ended" && Object.keys(resources).length > 0 && { resources }),
  };
}

/** One whose script is over makes no more steps, also where nobody left its loop. */
function progressOf({ status, process }: KnownRank): NodeRank["progress"] {
  const { progress = null, end = null } = status ?? {};
  if (progress === null || end?.text !== "" || process === "ended") return progress;
  return { ...progress, phase: "done", phaseAt: end.at };
}

/** False for a process that was only seen starting. */
export function isRank({ gpus, status }: KnownRank): boolean {
  return gpus.length > 0 || status !== null;
}
