// core: pure

import { nameGpu, noValues, reasonOfFaults, stateOfFaults } from "@ringrift/probe-kit/internal";
import { createFault, type Fault, type GpuStatus } from "@ringrift/protocol";
import { clip } from "@ringrift/protocol/internal";
import type { GpuVerdict } from "./gpu.ts";
import type { GpuFacts } from "./gpu-facts.ts";

/** What names a GPU. It is remembered while the GPU does not answer. */
export interface GpuIdentity extends Pick<GpuStatus, "index" | "uuid" | "serial" | "busId" | "name"> {}

/** A GPU that nvidia-smi lists. */
export function listedGpu(facts: GpuFacts, { faults, notes }: GpuVerdict): GpuStatus {
  return {
    index: facts.index,
    uuid: clip(facts.uuid, 200),
    ...(facts.serial === null ? {} : { serial: facts.serial }),
    busId: clip(facts.busId, 200),
    name: clip(facts.name, 200),
    state: stateOfFaults(faults),
    reason: clip(faults.length > 0 ? reasonOfFaults(faults) : notes.join("; "), 1000),
    utilizationRatio: facts.utilization.value,
    memoryUsedBytes: facts.memoryUsedBytes.value,
    memoryTotalBytes: facts.memoryTotalBytes.value,
    temperatureCelsius: facts.temperatures.gpu.value,
    powerWatts: facts.powerWatts.value,
  };
}

/** A GPU that should answer and does not, with its fault. */
export interface LostGpu {
  readonly status: GpuStatus;
  readonly fault: Fault;
}

/**
 * @param gpu As it was before; without an index where only its bus id is known.
 * @param what What is wrong, after the name of the GPU.
 */
export function lostGpu(gpu: GpuIdentity, what: string): LostGpu {
  const { subject, name } = nameGpu(gpu);
  const reason = `${gpu.index === null ? name : `${name} (${gpu.busId})`} ${what}`;
  // The indexes of the others move up, so its own may name another GPU now.
  const former = gpu.index === null ? {} : { formerIndex: gpu.index };
  const status = { ...gpu, ...noValues, ...former, index: null, state: "unhealthy", reason } as const;
  // Whoever replaces it looks for these numbers.
  const numbers = [
    ...(gpu.serial === undefined ? [] : [`serial number ${gpu.serial}`]),
    ...(gpu.uuid === "" ? [] : [gpu.uuid]),
  ];
  const evidence = numbers.length === 0 ? {} : { evidence: numbers.join(", ") };
  return { status, fault: createFault("gpu_lost", subject, reason, evidence) };
}

/** A GPU of which nothing is known now. */
export function unknownGpu(gpu: GpuIdentity, reason: string): GpuStatus {
  return { ...gpu, ...noValues, state: "unknown", reason };
}
