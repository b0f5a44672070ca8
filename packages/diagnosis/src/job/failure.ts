// core: pure
import { faultCatalog } from "@ringrift/protocol";
import type { JobOutcome } from "@ringrift/protocol/internal";
import { diagnoseLogs } from "../core/judge/diagnosis.ts";
import { ruleOf } from "../core/rules/catalog.ts";
import { isFatal, kernelDelaySeconds } from "./fault-role.ts";

/** Whether the output or the node's faults prove a failure, even if the scheduler reports none. */
export function showsFailure(outcome: Omit<JobOutcome, "nodeId">): boolean {
  const { logs, faults, scheduler, output, endedAt } = outcome;
  const { verdict, deciding } = diagnoseLogs(logs);
  const isStopped = scheduler !== null && scheduler.state !== "completed";
  // A fault that was found later may be that of the next job on the GPU.
  const hasFatalFault = faults.some(
    (fault) => isFatal(fault, outcome) && fault.at <= endedAt + kernelDelaySeconds,
  );
  // The ranks may have finished in spite of it. Slurm will say so, and another node may read their output.
  const mayHaveFinished =
    verdict === "none" &&
    !isStopped &&
    !outcome.isRequeued &&
    (outcome.job.kind === "slurm"
      ? output === "read" || output === "not_a_file"
      : scheduler !== null && logs.length > 0);
  if (hasFatalFault && !mayHaveFinished) return true;
  if (verdict === "none") return false;
  const [lead] = deciding;
  if (lead?.rule === "cancelled" || lead?.rule === "terminated") return false;
  // Ranks that are being stopped crash and lose their peers, which is no failure of their own.
  if (isStopped) return verdict !== "unknown" && verdict !== "scheduler" && lead?.severity === "fatal";
  if (verdict === "scheduler") return true;
  // Without a dead process, the job may have handled the error.
  return logs.flat().some((finding) => finding.severity === "fatal" || ruleOf(finding)?.role === "exit");
}

/** Whether the attempt ended with an invalid loss that had lasted long enough to alert, or that it failed with. */
export function hasInvalidLoss({ loss, invalidLossSeconds = 0, failed }: JobOutcome): boolean {
  return (
    typeof loss === "string" &&
    (failed === true || invalidLossSeconds >= (faultCatalog.loss_invalid.alertAfterSeconds ?? 0))
  );
}
