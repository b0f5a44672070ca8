// core: pure

import { RingRiftError } from "@ringrift/protocol";
import type { RepairStepName, Validation, ValidationOutcome } from "@ringrift/protocol/internal";
import { errorText, singleLine } from "@ringrift/protocol/internal";

export const outcomeLabels: Readonly<Record<ValidationOutcome, string>> = {
  passed: "Passed",
  failed: "Failed",
  could_not_test: "Could not test",
};

export const repairStepLabels: Readonly<Record<RepairStepName, string>> = {
  drain: "Drain",
  wait: "Wait until empty",
  evidence: "Save evidence",
  reboot: "Reboot",
  validate: "Validate",
  undrain: "Return to service",
};

/** "Running dcgm (test 1 of 2)", or the outcome with its summary. */
export function validationText({
  progress,
  comparing,
  fabric,
  result,
}: Pick<Validation, "progress" | "comparing" | "fabric" | "result">): string {
  if (result !== null) return `${outcomeLabels[result.outcome]}: ${result.summary}`;
  if (comparing !== undefined) return "Waiting to compare bandwidth with peers";
  if (progress === undefined) return fabric?.endpoint === undefined ? "Starting" : "Waiting for partners";
  return `Running ${progress.test} (test ${progress.completed + 1} of ${progress.total})`;
}

/** An error with its next step, on one line. */
export function problemText(error: unknown): string {
  const nextStep = error instanceof RingRiftError ? error.nextStep : undefined;
  return singleLine(`${errorText(error)} ${nextStep ?? ""}`).trim();
}
