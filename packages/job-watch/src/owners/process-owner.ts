// core: pure
import type { JobOwner } from "@ringrift/protocol";
import { plainText } from "@ringrift/protocol/internal";
import { type CgroupOwner, ownerOfCgroup, slurmIdOfCgroup } from "./cgroup-owner.ts";
import type { RankNumber } from "./rank-environment.ts";
import { parseSlurmEnvironment } from "./slurm-environment.ts";
import { jobOfStepTitle } from "./slurm-step.ts";

/** What was read of one process. */
export interface ProcessTexts {
  /** `/proc/PID/status`. */
  readonly status: string;
  /** `/proc/PID/cgroup`. */
  readonly cgroup: string;
  /** `/proc/PID/environ`; empty where the agent may not read it, null while the process hangs. */
  readonly environment: string | null;
  /** Title of the process by which Slurm runs its step; empty where none does. */
  readonly step?: string | undefined;
}

/** What the host knows of names. */
export interface HostNames {
  /** Names of users by number. */
  readonly users: ReadonlyMap<string, string>;
  /** `namespace/pod` by the pod's UID. */
  readonly pods: ReadonlyMap<string, string>;
}

/** A running process, and whose work it is. */
export interface OwnedProcess extends RankNumber {
  readonly owner: JobOwner;
  /** Its own pod, where the owner is a job of pods. */
  readonly pod?: JobOwner;
  /** Its real UID. */
  readonly uid?: number;
  /** Program and script. */
  readonly command: string;
  /** True for the kernel of a notebook. */
  readonly isInteractive?: boolean;
  /** The runtime's ID of its container. */
  readonly containerId?: string;
  /** True in a Slurm job that was allocated GPUs. */
  readonly hasGpuAllocation?: boolean;
  /** Whether its Slurm job appends to its output. Missing if the environment is unreadable or not that job's. */
  readonly appendsOutput?: boolean;
  /** Ticks after boot; with the pid it names one process for ever. */
  readonly startTicks: number;
  /** The kernel's letter for what its main thread does now. */
  readonly letter: string;
}

export const unknownOwner: JobOwner = { kind: "unknown", id: "", name: "", user: null };

/** Whose work a process is: by its cgroup, then by its environment, then by its user. */
export function ownerOfProcess(texts: ProcessTexts, names: HostNames): JobOwner {
  const { id, name, user, ...rest } = findOwner(texts, names);
  return { ...rest, id: plainText(id), name: plainText(name), user: user === null ? null : plainText(user) };
}

/** The owner without the environment, if only `SLURM_JOB_ID` ties the process to `owner`. Otherwise null. */
export function unclaimedOwner(owner: JobOwner, texts: ProcessTexts, names: HostNames): JobOwner | null {
  if (owner.kind !== "slurm") return null;
  const proven = ownerOfProcess({ ...texts, environment: "" }, names);
  return proven.kind === "slurm" && proven.id === owner.id ? null : proven;
}

function findOwner({ status, cgroup, environment, step = "" }: ProcessTexts, names: HostNames): JobOwner {
  const slurm = parseSlurmEnvironment(environment ?? "");
  const uid = /^Uid:\s+\d+\s+(\d+)/m.exec(status)?.[1];
  // Notifications are addressed to this name, so it must never come from the environment.
  const user = uid === undefined ? null : (names.users.get(uid) ?? uid);
  const isContained = /^NSpid:\s+\d+\s+\d/m.test(status);
  const found = ownerOfCgroup(cgroup, isContained);
  const jobId = slurmJobId(found, slurmIdOfCgroup(cgroup), jobOfStepTitle(step), slurm.jobId);
  if (jobId !== null && jobId !== slurm.jobId) return { kind: "slurm", id: jobId, name: "", user };
  if (jobId !== null)
    return {
      kind: "slurm",
      id: jobId,
      name: slurm.jobName,
      user,
      ...(slurm.arrayId && { arrayId: slurm.arrayId }),
    };
  if (found !== null) return { ...found, name: names.pods.get(found.id) ?? "", user };
  // It may be a job. Or something contains it that nothing here names, where the numbers of users have other names.
  if (environment === null || (isContained && !cgroup.includes(":/user.slice/")))
    return { ...unknownOwner, user };
  return user === null ? unknownOwner : { kind: "user", id: user, name: "", user };
}

/**
 * Slurm may itself run in a pod or container, so its cgroup or its step outranks those. Its environment variables alone do not:
 * a container can inherit them and outlive the job.
 */
function slurmJobId(
  found: CgroupOwner | null,
  sluid: string | null,
  ofStep: string | null,
  ofEnvironment: string | null,
): string | null {
  if (found?.kind === "slurm") return found.id;
  return found !== null && sluid === null ? ofStep : (ofStep ?? ofEnvironment ?? sluid);
}

/** Names of users by number, from `/etc/passwd`. */
export function parseUserNames(text: string): ReadonlyMap<string, string> {
  return new Map(
    text.split("\n").flatMap((line): [string, string][] => {
      const [name = "", , uid = ""] = line.split(":");
      return name === "" || uid === "" ? [] : [[uid, name]];
    }),
  );
}

/** `namespace/pod` by UID, from the kubelet's folders of logs: `NAMESPACE_NAME_UID`. */
export function parsePodNames(folders: readonly string[]): ReadonlyMap<string, string> {
  return new Map(
    folders.flatMap((folder): [string, string][] => {
      const [namespace = "", name = "", uid = "", ...rest] = folder.split("_");
      return uid === "" || rest.length > 0 ? [] : [[uid, `${namespace}/${name}`]];
    }),
  );
}
