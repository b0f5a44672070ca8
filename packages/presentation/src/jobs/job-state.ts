// core: pure

import type { JobProgress, JobRow } from "@ringrift/protocol";
import { durationText, type JobNode, type StateTone } from "@ringrift/protocol/internal";
import { stateText } from "../state-text.ts";
import { motionTones } from "./progress-text.ts";

/** The fault on a job's node or, if the job has exited there, the fault that began at that time. Empty without one. */
export function jobFaultText({ endedAt, fault }: Pick<JobNode, "endedAt" | "fault">): string {
  if (fault === null) return "";
  const duration = durationText(fault.ageSeconds);
  return endedAt === null
    ? `${fault.summary}, ${duration}`
    : `${fault.summary}, job ended there ${duration} ago`;
}

export interface JobStateName {
  readonly tone: StateTone;
  readonly text: string;
}

/** The display name of a listed job's state. The tone also reflects the worst fault of its nodes. */
export function jobState(job: JobRow): JobStateName {
  const { endedAt, isCrashLooping, failed, progress, nodes } = job;
  if (failed === true || job.outcome !== undefined) return endedJobState(job);
  const motion = endedAt === null ? (progress?.motion ?? "unknown") : "unknown";
  const severity = nodes[0]?.fault?.severity;
  const ofFault = severity === undefined ? "ok" : severity === "info" ? "unknown" : severity;
  const ofTraining = isCrashLooping ? "warning" : trainingTone(progress);
  const ofMotion = progress?.ranks === 0 || motion !== "unknown" ? motionTones[motion] : "ok";
  const order: readonly StateTone[] = ["critical", "warning", "unknown"];
  const tone = order.find((each) => each === ofFault || each === ofMotion || each === ofTraining) ?? "ok";
  if (endedAt !== null) return { tone, text: endedJobState(job).text };
  return { tone, text: problemText(job) ?? (tone === "critical" ? "at risk" : activityText(progress)) };
}

/** The display name of an ended attempt's state. Without an outcome, only `failed` is known. */
export function endedJobState({
  failed,
  outcome,
}: Pick<JobRow, "outcome"> & { readonly failed?: boolean | null | undefined }): JobStateName {
  const text = stateText(outcome ?? (failed ? "failed" : "ended"));
  if (outcome === "preempted" || outcome === "requeued") return { tone: "warning", text };
  if (failed || outcome === "failed") return { tone: "critical", text };
  return {
    tone: outcome === "completed" || (outcome === undefined && failed === false) ? "ok" : "unknown",
    text,
  };
}

/** What makes a running job's activity a misleading name for its state. */
function problemText({ progress, isCrashLooping, exitedRanks }: JobRow): string | null {
  if (progress?.motion === "stuck" || progress?.motion === "may_be_stuck") return stateText(progress.motion);
  if (isCrashLooping) return "crash loop";
  if (progress?.ranks === 0) return "unknown";
  if (exitedRanks !== undefined) return "rank exited";
  return typeof progress?.loss === "string" ? "invalid loss" : null;
}

function activityText(progress: JobProgress | null): string {
  const { motion = "unknown", work, speed } = progress ?? {};
  if (motion === "unknown") return "running";
  if (motion !== "moving") return stateText(motion);
  if (work !== undefined) return "busy";
  return speed?.slowSince == null ? "training" : "slow";
}

/** The tone of a job's loss and speed. A slowdown without a cause may be intended. */
export function trainingTone(progress: JobProgress | null): StateTone {
  if (typeof progress?.loss === "string" || progress?.speed?.cause) return "warning";
  return progress?.speed?.slowSince == null ? "ok" : "unknown";
}
