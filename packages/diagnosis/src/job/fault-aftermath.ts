// core: pure
import type { LinkedFault, LogFinding } from "@ringrift/protocol/internal";
import { isCrash, toEvidence } from "../core/judge/evidence.ts";
import { ruleOf } from "../core/rules/catalog.ts";
import type { JobEvidence } from "./cause.ts";
import { faultLagSeconds } from "./fault-role.ts";

/** The symptoms that only a process on a GPU can have. */
const gpuSymptoms: ReadonlySet<string> = new Set([
  "container_gpu",
  "container_hook",
  "cuda_error",
  "driver_too_old",
  "gpu_kernel_fault",
  "gpu_memory_sharing",
  "gpu_occupied",
  "gpu_oom_at_start",
  "gpu_unavailable",
  "imex_unavailable",
  "irreproducible_result",
  "native_crash",
  "nvlink_error",
  "nvlink_p2p_disabled",
  "nvls_error",
  "nvshmem_failed",
]);
/** Any command of the batch script can print these. */
const generalConsequences: readonly string[] = ["error_message", "terminated"];
/** A launcher names the rank that failed. */
const rankExits: readonly string[] = ["root_cause", "worker_exit"];

/**
 * Whether a hardware fault stopped the training: the job was working on that GPU, and its ranks then failed or waited.
 *
 * @param isHung Its hang would justify a restart without the fault.
 */
export function stoppedTraining(evidence: JobEvidence, fault: LinkedFault, isHung: boolean): boolean {
  if (hasFinishedTraining(evidence)) return false;
  const { parts, log, hang } = evidence;
  // The kernel names the process that a memory error has killed.
  if (isHung || fault.subject.startsWith("process:")) return true;
  // The GPUs of a small model draw as much power while they wait for a peer.
  const hasKeptWorking =
    parts.some(({ gpuWorkedAt = 0 }) => gpuWorkedAt > fault.at + faultLagSeconds) &&
    hang === undefined &&
    !log.deciding.some(isPeerError);
  return haveRanksFailed(evidence) && !isUnaffected(evidence, fault) && !hasKeptWorking;
}

/** Whether the output shows the end of the training. Where steps were followed, an earlier stage's end does not count. */
function hasFinishedTraining({ parts }: JobEvidence): boolean {
  if (parts.some(({ lastStepAt }) => lastStepAt !== undefined))
    return parts.some(({ hasFinished }) => hasFinished);
  return parts.some(({ logs }) => logs.flat().some((finding) => ruleOf(finding)?.role === "success"));
}

/** Whether the ranks outlived the fault, so that something else, such as a later command, failed the job. */
export function outlivedFault(evidence: JobEvidence, fault: LinkedFault): boolean {
  const { parts, log } = evidence;
  if (!fault.subject.startsWith("gpu:") || haveRanksFailed(evidence)) return false;
  // A rank that fails prints an exception, even if no rule knows its message.
  const isQuietExit =
    parts.some(({ output, job }) => output === "read" && job.kind === "slurm") &&
    parts.every(
      ({ scheduler, isRequeued }) =>
        !isRequeued && ["failed", "completed", undefined].includes(scheduler?.state),
    ) &&
    log.verdict !== "scheduler" &&
    log.deciding.every(({ exception }) => exception === undefined);
  return isQuietExit || isUnaffected(evidence, fault);
}

/** Whether the job kept making steps, or was not using the GPU. A step outweighs the GPU's infrequent samples. */
function isUnaffected({ parts }: JobEvidence, { at, isUnused }: LinkedFault): boolean {
  const stepAt = Math.max(...parts.map(({ lastStepAt = 0 }) => lastStepAt));
  return stepAt > at + faultLagSeconds || (isUnused === true && stepAt < at - faultLagSeconds);
}

/** The job's exit code cannot show that, because it is that of the script's last command. */
function haveRanksFailed({ parts, log, lead, hang }: JobEvidence): boolean {
  const { verdict, deciding } = log;
  if (hang !== undefined || verdict === "node" || deciding.some(({ rule }) => gpuSymptoms.has(rule)))
    return true;
  if (lead?.role === "cause" || lead?.role === "symptom") return false;
  return (
    parts.some(({ first }) => first?.how) ||
    deciding.some((finding) => isPeerError(finding) || rankExits.includes(finding.rule)) ||
    toEvidence([deciding]).flat().some(isCrash)
  );
}

function isPeerError(finding: LogFinding): boolean {
  return ruleOf(finding)?.role === "consequence" && !generalConsequences.includes(finding.rule);
}
