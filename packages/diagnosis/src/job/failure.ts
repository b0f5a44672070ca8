// core: pure
import { faultCatalog } from "@ringrift/protocol";
import type { JobOutcome } from "@ringrift/protocol/internal";
import { diagnoseLogs } from "../core/judge/diagnosis.ts";
import { ruleOf } from "../core/rules/catalog.ts";
import { isFatal, kernelDelaySeconds } from "./fault-role.ts";

/** Whether the output or the node's faults prove a failure, even if the scheduler reports none. */
export function showsFailure(
  outcome: Pick<JobOutcome, "logs" | "faults" | "scheduler" | "firstExitAt" | "endedAt">,
): boolean {
  const { logs, faults, scheduler, endedAt } = outcome;
  const { verdict, deciding } = diagnoseLogs(logs);
  const isStopped = scheduler !== null && scheduler.state !== "completed";
  // A fault that was found later may be that of the next job on the GPU.
  const hasFatalFault = faults.some(
    (fault) => isFatal(fault, outcome) && fault.at <= endedAt + kernelDelaySeconds,
  );
  if (hasFatalFault && (scheduler?.state !== "completed" || verdict !== "none" || logs.length === 0))
    return true;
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
