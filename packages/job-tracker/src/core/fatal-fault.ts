// core: pure
import { faultRole, faultWindowSeconds } from "@ringrift/diagnosis/internal";
import type { RunningJob } from "@ringrift/jobs";
import { isHung, isLost } from "@ringrift/jobs/internal";
import type { OpenFault } from "@ringrift/protocol";

type Rank = RunningJob["run"]["ranks"][number];

/** A step or an exit can be observed this much later or earlier than a fault that coincided with it. */
const lagSeconds = 15;
/** Without a lost GPU or an exit, only a longer silence suggests a hang. */
const silence = { seconds: 60, intervals: 5 } as const;
/** A launcher needs this long to stop its ranks and start new ones that use a GPU. */
const relaunchSeconds = 120;
/** A waiting GPU is recognized only once its usual power is known, which takes 3 minutes. */
const quietSeconds = 240;

/** A fault of one of a running job's GPUs that has stopped the job. Times are monotonic. */
export interface FatalFault {
  readonly node: string;
  readonly fault: OpenFault;
  /** When progress stopped. */
  readonly since: number;
  /** `certain`: the job cannot resume, so a grace period would be wasted. */
  readonly certainty: "certain" | "likely";
}

interface Hit extends Pick<FatalFault, "node" | "fault"> {
  readonly at: number;
}

/** What followed a fault. */
interface Aftermath {
  readonly fault: OpenFault;
  readonly faultAt: number;
  readonly alive: readonly Rank[];
  /** A rank's GPU is lost, or a rank exited with the fault. */
  readonly isBroken: boolean;
  /** A rank has exited, and its launcher has restarts left. */
  readonly mayRelaunch: boolean;
  /** The usual time between two steps. Null if no steps are measured. */
  readonly intervalSeconds: number | null;
  /** For how long all nodes have reported neither a step nor an exit. */
  readonly stillSeconds: number;
}

/** Null if the job has survived the fault, is doing any work, or is being relaunched. */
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
  const { at: stepAt = at, intervalSeconds = null } = measuredSteps(job) ?? {};
  if (stepAt > at + lagSeconds || alive.some(({ startedAt = 0 }) => startedAt > at)) return null;
  const exits = ranks.flatMap((rank) =>
    isLost(rank) && rank.processAt >= at - lagSeconds ? rank.processAt : [],
  );
  const isBroken = fault.kind === "gpu_lost" || exits.some((exitAt) => exitAt <= at + faultWindowSeconds);
  if (!isBroken && at > stepAt + faultWindowSeconds + 2 * (intervalSeconds ?? 0)) return null;
  // A report that has not arrived yet may contain a step.
  const stillSeconds = Math.min(...alive.map(({ seenAt = now }) => seenAt)) - Math.max(at, stepAt, ...exits);
  const aftermath = {
    fault,
    faultAt: at,
    alive,
    isBroken,
    mayRelaunch: exits.length > 0 && ranks.some(({ hasRetries }) => hasRetries),
    intervalSeconds,
    stillSeconds,
  };
  const certainty = judgeAftermath(job, aftermath, now);
  return certainty && { node, fault, since: Math.max(at, stepAt), certainty };
}

function judgeAftermath(job: RunningJob, aftermath: Aftermath, now: number): FatalFault["certainty"] | null {
  const { alive, isBroken, mayRelaunch, intervalSeconds, stillSeconds } = aftermath;
  const { judged, run } = job;
  const interval = intervalSeconds ?? 0;
  const isSilent =
    intervalSeconds !== null && stillSeconds >= Math.max(silence.seconds, silence.intervals * interval);
  if (mayRelaunch && stillSeconds < relaunchSeconds) return null;
  if (judged.motion === "stuck") return mayRelaunch ? "likely" : "certain";
  if (isSaving(job, alive, now)) return null;
  // The GPUs of a small model draw as much power while they wait.
  if (mayContinue(job, aftermath)) return isBroken && isSilent && isOneGroup(run) ? "likely" : null;
  if (isBroken) return judgeBroken(aftermath);
  // The steps of an instrumented job are judged by the hang rule alone.
  return (isSilent && run.ranks.every(({ progress }) => progress === null)) || isHung(judged)
    ? "likely"
    : null;
}

function judgeBroken({
  fault,
  alive,
  mayRelaunch,
  intervalSeconds,
  stillSeconds,
}: Aftermath): FatalFault["certainty"] | null {
  if (stillSeconds < Math.max(lagSeconds, areWaiting(alive) ? 0 : 2 * (intervalSeconds ?? 0))) return null;
  // Without instrumentation, an exit can be a clean one. A rank that waits for it would keep its GPU busy.
  const mayHaveFinished = fault.kind !== "gpu_lost" && alive.every(({ load }) => load?.kind === "idle");
  return mayRelaunch || mayHaveFinished ? "likely" : "certain";
}

/** A lost GPU comes first, and of several the one with an Xid. A fault that is older than its rank did not keep the rank from running. */
function latestHit(
  ranks: readonly Rank[],
  faultsOf: (node: string) => readonly OpenFault[],
  now: number,
): Hit | undefined {
  const hits = ranks.flatMap(({ node, gpu, otherGpus = [], startedAt = now, process, processAt }) =>
    faultsOf(node).flatMap((fault): Hit | [] => {
      const at = now - fault.ageSeconds;
      const isOwn = [gpu, ...otherGpus].some((busId) => fault.subject === `gpu:${busId}`);
      const wasRunning = startedAt <= at && (process !== "ended" || processAt >= at - lagSeconds);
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

/** One allocation can hold independent runs, which a fault of another run's GPU does not stop, even if they pause. */
function mayContinue({ run }: RunningJob, { alive, fault, faultAt }: Aftermath): boolean {
  const others = alive.filter(({ gpu }) => fault.subject !== `gpu:${gpu}`);
  if (others.length > 0 && !isOneGroup(run) && !others.some(({ load }) => load?.kind === "weak")) return true;
  return alive.some(({ load }) => {
    if (load === null) return false;
    return load.kind === "full"
      ? load.usualWatts !== null
      : load.kind === "mixed" || load.at > faultAt + quietSeconds;
  });
}

/** Whether the ranks belong to one process group, in which none can continue without the others. */
function isOneGroup({ meeting, world, ranks }: RunningJob["run"]): boolean {
  if (ranks.length === 1 && (world ?? 1) === 1) return true;
  return (
    meeting !== undefined && world === ranks.length && new Set(ranks.map(({ rank }) => rank)).size === world
  );
}

/** A job can still save a checkpoint after a fault. */
function isSaving({ judged: { motion } }: RunningJob, alive: readonly Rank[], now: number): boolean {
  const writes = ({ work }: Rank): boolean => work?.by === "files" && now - work.at <= 2 * lagSeconds;
  return motion === "checkpoint" || motion === "evaluation" || alive.some(writes);
}

/** GPUs that are busy at low power wait in a collective, however rarely the job logs. */
function areWaiting(alive: readonly Rank[]): boolean {
  const loads = alive.flatMap(({ load }) => load ?? []);
  return loads.length > 0 && loads.every(({ kind }) => kind === "weak");
}
