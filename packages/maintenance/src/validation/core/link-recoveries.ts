// core: pure
import type { ProbeOutcome } from "@ringrift/probes";
import { createFault, type Fault } from "@ringrift/protocol";

/** The GPUs on which an NVLink recovery failed between 2 independent runs of the GPU check. Neither run can tell. */
export function failedRecoveries(
  before: readonly ProbeOutcome[],
  after: readonly ProbeOutcome[],
): readonly Fault[] {
  return after
    .flatMap(({ gpus }) => gpus ?? [])
    .filter(({ uuid }) => countOf(after, uuid) > countOf(before, uuid))
    .map(({ index, busId }) =>
      createFault("nvlink_down", `gpu:${busId}`, `GPU ${index}: an NVLink failed to recover under load`),
    );
}

/** NaN if it is unknown. */
function countOf(outcomes: readonly ProbeOutcome[], uuid: string | null): number {
  const reading = outcomes
    .flatMap(({ report }) => report.readings)
    .find(
      ({ name, labels }) =>
        name === "gpu_nvlink_errors_total" && labels.kind === "recovery_failed" && labels.uuid === uuid,
    );
  return reading?.value ?? Number.NaN;
}
