// core: pure
import type { InventoryGpu } from "./gpu-inventory.ts";
import { gpuNumbers } from "./gpu-numbers.ts";
import type { GpuStatus } from "./node-report.ts";

/** Sorted by bus ID, and unaffected by the loss of a GPU. */
export function gpuIdentities(
  gpus: readonly Pick<GpuStatus, "index" | "busId" | "uuid" | "serial" | "name">[],
): InventoryGpu[] {
  const numbers = gpuNumbers(gpus);
  return gpus
    .map(({ busId, uuid, serial = null, name }) => ({
      busId,
      index: numbers.get(busId) ?? null,
      uuid: uuid.startsWith("GPU-") ? uuid : null,
      serial,
      model: name || null,
    }))
    .sort((a, b) => (a.busId < b.busId ? -1 : Number(a.busId > b.busId)));
}
