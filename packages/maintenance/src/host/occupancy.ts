// core: pure
import type { SmiReport } from "@ringrift/probes-gpu/internal";
import { resultText } from "../validation/core/result-text.ts";

export interface GpuSurvey {
  readonly gpus: SmiReport["gpus"];
  /** Bus IDs of GPUs that nvidia-smi should list but does not. */
  readonly missing: readonly string[];
  readonly expected: number;
  /** Why nvidia-smi listed nothing on a host that has GPUs. */
  readonly problem: string | null;
  /** nvidia-smi did not finish. */
  readonly isHung?: boolean;
}

export interface GpuUser {
  readonly pid: number;
  readonly name: string;
}

export interface GpuHolder extends GpuUser {
  /** nvidia-smi cannot show that such a process is idle. */
  readonly isAmd: boolean;
}

export interface GpuUsage {
  readonly survey: GpuSurvey;
  /** The processes that the driver lists, without system daemons. */
  readonly listed: readonly GpuUser[];
  /** The processes with a GPU device open, without system daemons. Unlisted monitoring tools are among them. */
  readonly holders: readonly GpuHolder[];
  readonly hasAmdGpus: boolean;
  readonly seesAllProcesses: boolean;
  readonly seesAllFiles: boolean;
}

/** Less than one CUDA context takes. */
const idleMemoryBytes = 128 * 2 ** 20;

/** Who is using the GPUs, as a sentence. Open devices count only if the driver cannot account for every GPU. */
export function gpuOccupant({ survey, listed, holders }: GpuUsage): string | null {
  if (listed.length > 0) return `${sentenceAbout(listed, "is using a GPU", "are using GPUs")}.`;
  const advice = "If that is only for monitoring, list it under monitoringProcesses in maintenance.yaml.";
  const amdUsers = holders.filter(({ isAmd }) => isAmd);
  if (amdUsers.length > 0)
    return `${sentenceAbout(amdUsers, "has an AMD GPU open", "have AMD GPUs open")}. ${advice}`;
  if (holders.length === 0 || isComplete(survey)) return null;
  return `GPU usage is unknown: ${gapOf(survey)}. ${sentenceAbout(holders, "has a GPU open", "have GPUs open")}. ${advice}`;
}

function sentenceAbout(users: readonly GpuUser[], singular: string, plural: string): string {
  const others = new Set(users.map(({ pid }) => pid)).size - 1;
  const subject = `Process ${users[0]?.pid} (${resultText(users[0]?.name ?? "", 40)})`;
  return others === 0 ? `${subject} ${singular}` : `${subject} and ${others} more ${plural}`;
}

function gapOf({ problem }: GpuSurvey): string {
  return problem ?? "nvidia-smi did not report on every GPU";
}

/** Why finding no occupant does not prove that there is none. */
export function occupancyDoubt({
  survey,
  hasAmdGpus,
  seesAllProcesses,
  seesAllFiles,
}: GpuUsage): string | null {
  if (seesAllProcesses && seesAllFiles) return null;
  const hidden =
    "not all of the host's processes are visible, which requires root and the host's PID namespace";
  if (hasAmdGpus) return `AMD GPU usage is unknown: ${hidden}.`;
  if (!isComplete(survey)) return `GPU usage is unknown: ${gapOf(survey)}, and ${hidden}.`;
  // The driver omits processes in other PID namespaces, but still counts their memory.
  const isIdle = survey.gpus.every(
    ({ memoryUsedBytes: { value } }) => value !== null && value < idleMemoryBytes,
  );
  return seesAllProcesses || isIdle ? null : `GPU usage is unknown: GPU memory may be in use, and ${hidden}.`;
}

function isComplete({ gpus, expected, problem }: GpuSurvey): boolean {
  return (
    problem === null &&
    gpus.length >= expected &&
    gpus.every(({ fault, processes }) => fault === null && processes !== null)
  );
}
