// core: pure
import type { JobNode, JobProgress, JobRow } from "../api/jobs.ts";
import type { JobKind, JobOwner } from "../messages/node-job.ts";
import { durationText } from "./duration.ts";
import { motionTones } from "./progress-text.ts";
import { type StateTone, stateText } from "./state-text.ts";

type JobName = Pick<JobOwner, "kind" | "id" | "name" | "arrayId">;

/** What people call it: "job 88121", "job ml/mixtral", "pod ml/trainer-0", "container 0f3c9a1b2d4e", "work of alice". */
export function jobText({ kind, id, name, arrayId }: JobName): string {
  switch (kind) {
    case "slurm":
      return `job ${arrayId ?? id}`;
    case "kubernetes":
      return id.includes("/") ? `job ${id}` : `pod ${name === "" ? id : name}`;
    case "container":
      return `container ${/^[0-9a-f]{64}$/.test(id) ? id.slice(0, 12) : id}`;
    case "user":
      return `workload of ${id}`;
    case "unknown":
      return "unidentified workload";
  }
}

/** The job that a fault is about, by the fault's subject, as in `job:slurm:4711`; null for any other fault. */
export function jobOfSubject(subject: string): Pick<JobOwner, "kind" | "id" | "name"> | null {
  const [, kind, id] = /^job:(\w+):(.+)$/.exec(subject) ?? [];
  return id === undefined ? null : { kind: kind as JobKind, id, name: "" };
}

/** Whether people may call the job so: by its id, its name, as the screens do, or without its namespace. */
export function isJobCalled(job: JobName, name: string): boolean {
  return jobAliases(job).includes(name);
}

/** Every name by which a job can be looked up. */
export function jobAliases(job: JobName): readonly string[] {
  const text = jobText(job);
  const names = [job.id, job.name, text, text.slice(text.indexOf(" ") + 1), `${job.kind}:${job.id}`];
  // The names that released versions print, which scripts may pass.
  if (job.kind === "user") names.push(`work of ${job.id}`);
  if (job.kind === "slurm") names.push(`job ${job.id}`);
  if (job.kind === "kubernetes") names.push(text.slice(text.indexOf("/") + 1));
  return [...new Set(names)];
}

/** The user whom a job belongs to, or null. In Kubernetes it is the namespace, because a container's UID identifies nobody. */
export function jobUser({ kind, id, name, user }: JobOwner): string | null {
  if (kind !== "kubernetes") return user || null;
  return [id, name].find((text) => text.includes("/"))?.split("/")[0] || null;
}

/** Only the fields that identify the owner. */
export function jobOwnerOf({ kind, id, name, user, arrayId }: JobOwner): JobOwner {
  return { kind, id, name, user, ...(arrayId !== undefined && { arrayId }) };
}

/** What is wrong on a node of a job; where the job has ended there, the fault that began then. Empty for nothing. */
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
export function jobState(job: JobRow): { readonly tone: StateTone; readonly text: string } {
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
