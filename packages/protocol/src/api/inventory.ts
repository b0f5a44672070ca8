import { z } from "zod";
import type { Shape } from "../shape.ts";

const model = z.string().optional().describe("The GPU or adapter model that a VBIOS or firmware is for.");
const entry = z.object({
  value: z.string().nullable().describe("Null if unknown."),
  model,
  isLastKnown: z.boolean().optional().describe("True if the node no longer reports it."),
});
export interface InventoryEntry extends Shape<typeof entry> {}

export const nodeInventorySchema = z
  .record(z.string(), z.array(entry))
  .describe(
    "The distinct values of `model`, `driver`, `vbios`, `kernel`, `firmware` and `agent`. A list is empty if the node has no such component.",
  );
export type NodeInventory = Shape<typeof nodeInventorySchema>;

export const inventoryGroupSchema = z.object({
  attribute: z.string(),
  model,
  values: z.array(z.string()).describe("Several if each node has mixed values, or `unknown` or `none`."),
  isMinority: z.boolean().describe("Whether more nodes (of the same `model`) have another version."),
  nodes: z.array(z.string()),
  lastKnown: z.array(z.string()).describe("Those of the nodes that no longer report the value."),
});
export interface InventoryGroup extends Shape<typeof inventoryGroupSchema> {}
