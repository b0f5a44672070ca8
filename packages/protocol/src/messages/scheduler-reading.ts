import { z } from "zod";
import type { Shape } from "../shape.ts";

export const schedulers = ["slurm", "kubernetes"] as const;
/** The system that assigns jobs to the nodes. */
export type Scheduler = (typeof schedulers)[number];

const outOfServiceSchema = z.object({
  node: z.string(),
  /** The scheduler's reason, or its state if it has none. */
  reason: z.string(),
  /** An operator drained it through RingRift Health, or the scheduler shows maintenance, power saving or scaling. */
  isPlanned: z.boolean().optional(),
  /** The leader removes its drain once it is healthy. */
  isManaged: z.boolean().optional(),
  isRebooting: z.boolean().optional(),
  /** Absent if the scheduler's node list does not show jobs. */
  isBusy: z.boolean().optional(),
  isUnresponsive: z.boolean().optional(),
});
/** A node on which its scheduler starts no jobs. */
export interface OutOfService extends Shape<typeof outOfServiceSchema> {}

export const schedulerReadingSchema = z.object({
  scheduler: z.enum(schedulers),
  /** `forbidden`: it denies the listing. `absent`: the leader has no client for it. */
  state: z.enum(["listed", "unresponsive", "forbidden", "absent"]),
  error: z.string().optional(),
  /** The last listing, which outlasts an outage. Every other agent is in service. */
  nodes: z.object({ outOfService: z.array(outOfServiceSchema), unlisted: z.array(z.string()) }).optional(),
});
/** The result of the leader's latest query of a scheduler. */
export interface SchedulerReading extends Shape<typeof schedulerReadingSchema> {}
