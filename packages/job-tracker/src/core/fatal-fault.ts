// core: pure
import { faultLagSeconds, faultRole, faultWindowSeconds } from "@ringrift/diagnosis/internal";
import type { RunningJob } from "@ringrift/jobs";
import { isHung, isLost } from "@ringrift/jobs/internal";
import type { OpenFault } from "@ringrift/protocol";

type Rank = RunningJob["run"]["ranks"][number];

/** Without a lost GPU or an exit, only a longer silence suggests a hang. */
const silence = { seconds: 60, intervals: 5 } as const;
/** A launcher needs this long to stop its ranks and start new ones that use a GPU. */
const relaunchSeconds = 120;

/** A hardware fault of one of a running job's GPUs that the job has not evidently survived. Times are monotonic. */
export interface FatalFault {
  readonly node: string;
  readonly fault: OpenFault;
  /** When progress stopped. In doubt, when the fault began. */
  readonly since: number;
  /** `certain`: the job cannot resume, so a grace period would be wasted. `doubtful`: nothing shows that it has stopped. */
  readonly certainty: "certain" | "likely" | "doubtful";
}

interface Hit extends Pick<FatalFault, "node" | "fault"> {
  readonly at: number;
}

/** What followed a fault. */
interface Aftermath extends Hit {
  readonly alive: readonly Rank[];
  /** A rank's GPU is lost, or a rank exited with the fault. */
  readonly isBroken: boolean;
  readonly steps: ReturnType<typeof measuredSteps>;
  /** For how long all nodes have reported neither a step nor an exit. */
  readonly stillSeconds: number;
}

/** Null if the job has survived the fault, or is being relaunched. */
export function fatalFault(
  job: RunningJob,
  faultsOf: (node: string) => readonly OpenFault[],
  now: number,
): FatalFault | null {
  const { ranks } = job.run;
  const alive = ranks.filter(({ process }) => process !== "ended");
  const hit = latestHit(ranks, faultsOf, now);
  if (hit === undefined || alive.length === 0 || ranks.some(({ pid }) => pid === 0)) return null;
  const { node, fault, at } = hit;
  if (alive.some(({ startedAt = 0 }) => startedAt > at)) return null;
  const steps = measuredSteps(job);
  const since = Math.max(at, steps?.at ?? at);
  const exits = ranks.flatMap((rank) =>
    isLost(rank) && rank.processAt >= at - faultLagSeconds ? rank.processAt : [],
  );
  const isBroken = fault.kind === "gpu_lost" || exits.some((exitAt) => exitAt <= at + faultWindowSeconds);
  const doubt: FatalFault = { node, fault, since: at, certainty: "doubtful" };
  // The remaining steps can be those of another run in the allocation.
  if (since > at + faultLagSeconds) return isBroken ? doubt : null;
  // A report that has not arrived yet may contain a step.
  const stillSeconds = Math.min(...alive.map(({ seenAt = now }) => seenAt)) - Math.max(since, ...exits);
  const mayRelaunch = exits.length > 0 && ranks.some(({ hasRetries }) => hasRetries);
  if (mayRelaunch && stillSeconds < relaunchSeconds) return null;
  const aftermath = { ...hit, alive, isBroken, steps, stillSeconds };
  const certainty =
    wasWorking(ranks, aftermath) && !mayHaveFinished(job.run) ? judgeStop(job, aftermath, now) : "doubtful";
  if (certainty === "doubtful") return doubt;
  return { node, fault, since, certainty: mayRelaunch ? "likely" : certainty };
}

/** Its output says so, or a rank has exited cleanly, which only an instrumented one reports. */
function mayHaveFinished({ ranks, logs = [] }: RunningJob["run"]): boolean {
  return (
    logs.some(({ hasFinished }) => hasFinished) ||
    ranks.some(({ process, progress, end }) => process === "ended" && progress !== null && end === undefined)
  );
}

/** Whether a step or a GPU sample shows that the job was working on the GPU when it failed. */
function wasWorking(ranks: readonly Rank[], hit: Aftermath): boolean {
  const { at, steps } = hit;
  if (steps !== null && steps.at >= at - faultLagSeconds) return true;
  if (steps !== null && steps.at < at - faultWindowSeconds - 2 * steps.intervalSeconds) return false;
  const wasComputing = ({ gpuStop, load }: Rank): boolean =>
    gpuStop ? gpuStop.at >= at - faultLagSeconds : load?.kind === "full" || load?.kind === "mixed";
  return ranks.some((rank) => usesGpu(rank, hit) && wasComputing(rank));
}

/** Silence alone proves nothing: a job that has finished training is silent too. Its ranks must be seen waiting. */
function judgeStop(job: RunningJob, aftermath: Aftermath, now: number): FatalFault["certainty"] {
  const { alive, isBroken, steps, stillSeconds } = aftermath;
  const { judged, run } = job;
  const interval = steps?.intervalSeconds ?? 0;
  if (judged.motion === "stuck") return "certain";
  const activities = alive.map((rank) => gpuActivity(rank, aftermath));
  if (stillSeconds < faultLagSeconds || activities.includes("working") || isSaving(job, alive, now))
    return "doubtful";
  // One allocation can hold independent runs, which a fault of another run's GPU does not stop, even if they pause.
  const areAllAffected =
    isOneGroup(run) ||
    alive.every((rank, index) => usesGpu(rank, aftermath) || activities[index] === "waiting");
  if (!areAllAffected) return "doubtful";
  const hasWaitingGpu = activities.includes("waiting");
  if (isBroken)
    return hasWaitingGpu || (stillSeconds >= 2 * interval && isInStep(run, alive)) ? "certain" : "doubtful";
  // The steps of an instrumented job are judged by the hang rule alone.
  const isSilent =
    steps !== null &&
    run.ranks.every(({ progress }) => progress === null) &&
    stillSeconds >= Math.max(silence.seconds, silence.intervals * interval);
  return hasWaitingGpu && (isSilent || isHung(judged)) ? "likely" : "doubtful";
}

/** A GPU that has been busy at low power since long before the fault is not waiting for the faulty one. */
function gpuActivity({ load, gpuStop }: Rank, { at }: Hit): "working" | "waiting" | "idle" | "unknown" {
  if (load === null) return "unknown";
  if (load.kind === "idle") return "idle";
  const isLow = load.kind === "weak" || gpuStop?.isWaiting === true;
  return isLow && (gpuStop ?? load).at >= at - faultWindowSeconds ? "waiting" : "working";
}

/**
 * Whether the ranks are stuck in a step, where no GPU can show it. An unmodified job that has finished prints something
 * else, lets a rank exit or leaves a GPU idle.
 */
function isInStep({ ranks, logs = [] }: RunningJob["run"], alive: readonly Rank[]): boolean {
  if (alive.every(({ progress }) => progress?.phase === "step" || progress?.phase === "data")) return true;
  const stepping = logs.filter(({ intervalSeconds }) => intervalSeconds !== null);
  return (
    ranks.every(({ process, load }) => process !== "ended" && load === null) &&
    stepping.length > 0 &&
    stepping.every(({ endsWithStep }) => endsWithStep)
  );
}

function usesGpu({ node, gpu, otherGpus = [] }: Rank, hit: Omit<Hit, "at">): boolean {
  return node === hit.node && [gpu, ...otherGpus].some((busId) => hit.fault.subject === `gpu:${busId}`);
}

/** A lost GPU comes first, and of several the one with an Xid. A fault that is older than its rank did not keep the rank from running. */
function latestHit(
  ranks: readonly Rank[],
  faultsOf: (node: string) => readonly OpenFault[],
  now: number,
): Hit | undefined {
  const hits = ranks.flatMap((rank) =>
    faultsOf(rank.node).flatMap((fault): Hit | [] => {
      const { node, startedAt = now, process, processAt } = rank;
      const at = now - fault.ageSeconds;
      const isOwn = usesGpu(rank, { node, fault });
      const wasRunning = startedAt <= at && (process !== "ended" || processAt >= at - faultLagSeconds);
      return isOwn && wasRunning && faultRole(fault) === "hardware" ? { node, fault, at } : [];
    }),
  );
  const weight = ({ fault }: Hit): number =>
    2 * Number(fault.kind === "gpu_lost") + Number(fault.xid !== undefined);
  return hits.sort((a, b) => weight(b) - weight(a) || b.at - a.at)[0];
}

/** The last progress of any rank or log, and the longest usual time between two steps. Null without either. */
function measuredSteps({
  run,
}: RunningJob): { readonly at: number; readonly intervalSeconds: number } | null {
  const sources = [
    ...run.ranks.flatMap(({ progress }) =>
      progress === null ? [] : { ...progress, intervalSeconds: progress.longestStepSeconds },
    ),
    ...(run.logs ?? []),
  ];
  const intervals = sources.flatMap(({ intervalSeconds }) => intervalSeconds ?? []);
  const times = sources.flatMap(({ stepAt, pausedUntil }) => [stepAt ?? [], pausedUntil ?? []].flat());
  return intervals.length === 0 ? null : { at: Math.max(...times), intervalSeconds: Math.max(...intervals) };
}

/** Whether the ranks belong to one process group, in which none can continue without the others. */
function isOneGroup({ meeting, world, ranks }: RunningJob["run"]): boolean {
  if (ranks.length === 1 && (world ?? 1) === 1) return true;
  return (
    meeting !== undefined && world === ranks.length && new Set(ranks.map(({ rank }) => rank)).size === world
  );
}

/** A job can still save or upload a checkpoint after a fault. Its data loader's workers stop sooner. */
function isSaving({ judged: { motion } }: RunningJob, alive: readonly Rank[], now: number): boolean {
  const saves = ({ work }: Rank): boolean =>
    (work?.by === "files" && now - work.at <= 2 * faultLagSeconds) ||
    (work?.by === "helpers" && now - work.at <= faultLagSeconds);
  return motion === "checkpoint" || motion === "evaluation" || alive.some(saves);
}
