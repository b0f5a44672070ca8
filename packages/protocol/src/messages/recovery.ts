import { z } from "zod";
import { nodeStates } from "../health/health.ts";
import type { Shape } from "../shape.ts";
import { alertAutomationSchema } from "./alert.ts";
import { recoveryPolicySchema, safetyLimitsSchema } from "./automation.ts";
import { failureRecordSchema, maxFailureRecords } from "./failing-node.ts";
import { requeuePolicySchema } from "./job-requeue.ts";
import { nodeStepSchema } from "./node-step.ts";
import { manualRepairSchema, repairSchema } from "./repair.ts";
import { schedulerReadingSchema, schedulers } from "./scheduler-reading.ts";

/** Where ParallelCluster of AWS, Base Command Manager and builds from source have Slurm. A service has none of them in its PATH. */
const slurmFolders = [
  "/opt/slurm/bin",
  "/cm/shared/apps/slurm/current/bin",
  "/cm/local/apps/slurm/current/bin",
  "/usr/local/slurm/bin",
  "/usr/local/bin",
];

/** A PATH in which Slurm's commands are found. */
export function slurmPath(path: string = "/usr/local/bin:/usr/bin:/bin"): string {
  return [path, ...slurmFolders].join(":");
}

const count = z.int().min(0);
const time = z.number().min(0);
const id = z.string().max(200);

export const drainSchema = z
  .object({
    node: id,
    scheduler: z.enum(schedulers),
    by: z
      .string()
      .max(100)
      .describe("The user who drained the node. Empty if the scheduler does not report it."),
    owner: z
      .string()
      .max(100)
      .optional()
      .describe(
        "The operator who drained it by name through RingRift Health. Others cannot repair the node without an override.",
      ),
    reason: z.string().max(300),
    since: time.nullable().describe("Unix timestamp. Null if the scheduler does not report it."),
    alert: z
      .string()
      .max(20)
      .nullable()
      .describe("ID of the alert that triggered an automatic drain. Null for a manual drain."),
    repairBoot: z
      .string()
      .max(12)
      .optional()
      .describe("Present for an automatic repair: identifies the boot in which the node was drained."),
    manualRepair: manualRepairSchema.optional(),
    state: z
      .string()
      .max(40)
      .optional()
      .describe("Scheduler state of a node that is unschedulable without being drained, such as `down`."),
    jobs: count.nullable().describe("Number of jobs still running on the node. Null if unknown."),
    jobIds: z.array(z.string().max(100)).max(8).describe("IDs of the first few running jobs."),
  })
  .meta({
    id: "Drain",
    description: "A drained node: no new jobs are scheduled, and running jobs continue.",
  });
/** A node that its job scheduler gives no new jobs. */
export interface Drain extends Shape<typeof drainSchema> {}

const schedulableNodeSchema = z
  .object({ node: id, state: z.enum(nodeStates), scheduler: z.enum(schedulers) })
  .meta({ id: "SchedulableNode" });
/** A faulty node on which its scheduler can still start jobs. */
export interface SchedulableNode extends Shape<typeof schedulableNodeSchema> {}

export const schedulableSchema = z
  .array(schedulableNodeSchema)
  .optional()
  .describe(
    "Faulty nodes that the scheduler reports as in service, so it can still start jobs on them. Absent or empty if none is known.",
  );

export const maxRepairable = 100;
export const remediesSchema = z
  .object({
    repairable: z.array(id).max(maxRepairable).describe("Up to 100 nodes for which a repair is recommended."),
  })
  .optional()
  .describe("Present if the leader is permitted to drain nodes.");

const pastRecovery = z.object({
  node: id,
  /** When the programs drained it by themselves, in the last 28 days. */
  drainedAt: z.array(time).max(20),
  /** The alert of the last of them. */
  alert: z.string().max(20).optional(),
  /** The time of its current drain, if a shared incident keeps that out of `drainedAt`. */
  sharedDrainAt: time.optional(),
  /** When it last got back to work; null for never. */
  backAt: time.nullable(),
  /** A person decided that. */
  byPerson: z.boolean(),
});
/** What the next leader must know of a node that was drained before. */
export interface PastRecovery extends Shape<typeof pastRecovery> {}

const undrained = z.object({
  node: id,
  /** The rule that kept it from being drained. */
  why: z.string().max(40),
  reason: z.string().max(500),
});
/** A node with a fault that was not drained, and why. */
export interface Undrained extends Shape<typeof undrained> {}

export const maxDrainedGpus = 2000;
const drainedGpu = z.object({
  node: id,
  /** From 0, in PCI order, which unlike the index survives the loss of another GPU. */
  position: count,
  reason: z.string().max(100),
});
/** A GPU that Slurm does not allocate, although its node may be in service. */
export interface DrainedGpu extends Shape<typeof drainedGpu> {}

export const recoveryMemorySchema = z.object({
  /** Whether drains have been read at all. */
  isKnown: z.boolean(),
  drains: z.array(drainSchema).max(1000),
  past: z.array(pastRecovery).max(2000),
  undrained: z.array(undrained).max(200),
  failureRecords: z.array(failureRecordSchema).max(maxFailureRecords).optional().catch(undefined),
  drainedGpus: z.array(drainedGpu).max(maxDrainedGpus).optional(),
  repairs: z.array(repairSchema).max(1200).optional(),
  /** The next three are current only under the leader that wrote them, so they are not stored. */
  steps: z.array(nodeStepSchema).optional(),
  /** What automatic job restarts do, by alert ID. */
  restarts: z.record(z.string(), alertAutomationSchema).optional(),
  readings: z.array(schedulerReadingSchema).optional().catch(undefined),
  /** Whether `drains` is from this leader's latest query. Neither stored nor adopted from another leader. */
  isCurrent: z.boolean().optional(),
  /** Valid only while the leader refreshes it, so it is never stored. */
  schedulable: schedulableSchema,
  /** Not stored. */
  remedies: remediesSchema,
  /** From the leader's rules file, so it is not stored either. */
  policies: z.array(recoveryPolicySchema).optional(),
  limits: safetyLimitsSchema.optional(),
  requeue: requeuePolicySchema.optional(),
  /** Why the policies do not act at present. Not stored. */
  suspension: z.string().max(300).optional(),
});
/** What the leader knows of drained nodes. It sends it with its view, so that the next one can go on. */
export interface RecoveryMemory extends Shape<typeof recoveryMemorySchema> {}

export const noRecovery: RecoveryMemory = { isKnown: false, drains: [], past: [], undrained: [] };
