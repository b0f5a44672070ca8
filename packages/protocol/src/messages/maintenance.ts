import { z } from "zod";
import { faultSchema } from "../faults/fault.ts";
import type { Shape } from "../shape.ts";
import { fabricRunSchema, fabricStepSchema } from "./fabric-test.ts";
import { schedulers } from "./scheduler-reading.ts";
import {
  peerBandwidthSchema,
  validationLimits,
  validationProgressSchema,
  validationRequestSchema,
  validationSchema,
} from "./validation.ts";

const alert = z.string().max(20);
const id = z.string().max(60);
const text = z.string().max(300);

export const maintenanceSchema = z
  .object({
    validation: validationSchema.optional().describe("The latest validation."),
    isTestingLocally: z.boolean().optional().describe("True during `ringrift validate --local`."),
    evidence: z
      .object({ alert, state: z.enum(["saving", "saved", "failed"]), detail: text })
      .optional()
      .describe("The support bundle of the latest repair. `detail` is its path or the error."),
    reboot: z
      .object({
        alert,
        error: text.optional(),
        mayRetry: z
          .boolean()
          .optional()
          .describe("True if the error is temporary and the command has not run."),
      })
      .optional()
      .describe("The latest repair for which the agent has approved a reboot."),
  })
  .meta({ id: "Maintenance" });
/** An agent's record of its validations and repairs. */
export interface Maintenance extends Shape<typeof maintenanceSchema> {}

/** No order contains a command, path or argument: those come from the node's own configuration. */
export const maintenanceOrderSchema = z.discriminatedUnion("type", [
  z.object({
    type: z.literal("validate"),
    request: validationRequestSchema,
    /** The faults that only servers know. */
    clusterFaults: z.array(faultSchema).max(validationLimits.notes).optional(),
  }),
  z.object({ type: z.literal("validate_fabric"), request: validationRequestSchema, run: fabricRunSchema }),
  /** Also extends the lease. */
  z.object({
    type: z.literal("fabric_step"),
    id,
    step: fabricStepSchema,
    progress: validationProgressSchema.optional(),
  }),
  /** Extends the lease of a running validation. */
  z.object({ type: z.literal("renew"), id }),
  z.object({ type: z.literal("compare"), id, peers: peerBandwidthSchema.nullable() }),
  z.object({ type: z.literal("abort"), id, reason: text }),
  z.object({ type: z.literal("save_evidence"), alert }),
  z.object({
    type: z.literal("approve_reboot"),
    /** The node ID differs from its scheduler name, so that name could be another host's. */
    isNameInferred: z.boolean().optional(),
    alert,
    bootId: id,
    scheduler: z.enum(schedulers),
  }),
  /** Runs the node's reboot command. Valid once, and only just after the approval. */
  z.object({ type: z.literal("reboot"), alert }),
  /** Returns an unused approval, so that the repair can request another. */
  z.object({ type: z.literal("cancel_reboot"), alert }),
  /** Changes nothing. */
  z.object({ type: z.literal("list_slurm_jobs") }),
]);
export type MaintenanceOrder = Shape<typeof maintenanceOrderSchema>;

export const maintenanceAnswerSchema = z.object({
  maintenance: maintenanceSchema,
  /** Who performs the reboot. The agent sends this at most once per repair, unless the approval remains unused. */
  rebootBy: z.enum(["node", "scheduler"]).optional(),
  /** The result of `list_slurm_jobs`. Null if the agent cannot see all processes. */
  slurmJobs: z.array(id).max(1000).nullish(),
});
export interface MaintenanceAnswer extends Shape<typeof maintenanceAnswerSchema> {}
