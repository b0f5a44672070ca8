// core: pure

import type { PlacedRank, RunningJob } from "@ringrift/jobs";
import { concernsJob, jobAdvice, waitingBetweenBatches } from "@ringrift/jobs/internal";
import {
  type AlertRow,
  durationText,
  type GpuStatus,
  type JobDetail,
  type JobProgress,
  type JobRank,
  type JobRow,
  jobDetailSchemaName,
  motionText,
  motionTones,
  type NodeHealth,
  type RankPhase,
  type RankWork,
  type StateTone,
} from "@ringrift/protocol";
import { partialExitText, restartText } from "@ringrift/protocol/internal";
import { jobParts } from "./without-steps/job-parts.ts";
import { loadHeadline, lossHeadline } from "./without-steps/known-headline.ts";
import { composeWithoutSteps } from "./without-steps/without-steps.ts";

const shownSeconds = 1800;

export interface JobDetailParts {
  readonly row: JobRow;
  /** Undefined where no rank of the job is known. */
  readonly job: RunningJob | undefined;
  readonly nodes: readonly NodeHealth[];
  readonly alerts: readonly AlertRow[];
  /** By this program's clock, as the times of `job`. */
  readonly points: JobDetail["points"];
  readonly checkpoints: JobDetail["checkpoints"];
  readonly nowSeconds: number;
  readonly wallSeconds: number;
}

/** All that is known of one job. */
export function composeJobDetail(parts: JobDetailParts): JobDetail {
  const { row, job, nodes, alerts, nowSeconds, wallSeconds } = parts;
  const aheadSeconds = wallSeconds - nowSeconds;
  const shown = (at: number): number => Math.round(at + aheadSeconds);
  const gpus = new Map(
    nodes.flatMap((node) => (node.gpus ?? []).map((gpu) => [`${node.id} ${gpu.busId}`, gpu])),
  );
  const waiting = waitingBetweenBatches(job?.judged.motion === "stuck" ? job.run.ranks : [], nowSeconds);
  const ranks = (job?.run.ranks ?? []).map((rank) => ({
    ...jobRank(rank, job as RunningJob, gpus.get(`${rank.node} ${rank.gpu}`), nowSeconds, shown),
    ...(waiting.has(rank) && { doing: "waiting for other ranks" }),
  }));
  const own = new Set(row.nodes.map(({ node }) => node));
  const isOwn = (alert: AlertRow): boolean =>
    own.has(alert.node ?? "") &&
    nodes.every((node) => node.id !== alert.node || concernsJob(alert, row, node));
  const from = wallSeconds - shownSeconds;
  const state = stateOf(parts);
  return {
    schema: jobDetailSchemaName,
    job: row,
    ...state,
    headline: {
      ...state.headline,
      ...(row.isCrashLooping && state.headline.tone !== "critical" && { tone: "warning" }),
      more: [restartText(row), partialExitText(row), ...state.headline.more].filter(Boolean),
    },
    ranks: (isUnclear(job) ? markOdd(ranks) : ranks).toSorted(
      (a, b) => order.indexOf(a.tone) - order.indexOf(b.tone),
    ),
    points: parts.points.map(([at, ...values]) => [shown(at), ...values]),
    checkpoints: parts.checkpoints.map(({ step, at }) => ({ step, at: shown(at) })),
    faults: alerts
      .filter(isOwn)
      // What may have ended the job is named at once.
      .filter(({ state, severity }) => state !== "pending" || severity === "critical")
      .flatMap(({ node, severity, summary, since, resolvedAt }) =>
        node === null || (resolvedAt ?? wallSeconds) < from
          ? []
          : { node, severity, summary, from: since, to: resolvedAt },
      ),
    advice: job === undefined ? [] : jobAdvice(job.owner, job.judged, job.run.ranks, job.requeue),
    knownFrom: sourcesOf(job),
    timestamp: wallSeconds,
  };
}

const order: readonly StateTone[] = ["critical", "warning", "unknown", "ok"];

/** The headline, and for a job without steps what is known in their place. */
function stateOf(facts: JobDetailParts): Pick<JobDetail, "headline" | "withoutSteps"> {
  const { row, job, nodes, nowSeconds, wallSeconds } = facts;
  const ranks = job?.run.ranks ?? [];
  if (row.endedAt !== null || (ranks.length > 0 && ranks.every(({ process }) => process === "ended")))
    return { headline: endHeadline(row) };
  const aheadSeconds = wallSeconds - nowSeconds;
  const progress = row.progress;
  const isKnown = job !== undefined && progress !== null && progress.motion !== "unknown";
  const ofMotion = isKnown ? motionHeadline(progress, job, aheadSeconds, wallSeconds) : null;
  const hasSteps = ranks.some((rank) => rank.progress !== null);
  // It has imported ringrift.py.
  const isStarting = ranks.some((rank) => rank.isStarting);
  if (ofMotion !== null && (hasSteps || isStarting)) return { headline: ofMotion };
  const parts = jobParts(row, nodes, wallSeconds);
  // A loss explains why its GPUs look as in a hang, and that says more than their load.
  const { tone, title } =
    lossHeadline(parts) ??
    (progress?.motion === "may_be_stuck" ? ofMotion : null) ??
    loadHeadline(row, parts, wallSeconds);
  if (hasSteps || isStarting) {
    const why = hasSteps ? "progress is currently unknown" : "the training loop has not started";
    return { headline: { tone: tone === "ok" ? "unknown" : tone, title, more: [why] } };
  }
  return {
    headline: { tone, title, more: [...(ofMotion?.more ?? []), "progress tracking is not enabled"] },
    withoutSteps: composeWithoutSteps(row, job, parts, wallSeconds),
  };
}

/** With the worst fault that began when it ended on a node. */
function endHeadline({ nodes, failed, why }: JobRow): JobDetail["headline"] {
  const hit = nodes.find(({ endedAt, fault }) => endedAt !== null && fault !== null);
  return {
    tone: failed || hit?.fault?.severity === "critical" ? "critical" : "unknown",
    title: failed ? "Failed" : "Ended",
    more: why ? [why] : hit === undefined ? [] : [`${hit.node}: ${hit.fault?.summary}`],
  };
}

function motionHeadline(
  progress: JobProgress,
  job: RunningJob,
  aheadSeconds: number,
  wallSeconds: number,
): JobDetail["headline"] {
  const { motion, loss } = progress;
  const text = motionText(progress, wallSeconds);
  return {
    tone: typeof loss === "string" && motionTones[motion] === "ok" ? "warning" : motionTones[motion],
    title: text.charAt(0).toUpperCase() + text.slice(1),
    more: [
      ...waitingText(progress, job),
      ...lossText(progress, wallSeconds - aheadSeconds - (job.judged.invalidLossSince ?? 0)),
      ...savedText(progress, wallSeconds),
      ...reportingText(job),
      ...comingText(progress),
    ],
  };
}

/** A pod may wait for a node or for its image. */
function comingText({ motion, ranks, world }: JobProgress): readonly string[] {
  return motion === "starting" && ranks < (world ?? 0) ? [`${ranks} of ${world} ranks detected`] : [];
}

/** Only where some ranks report their steps and others do not. */
function reportingText({ run }: RunningJob): readonly string[] {
  const alive = run.ranks.filter(({ process }) => process !== "ended");
  const count = alive.filter(({ progress }) => progress !== null).length;
  if (count === 0 || count === alive.length) return [];
  return [`${count} of ${alive.length} ranks ${count === 1 ? "reports" : "report"} steps`];
}

/** How many ranks wait for the one that holds them up, or else what was seen. */
function waitingText(
  { heldUpBy, ranks, work }: JobProgress,
  { judged: { evidence }, run }: RunningJob,
): readonly string[] {
  if (heldUpBy === null || work !== undefined) return evidence;
  // The other pods of a sweep wait for nobody.
  if (heldUpBy.pod !== undefined && !run.isOneRun) return [];
  const isHeld = run.ranks.some(
    ({ node, pid, process, isHeard }) =>
      node === heldUpBy.node && pid === heldUpBy.pid && process !== "ended" && isHeard,
  );
  const waiting = isHeld ? ranks - heldUpBy.more - 1 : ranks;
  return waiting <= 0 ? [] : [`${waiting} ${waiting === 1 ? "rank waiting" : "ranks waiting"}`];
}

/** @param invalidSeconds For how long it is no number, where it is none. */
function lossText({ loss }: JobProgress, invalidSeconds: number): readonly string[] {
  if (loss === null) return [];
  const isValid = typeof loss === "number";
  return [`loss ${isValid ? Number(loss.toPrecision(4)) : `${loss} for ${durationText(invalidSeconds)}`}`];
}

function savedText({ checkpoint, step, loss }: JobProgress, wallSeconds: number): readonly string[] {
  if (checkpoint === null) return [];
  // After an invalid loss, a restart may need an earlier checkpoint.
  const lost = typeof loss === "string" ? 0 : (step ?? 0) - checkpoint.step;
  return [
    `last checkpoint ${durationText(Math.max(0, wallSeconds - checkpoint.at))} ago`,
    ...(lost > 0 ? [`a restart now would lose ${lost} ${lost === 1 ? "step" : "steps"}`] : []),
  ];
}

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
  const isHolding = judged.heldUpBy?.node === node && judged.heldUpBy.pid === pid;
  // The GPU of a rank that has ended may do the work of another job.
  const used = rank.process === "ended" ? undefined : gpu;
  return {
    node,
    rank: rank.rank,
    pid,
    ...(rank.pod === undefined ? {} : { pod: rank.pod }),
    gpu: rank.gpuIndex,
    tone: isHolding ? motionTones[judged.motion] : isHeard ? "ok" : "unknown",
    doing: doingOf(rank, judged, isHolding),
    doingSince: since === undefined || makesSteps(rank, judged, now) ? null : shown(since),
    ...((currentWork(rank, judged) ?? "job") === "job" ? {} : { isBusy: true }),
    process: processText(rank),
    step: progress?.step ?? null,
    ownSeconds: progress?.ownSeconds ?? null,
    gpuUse: used?.utilizationRatio ?? null,
    watts: used?.powerWatts ?? null,
    usualWatts: load?.usualWatts ?? null,
  };
}

/** A report may be so old. A rank that makes steps has gone on since then. */
const reportSeconds = 30;

function makesSteps({ progress }: PlacedRank, { motion, since }: JobProgress, now: number): boolean {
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

function doingOf(rank: PlacedRank, judged: JobProgress, isHolding: boolean): string {
  const { motion, work } = judged;
  const phase = rank.opensLoader ? "data" : rank.isStarting ? "starting" : rank.progress?.phase;
  if (rank.process === "ended" || phase === undefined) return "";
  const by = currentWork(rank, judged);
  if (by !== undefined) return working[by];
  if (rank.isInteractive && motion === "idle") return "waiting for user input";
  if (phase !== "step" || (motion !== "stuck" && work === undefined)) return doing[phase];
  return isHolding ? "in a step" : "waiting for other ranks";
}

/** Whether a job stands still, and no rank is sure to be the reason. */
function isUnclear(job: RunningJob | undefined): boolean {
  const { motion, heldUpBy = null } = job?.judged ?? {};
  return (motion === "stuck" || motion === "may_be_stuck") && heldUpBy === null;
}

/** Lets those ranks stand out that do something else than most. */
function markOdd(ranks: readonly JobRank[]): readonly JobRank[] {
  const workOf = ({ doing, process }: JobRank): string => `${doing}, ${process}`;
  const counts = new Map([...Map.groupBy(ranks, workOf)].map(([work, { length }]) => [work, length]));
  const most = Math.max(...counts.values());
  return ranks.map((rank) =>
    rank.tone === "ok" && (counts.get(workOf(rank)) ?? 0) < most ? { ...rank, tone: "warning" } : rank,
  );
}

function processText({ process, end, isHeard, pid }: PlacedRank): string {
  // One that reports over HTTP has no process that the agent could see.
  if (!isHeard) return `unknown: ${pid === 0 ? "no recent reports" : "node unreachable"}`;
  if (process === "ended") return end === undefined ? "exited" : `exited: ${end}`;
  return process === "disk_wait" ? "blocked on disk or driver I/O" : process;
}

function sourcesOf(job: RunningJob | undefined): readonly string[] {
  const ranks = job?.run.ranks ?? [];
  return [
    ...(ranks.some(({ progress }) => progress !== null) ? ["rank progress reports"] : []),
    ...(ranks.length > 0 ? ["process states"] : []),
    ...(ranks.some(({ work }) => work !== undefined) ? ["CPU time and file I/O"] : []),
    ...(ranks.some(({ load }) => load !== null) ? ["GPU utilization and power"] : []),
  ];
}
