// core: pure

import type { GpuStatus, NodeFacts, OpenFault, SignalState } from "@ringrift/protocol";
import {
  byUrgency,
  type DrainedGpu,
  isDrill,
  shownFault,
  statusOfFaults,
  worstSignal,
} from "@ringrift/protocol/internal";

/**
 * Gives each GPU the state of its worst fault. Agents report only the state that nvidia-smi shows, and every count
 * and list reads the result of this function. The rules file changes alerts, never whether a GPU is usable.
 *
 * @param faults With the severities that the checks gave them.
 * @param hidden Faults that a reboot or expiry has cleared, and for which the node is held for inspection.
 */
export function withGpuStates(
  gpus: readonly GpuStatus[],
  faults: readonly OpenFault[],
  hidden: readonly OpenFault[],
): readonly GpuStatus[] {
  if (faults.length + hidden.length === 0) return gpus;
  const held = hidden.map(({ summary, ...fault }) => ({
    ...fault,
    summary: `held for inspection: ${summary}`,
  }));
  const counting = [...faults, ...held].filter(affectsState).sort(byUrgency);
  return gpus.map((gpu) => {
    const worst = counting.find(({ subject }) => subject === `gpu:${gpu.busId}`);
    if (worst === undefined) return gpu;
    const state = worstSignal([gpu.state, stateOf(worst)]);
    return state === gpu.state ? gpu : { ...gpu, state, reason: shownFault(worst).summary };
  });
}

/** Unconfirmed faults and application errors have severity `info`. */
function affectsState(fault: OpenFault): boolean {
  return fault.severity !== "info" && !isDrill(fault) && !fault.kind.startsWith("custom:");
}

function stateOf(fault: OpenFault): SignalState {
  return fault.kind === "check_gave_no_result" ? "unknown" : statusOfFaults([fault]);
}

/** The node's `validation_failed` fault for each GPU that failed the latest validation. */
export function failedTestFaults({
  faults,
  gpus,
  maintenance,
}: Pick<NodeFacts, "faults" | "gpus" | "maintenance">): readonly OpenFault[] {
  const failure = faults.find(({ kind }) => kind === "validation_failed");
  if (failure === undefined) return [];
  const failed = maintenance?.validation?.result?.gpus.filter(({ outcome }) => outcome === "failed") ?? [];
  return failed.flatMap(({ uuid, index, summary }) => {
    const gpu = gpus?.find((each) => (uuid === null ? each.index === index : each.uuid === uuid));
    return gpu === undefined
      ? []
      : { ...failure, subject: `gpu:${gpu.busId}`, summary: `validation failed: ${summary}` };
  });
}

/** A drained GPU is `degraded` unless a fault is more specific, so that no count or list treats it as usable. */
export function withDrainedGpus(
  gpus: readonly GpuStatus[],
  drained: readonly DrainedGpu[],
): readonly GpuStatus[] {
  if (drained.length === 0) return gpus;
  const busIds = gpus.map(({ busId }) => busId).sort();
  return gpus.map((gpu) => {
    const drain = drained.find(({ position }) => busIds[position] === gpu.busId);
    if (drain === undefined) return gpu;
    const shown = { state: "degraded", reason: `drained in Slurm: ${drain.reason}` } as const;
    return { ...gpu, ...(gpu.state === "healthy" && shown), isDrained: true };
  });
}
