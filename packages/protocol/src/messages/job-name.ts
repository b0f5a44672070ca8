// core: pure
import type { JobKind, JobOwner } from "./node-job.ts";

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
