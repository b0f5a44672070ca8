// core: pure
import type { Fault, GpuStatus } from "@ringrift/protocol";
import { clip } from "@ringrift/protocol/internal";
import { reasonOfFaults, stateOfFaults } from "./check-faults.ts";
import { nameGpu } from "./gpu-name.ts";

export const noValues = {
  utilizationRatio: null,
  memoryUsedBytes: null,
  memoryTotalBytes: null,
  temperatureCelsius: null,
  powerWatts: null,
} as const;

/** The GPU in the state that its confirmed faults give. One that does not answer is never healthy, and has no values. */
export function withConfirmedFaults(gpu: GpuStatus, faults: readonly Fault[]): GpuStatus {
  const own = faults.filter(({ subject }) => subject === nameGpu(gpu).subject);
  if (own.length === 0) return gpu;
  const state = stateOfFaults(own);
  const isLost = own.some(({ kind }) => kind === "gpu_lost");
  const reason = clip(reasonOfFaults(own), 1000);
  if (!isLost) return { ...gpu, state, reason };
  return { ...gpu, ...noValues, state: state === "healthy" ? "unknown" : state, reason };
}
