// core: pure
import { errorText, RingRiftError } from "../health/errors.ts";
import type { RepairStepName } from "../messages/repair.ts";
import type { GpuResult, Validation, ValidationOutcome, ValidationResult } from "../messages/validation.ts";
import { singleLine } from "../untrusted/single-line.ts";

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
  result,
}: Pick<Validation, "progress" | "comparing" | "result">): string {
  if (result !== null) return `${outcomeLabels[result.outcome]}: ${result.summary}`;
  if (comparing !== undefined) return "Waiting to compare bandwidth with peers";
  if (progress === undefined) return "Starting";
  return `Running ${progress.test} (test ${progress.completed + 1} of ${progress.total})`;
}

/** "231 GB/s, 99% of the median of 7 peers" */
export function bandwidthText({
  busBytesPerSecond,
  peers,
}: NonNullable<ValidationResult["bandwidth"]>): string {
  const own = rateText(busBytesPerSecond);
  if (peers === undefined) return `${own}, not compared with peers`;
  const percent = Math.floor((100 * busBytesPerSecond) / peers.medianBytesPerSecond);
  return `${own}, ${percent}% of the median of ${peers.nodes} peers`;
}

/** "19200 GFLOPS, PCIe 25.1 GB/s". Empty if nothing was measured. */
export function gpuSpeedText({ gigaflops, pcieBytesPerSecond }: GpuResult): string {
  return [
    ...(gigaflops === undefined ? [] : [`${gigaflops} GFLOPS`]),
    ...(pcieBytesPerSecond === undefined ? [] : [`PCIe ${rateText(pcieBytesPerSecond)}`]),
  ].join(", ");
}

function rateText(bytesPerSecond: number): string {
  return `${Number((bytesPerSecond / 1e9).toPrecision(3))} GB/s`;
}

/** An error with its next step, on one line. */
export function problemText(error: unknown): string {
  const nextStep = error instanceof RingRiftError ? error.nextStep : undefined;
  return singleLine(`${errorText(error)} ${nextStep ?? ""}`).trim();
}
