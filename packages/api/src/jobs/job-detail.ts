// core: pure

import type { PlacedRank, RunningJob } from "@ringrift/jobs";
import { concernsJob, isListed, runningJobPlan, waitingBetweenBatches } from "@ringrift/jobs/internal";
import { motionTones, partialExitText, restartText } from "@ringrift/presentation/internal";
import type { AlertRow, GpuStatus, JobDetail, JobProgress } from "@ringrift/protocol";
import type { JobRank, RankPhase, RankWork, StateTone } from "@ringrift/protocol/internal";
import { type HeadlineFacts, jobHeadline } from "./job-headline.ts";

const shownSeconds = 1800;

export interface JobDetailParts extends HeadlineFacts {
  readonly alerts: readonly AlertRow[];
  /** By the monotonic clock, like the times of `job`. */
  readonly points: JobDetail["points"];
  readonly checkpoints: JobDetail["checkpoints"];
  /** In the order of the ranks of `job`. */
  readonly loaderShares?: readonly (number | null)[];
}

export function composeJobDetail(parts: JobDetailParts): JobDetail {
  const { row, job, nodes, alerts, nowSeconds, wallSeconds } = parts;
  const aheadSeconds = wallSeconds - nowSeconds;
  const shown = (at: number): number => Math.round(at + aheadSeconds);
  const gpus = new Map(
    nodes.flatMap((node) => (node.gpus ?? []).map((gpu) => [`${node.id} ${gpu.busId}`, gpu])),
  );
  const waiting = waitingBetweenBatches(job?.judged.motion === "stuck" ? job.run.ranks : [], nowSeconds);
  const ranks = (job?.run.ranks ?? []).map(
    (rank, index): JobRank => ({
      ...jobRank(rank, job as RunningJob, gpus.get(`${rank.node} ${rank.gpu}`), nowSeconds, shown),
      // It covers only completed steps, so it would contradict a rank that is blocked in its loader.
      loaderShare: row.progress?.since === null ? (parts.loaderShares?.[index] ?? null) : null,
      ...(isListed(job?.slowdown?.cause, rank) && { tone: "warning" }),
      ...(waiting.has(rank) && { doing: "waiting for other ranks" }),
    }),
  );
  const own = new Set(row.nodes.map(({ node }) => node));
  const isOwn = (alert: AlertRow): boolean =>
    own.has(alert.node ?? "") &&
    nodes.every((node) => node.id !== alert.node || concernsJob(alert, row, node));
  const from = wallSeconds - shownSeconds;
  const state = jobHeadline(parts);
  return {
    schema: "ringrift.job/1",
    job: row,
    ...state,
    headline: {
      ...state.headline,
      ...(row.isCrashLooping && state.headline.tone !== "critical" && { tone: "warning" }),
      more: [restartText(row), partialExitText(row), ...state.headline.more].filter(Boolean),
    },
    ranks: (hasUnknownCause(job) ? markOutliers(ranks) : ranks).toSorted(
      (a, b) => order.indexOf(a.tone) - order.indexOf(b.tone),
    ),
    points: parts.points.map(([at, ...values]) => [shown(at), ...values]),
    checkpoints: parts.checkpoints.map(({ step, at }) => ({ step, at: shown(at) })),
    faults: alerts
      .filter(isOwn)
      // A fault that may have killed the job is listed before its alert fires.
      .filter(({ state, severity }) => state !== "pending" || severity === "critical")
      .flatMap(({ node, severity, summary, since, resolvedAt }) =>
        node === null || (resolvedAt ?? wallSeconds) < from
          ? []
          : { node, severity, summary, from: since, to: resolvedAt },
      ),
    advice: job === undefined ? [] : runningJobPlan(job),
    knownFrom: sourcesOf(job),
    timestamp: wallSeconds,
  };
}

const order: readonly StateTone[] = ["critical", "warning", "unknown", "ok"];

const doing: Readonly<Record<RankPhase, string>> = {
  starting: "starting",
  data: "loading data",
  step: "computing",
  checkpoint: "saving a checkpoint",
  evaluation: "evaluating",
  done: "outside the training loop",
};

function jobRank(
  rank: PlacedRank,
  { judged }: RunningJob,
  gpu: GpuStatus | undefined,
  now: number,
  shown: (at: number) => number,
): JobRank {
  const { node, pid, isHeard, progress, load } = rank;
  const since = rank.isStarting ? rank.startedAt : progress?.phaseAt;
  const held = judged.heldUpBy ?? judged.rasSuspect;
  const isBlocking = held?.node === node && held.pid === pid;
  // The GPU of a rank that has exited may be used by another job.
  const used = rank.process === "ended" ? undefined : gpu;
  return {
    node,
    rank: rank.rank,
    pid,
    ...(rank.pod === undefined ? {} : { pod: rank.pod }),
    gpu: rank.gpuIndex,
    tone: isBlocking ? motionTones[judged.motion] : isHeard && rank.process !== "ended" ? "ok" : "unknown",
    doing: doingOf(rank, judged, isBlocking),
    doingSince: since === undefined || isProgressing(rank, judged, now) ? null : shown(since),
    ...((currentWork(rank, judged) ?? "job") === "job" ? {} : { isBusy: true }),
    process: processText(rank),
    step: progress?.step ?? null,
    ownSeconds: progress?.ownSeconds ?? null,
    gpuUse: used?.utilizationRatio ?? null,
    watts: used?.powerWatts ?? null,
    usualWatts: load?.usualWatts ?? null,
  };
}

/** The maximum age of a report. A progressing rank has left its reported phase since. */
const reportSeconds = 30;

function isProgressing({ progress }: PlacedRank, { motion, since }: JobProgress, now: number): boolean {
  const isInLoop = progress?.phase === "data" || progress?.phase === "step";
  return motion === "moving" && since === null && isInLoop && now - progress.phaseAt <= reportSeconds;
}

const working: Readonly<Record<RankWork["by"], string>> = {
  gpu: "busy on the GPU",
  processor: "busy on the CPU",
  files: "busy with file I/O",
  helpers: "busy in child processes",
  job: "waiting for other processes",
};

function currentWork(rank: PlacedRank, { work, since }: JobProgress): RankWork["by"] | undefined {
  const isCurrent = work !== undefined && rank.process !== "ended" && (rank.work?.at ?? 0) > (since ?? 0);
  return isCurrent ? rank.work?.by : undefined;
}

function doingOf(rank: PlacedRank, judged: JobProgress, isBlocking: boolean): string {
  const { motion, work } = judged;
  const phase = rank.opensLoader ? "data" : rank.isStarting ? "starting" : rank.progress?.phase;
  if (rank.process === "ended" || phase === undefined) return "";
  const by = currentWork(rank, judged);
  if (by !== undefined) return working[by];
  if (rank.isInteractive && motion === "idle") return "waiting for user input";
  if (phase !== "step" || (motion !== "stuck" && work === undefined)) return doing[phase];
  return isBlocking ? "in a step" : "waiting for other ranks";
}

/** Whether a job is stalled, and no rank has been identified as the cause. */
function hasUnknownCause(job: RunningJob | undefined): boolean {
  const { motion, heldUpBy = null, rasSuspect } = job?.judged ?? {};
  return (motion === "stuck" || motion === "may_be_stuck") && heldUpBy === null && !rasSuspect;
}

/** Highlights the ranks whose activity differs from the majority. */
function markOutliers(ranks: readonly JobRank[]): readonly JobRank[] {
  const workOf = ({ doing, process }: JobRank): string => `${doing}, ${process}`;
  const counts = new Map([...Map.groupBy(ranks, workOf)].map(([work, { length }]) => [work, length]));
  const most = Math.max(...counts.values());
  return ranks.map((rank) =>
    rank.tone === "ok" && (counts.get(workOf(rank)) ?? 0) < most ? { ...rank, tone: "warning" } : rank,
  );
}

function processText({ process, end, isHeard, pid }: PlacedRank): string {
  // The agent cannot see the process of a rank that reports over HTTP.
  if (!isHeard) return `unknown: ${pid === 0 ? "no recent reports" : "node unreachable"}`;
  if (process === "ended") return end === undefined ? "exited" : `exited: ${end}`;
  return process === "disk_wait" ? "blocked on disk or driver I/O" : process;
}

function sourcesOf(job: RunningJob | undefined): readonly string[] {
  const ranks = job?.run.ranks ?? [];
  return [
    ...(ranks.some(({ progress }) => progress !== null) ? ["rank progress reports"] : []),
    ...(job?.judged.log ? ["the job's log"] : []),
    ...(ranks.length > 0 ? ["process states"] : []),
    ...(ranks.some(({ work }) => work !== undefined) ? ["CPU time and file I/O"] : []),
    ...(ranks.some(({ load }) => load !== null) ? ["GPU utilization and power"] : []),
  ];
}
