// core: pure
import type { InventoryGpu } from "../messages/gpu-inventory.ts";
import type { GpuStatus } from "../messages/node-report.ts";
import { gpuNumbers } from "./gpu-numbers.ts";

/** Sorted by bus ID, and unaffected by the loss of a GPU. */
export function gpuIdentities(gpus: readonly GpuStatus[]): InventoryGpu[] {
  const numbers = gpuNumbers(gpus);
  return gpus
    .map(({ busId, uuid, serial = null, name }) => ({
      busId,
      index: numbers.get(busId) ?? null,
      uuid: uuid.startsWith("GPU-") ? uuid : null,
      serial,
      model: name || null,
    }))
    .sort((a, b) => a.busId.localeCompare(b.busId, "en"));
}
