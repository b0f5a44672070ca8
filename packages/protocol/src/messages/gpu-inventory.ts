import { z } from "zod";
import type { Shape } from "../shape.ts";

const short = z.string().max(200);

export const inventoryGpuSchema = z.object({
  busId: short,
  index: z.int().nullable(),
  uuid: short.nullable(),
  serial: short.nullable(),
  model: short.nullable(),
});
/** The identity of a GPU. Null is unknown. */
export interface InventoryGpu extends Shape<typeof inventoryGpuSchema> {}

export const gpuInventorySchema = z.object({
  driver: short.nullable(),
  /** With their open fault kinds, because an alert about several GPUs names only one. */
  gpus: z.array(inventoryGpuSchema.extend({ faults: z.array(short).optional() })).max(64),
});
export interface GpuInventory extends Shape<typeof gpuInventorySchema> {}
