// core: pure
import type { JobOwner } from "@ringrift/protocol";

/** What a cgroup says of its processes. */
export type CgroupOwner = Pick<JobOwner, "kind" | "id">;

const slurmJob = /^job_(\d{1,20})$/;
/** systemd's slices have underscores in place of hyphens; pods from a file on the node have a hash without either. */
const podUid = /(?:^|[/-])pod([0-9a-f]{8}(?:[-_][0-9a-f]{4}){3}[-_][0-9a-f]{12}|[0-9a-f]{32})(?=[./:]|$)/;
/** Docker, Podman, containerd and CRI-O: the id alone, or after the name of the runtime. */
const containerId = /(?:^|[/:-])([0-9a-f]{64})(?=[./:]|$)/;
const containerNames = [
  /^\/lxc(?:\.payload\.|\/)([^/]+)/,
  /^\/machine\.slice\/machine-([^/]+)\.scope/,
  /\/runc-([^/]+)\.scope$/,
];
/** What `runc` and `ctr` make of a container's name. Groups of systemd are none, and any other group may be called so as well. */
const plainName = /^\/(?:default\/)?([^/]+)(?<!\.(?:slice|scope|service))$/;

/**
 * The Slurm job, Kubernetes pod or container of a process, from its `/proc/PID/cgroup`, version 1 or 2. Null where the path
 * names none.
 *
 * @param isContained The process has process numbers of its own, as containers have.
 */
export function ownerOfCgroup(text: string, isContained: boolean): CgroupOwner | null {
  // Version 1 has a line for each controller, and not all of them follow the job.
  const paths = text.split("\n").map((line) => line.split(":").slice(2).join(":"));
  const trusted = paths.map(withoutDelegated);
  return (
    firstOf(trusted, "slurm", jobOfSlurm) ??
    firstOf(trusted, "kubernetes", (path) => podUid.exec(path)?.[1]?.replaceAll("_", "-")) ??
    firstOf(paths, "container", (path) => containerId.exec(path)?.[1]) ??
    firstOf(paths, "container", (path) => nameIn(path, containerNames)) ??
    (isContained ? firstOf(paths, "container", (path) => nameIn(path, [plainName])) : null)
  );
}

/** Selects the container log that the agent reads, so a name that a user chose does not count. */
export function containerIdOfCgroup(text: string): string | undefined {
  return withoutDelegated(text)
    .split("\n")
    .flatMap((line) => containerId.exec(line)?.[1] ?? [])[0];
}

/**
 * Whether the reader sees a host from inside a container, so that its own list of users is not the host's.
 *
 * @param own `/proc/self/cgroup`
 * @param first `/proc/1/cgroup`
 */
export function seesHostFromContainer(own: string, first: string): boolean {
  // A container with cgroups of its own sees the host's above them.
  return (
    first.includes(":/../") || (ownerOfCgroup(own, false) !== null && ownerOfCgroup(first, false) === null)
  );
}

function firstOf(
  paths: readonly string[],
  kind: CgroupOwner["kind"],
  idIn: (path: string) => string | undefined,
): CgroupOwner | null {
  for (const path of paths) {
    const id = idIn(path);
    if (id !== undefined) return { kind, id };
  }
  return null;
}

/** `/slurm/uid_1000/job_42/step_0` or `/system.slice/slurmstepd.scope/job_42/step_0`; other programs have jobs, too. */
function jobOfSlurm(path: string): string | undefined {
  const parts = path.split("/");
  const top = parts.findIndex((part) => part.includes("slurm"));
  if (top === -1) return undefined;
  return parts
    .slice(top + 1)
    .map((part) => slurmJob.exec(part)?.[1])
    .find((id) => id !== undefined);
}

/** Slurm's other id of a job, by which it names cgroups since 26.05: `/system.slice/slurmstepd.scope/sEKNKTV3WPV500/step_0`. */
export function slurmIdOfCgroup(text: string): string | null {
  return /slurm[^/\n]*\/(?:uid_\d+\/)?(s[0-9A-Z]{10,20})(?=\/|$)/m.exec(withoutDelegated(text))?.[1] ?? null;
}

/** Users choose the names of the cgroups below their own systemd instance. */
function withoutDelegated(text: string): string {
  return text.replace(/\/user@\d+\.service\/[^\n]*/g, "");
}

function nameIn(path: string, patterns: readonly RegExp[]): string | undefined {
  return patterns.map((pattern) => pattern.exec(path)?.[1]).find((name) => name !== undefined);
}

/** The UID of the user who chose the name of this container's cgroup. Undefined if a privileged runtime did. */
export function containerClaimant({ kind }: CgroupOwner, text: string): string | undefined {
  const isProven = kind !== "container" || ownerOfCgroup(withoutDelegated(text), false) !== null;
  return isProven ? undefined : /\/user@(\d+)\.service\//.exec(text)?.[1];
}
