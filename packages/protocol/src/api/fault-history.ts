import { z } from "zod";
import { faultSchema } from "../faults/fault.ts";
import { inventoryGpuSchema } from "../messages/gpu-inventory.ts";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

const pastFault = faultSchema
  .pick({ kind: true, severity: true, summary: true })
  .extend({
    alertId: z.string(),
    since: z.number(),
    resolvedAt: z.number().nullable().describe("Null while the alert is firing."),
    driver: z.string().nullable().describe("The driver version at the time of a GPU fault."),
    isShared: z.boolean().describe("Whether it was part of a shared incident."),
  })
  .meta({ id: "PastFault" });
export interface PastFault extends Shape<typeof pastFault> {}

const faults = {
  faults: z.array(pastFault).describe("The latest 100, newest first."),
  faultCount: z.int().describe("Including those that `faults` omits."),
};

const gpuHistory = inventoryGpuSchema.extend({
  isInstalled: z.boolean().nullable().describe("As of the node's last report. Null for an unidentified GPU."),
  ...faults,
  xids: z
    .array(z.object({ xid: z.int(), count: z.int(), firstAt: z.number(), lastAt: z.number() }))
    .describe("Recorded Xid errors, with or without an alert, except informational ones."),
});
export interface GpuHistory extends Shape<typeof gpuHistory> {}

export const faultHistorySchema = answer("FaultHistory", "ringrift.fault-history/1", {
  since: z.number().describe("Start of the period covered: the node's oldest stored event."),
  driver: z.string().nullable().describe("The last known driver version."),
  gpus: z.array(gpuHistory).describe("The installed GPUs, and earlier ones that had faults."),
  other: z.object(faults).describe("Faults that belong to no single GPU."),
  repeatOffender: z
    .string()
    .nullable()
    .describe("The evidence, if `/v1/usage` lists the node as a repeat offender."),
  truncated: z.boolean().describe("Whether the node has too many events, so that the oldest were not read."),
  incomplete: z.string().optional().describe("Why records may be missing."),
});
/** The response of `GET /v1/nodes/{id}/faults`. */
export interface FaultHistory extends Shape<typeof faultHistorySchema> {}
