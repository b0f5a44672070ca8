// core: pure

import type { RunningJob } from "@ringrift/jobs";
import {
  endedJobState,
  logSourceText,
  motionText,
  motionTones,
  slowdownText,
  stepText,
  trainingTone,
} from "@ringrift/presentation/internal";
import type { JobDetail, JobProgress, JobRow, NodeHealth } from "@ringrift/protocol";
import { capitalized, durationText } from "@ringrift/protocol/internal";
import { jobParts } from "./job-parts.ts";
import { lossHeadline, utilizationHeadline } from "./known-headline.ts";
import { composeWithoutSteps } from "./without-steps.ts";

export interface HeadlineFacts {
  readonly row: JobRow;
  /** Undefined if none of the job's ranks is known. */
  readonly job: RunningJob | undefined;
  readonly nodes: readonly NodeHealth[];
  readonly nowSeconds: number;
  readonly wallSeconds: number;
}

/** The headline, and for an uninstrumented job the state of its GPUs and nodes. */
export function jobHeadline(facts: HeadlineFacts): Pick<JobDetail, "headline" | "withoutSteps"> {
  const { row, job, nodes, wallSeconds } = facts;
  const ranks = job?.run.ranks ?? [];
  if (row.endedAt !== null || (ranks.length > 0 && ranks.every(({ process }) => process === "ended")))
    return { headline: endHeadline(row) };
  const progress = row.progress;
  const byMotion = job && isKnown(progress) ? motionHeadline(progress, job, facts) : null;
  const hasSteps = ranks.some((rank) => rank.progress !== null);
  // The job has imported ringrift.py.
  const isStarting = ranks.some((rank) => rank.isStarting);
  if (byMotion !== null && (hasSteps || isStarting)) return { headline: byMotion };
  const parts = jobParts(row, nodes, wallSeconds);
  // A lost GPU or node explains an apparent hang, and a suspected hang matters more than utilization.
  const { tone, title } =
    lossHeadline(parts) ??
    (progress?.motion === "may_be_stuck" ? byMotion : null) ??
    utilizationHeadline(row, parts, wallSeconds);
  if (progress?.log && byMotion)
    return {
      headline: loggedHeadline(progress, byMotion, { tone, title }, wallSeconds),
      withoutSteps: composeWithoutSteps(row, job, parts, wallSeconds),
    };
  if (hasSteps || isStarting) {
    const why = hasSteps ? "progress is currently unknown" : "the training loop has not started";
    return { headline: { tone: tone === "ok" ? "unknown" : tone, title, more: [why] } };
  }
  return {
    headline: { tone, title, more: [...(byMotion?.more ?? []), "progress tracking is not enabled"] },
    withoutSteps: composeWithoutSteps(row, job, parts, wallSeconds),
  };
}

function isKnown(progress: JobProgress | null): progress is JobProgress {
  return progress !== null && (progress.motion !== "unknown" || progress.log !== undefined);
}

/** A GPU or node fault takes precedence, as does GPU utilization while the log shows no progress. */
function loggedHeadline(
  progress: JobProgress,
  byLog: JobDetail["headline"],
  byGpus: Omit<JobDetail["headline"], "more">,
  wallSeconds: number,
): JobDetail["headline"] {
  const isWorse = byGpus.tone === "critical" || (byGpus.tone === "warning" && !progress.speed?.cause);
  if (progress.motion === "moving" && !isWorse) return byLog;
  const tone = byLog.tone === "warning" && !isWorse ? "warning" : byGpus.tone;
  const replaced =
    progress.motion === "moving" ? [slowdownText(progress, wallSeconds) || stepText(progress)] : [];
  return { tone, title: byGpus.title, more: [...replaced, ...byLog.more] };
}

/** Includes the worst fault that started when the job ended on a node. */
function endHeadline(row: JobRow): JobDetail["headline"] {
  const { nodes, why, endedAt } = row;
  const { tone, text } = endedJobState(row);
  const hit = nodes.find(({ endedAt, fault }) => endedAt !== null && fault !== null);
  return {
    tone: hit?.fault?.severity === "critical" && row.outcome === undefined ? "critical" : tone,
    title: endedAt === null ? "All ranks have exited" : capitalized(text),
    more: why ? [why] : hit === undefined ? [] : [`${hit.node}: ${hit.fault?.summary}`],
  };
}

function motionHeadline(
  progress: JobProgress,
  job: RunningJob,
  { nowSeconds, wallSeconds }: HeadlineFacts,
): JobDetail["headline"] {
  const { motion, work, speed, log } = progress;
  const slowdown = slowdownText(progress, wallSeconds);
  const isTraining = motion === "moving" && work === undefined;
  const text = (isTraining && slowdown) || motionText(progress, wallSeconds);
  const tone = trainingTone(progress);
  const showsStep = isTraining ? slowdown !== "" : log !== undefined;
  const step = [showsStep ? stepText(progress) : "", logSourceText(progress, "step", wallSeconds)];
  return {
    tone: tone === "ok" || motion === "stuck" ? motionTones[motion] : tone,
    title: capitalized(text),
    more: [
      ...waitingText(progress, job),
      ...[isTraining ? "" : slowdown, speed?.cause?.evidence ?? "", step.filter(Boolean).join(", ")].filter(
        Boolean,
      ),
      ...lossText(progress, wallSeconds, nowSeconds - (job.judged.invalidLossSince ?? 0)),
      ...savedText(progress, wallSeconds),
      ...reportingText(job),
      ...detectedRanksText(progress),
    ],
  };
}

/** A pod may be waiting to be scheduled or for its image. */
function detectedRanksText({ motion, ranks, world }: JobProgress): readonly string[] {
  return motion === "starting" && ranks < (world ?? 0) ? [`${ranks} of ${world} ranks detected`] : [];
}

/** Empty unless only some of the ranks report steps. */
function reportingText({ run }: RunningJob): readonly string[] {
  const alive = run.ranks.filter(({ process }) => process !== "ended");
  const count = alive.filter(({ progress }) => progress !== null).length;
  if (count === 0 || count === alive.length) return [];
  return [`${count} of ${alive.length} ranks ${count === 1 ? "reports" : "report"} steps`];
}

/** The number of ranks waiting for the blocking rank, or otherwise the evidence. */
function waitingText(
  { heldUpBy, ranks, work }: JobProgress,
  { judged: { evidence }, run }: RunningJob,
): readonly string[] {
  if (heldUpBy === null || work !== undefined) return evidence;
  // The pods of a sweep are independent and do not wait for each other.
  if (heldUpBy.pod !== undefined && !run.isOneRun) return [];
  const isBlockerAlive = run.ranks.some(
    ({ node, pid, process, isHeard }) =>
      node === heldUpBy.node && pid === heldUpBy.pid && process !== "ended" && isHeard,
  );
  const waiting = isBlockerAlive ? ranks - heldUpBy.more - 1 : ranks;
  return waiting <= 0 ? [] : [`${waiting} ${waiting === 1 ? "rank waiting" : "ranks waiting"}`];
}

/** @param invalidSeconds How long an invalid loss has lasted. */
function lossText(progress: JobProgress, wallSeconds: number, invalidSeconds: number): readonly string[] {
  const { loss } = progress;
  if (loss === null) return [];
  const duration = progress.isLossUnconfirmed ? "" : ` for ${durationText(invalidSeconds)}`;
  const value = typeof loss === "number" ? Number(loss.toPrecision(4)) : `${loss}${duration}`;
  const source = logSourceText(progress, "loss", wallSeconds);
  return [`loss ${value}${source === logSourceText(progress, "step", wallSeconds) ? "" : ` (${source})`}`];
}

function savedText({ checkpoint, step, loss, log }: JobProgress, wallSeconds: number): readonly string[] {
  if (checkpoint === null) return [];
  // After an invalid loss, a restart may need an earlier checkpoint. Steps of different epochs are not comparable.
  const lost = typeof loss === "string" || log?.epoch != null ? 0 : (step ?? 0) - checkpoint.step;
  return [
    `last checkpoint ${durationText(Math.max(0, wallSeconds - checkpoint.at))} ago`,
    ...(lost > 0 ? [`a restart now would lose ${lost} ${lost === 1 ? "step" : "steps"}`] : []),
  ];
}
