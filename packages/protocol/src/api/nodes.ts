import { z } from "zod";
import { healthStatuses, linkStates, nodeRoles, nodeStates } from "../health/health.ts";
import { checkReportSchema } from "../messages/check-report.ts";
import { nodeFactsSchema } from "../messages/node-report.ts";
import { drainSchema, remediesSchema, schedulableSchema } from "../messages/recovery.ts";
import { repairSchema } from "../messages/repair.ts";
import type { Shape } from "../shape.ts";
import { adviceStepSchema } from "./advice.ts";
import { answer } from "./answer.ts";
import { inventoryGroupSchema, nodeInventorySchema } from "./inventory.ts";
import { statusRetirementSchema } from "./mesh.ts";

const maybeNumber = z.number().nullable();

const nodeHealth = nodeFactsSchema
  .extend({
    id: z.string(),
    role: z.enum(nodeRoles),
    link: z.enum(linkStates).describe("`left`: shut down gracefully. `down`: not responding."),
    status: z.enum([...healthStatuses, "unknown"]),
    score: maybeNumber.describe("Health score, 0 to 100."),
    reasons: z.array(z.string()).describe("Human-readable reasons for the node's state."),
    checks: z.array(checkReportSchema),
    lastSeenSeconds: maybeNumber.describe("Time since its last heartbeat."),
    reportAgeSeconds: maybeNumber.describe("Age of its last report."),
    version: z.string(),
    labelSources: z
      .record(z.string(), z.string())
      .optional()
      .describe(
        "The source of each discovered label: `slurm`, `kubernetes` or `nvidia-smi`. Other labels are manual.",
      ),
    retired: statusRetirementSchema.nullable().describe("Null if the node is not retired."),
  })
  .meta({ id: "NodeHealth" });
/** One node: what it says of itself and what the servers know of it. Null is unknown. */
export interface NodeHealth extends Shape<typeof nodeHealth> {
  /** @internal The sources that its checks cannot monitor, if already derived. It is never sent. */
  readonly unmonitored?: readonly string[] | undefined;
}

export const statusNodeSchema = nodeHealth
  .pick({
    id: true,
    role: true,
    link: true,
    state: true,
    status: true,
    score: true,
    faults: true,
    reasons: true,
    lastSeenSeconds: true,
    reportAgeSeconds: true,
    gpuErrors: true,
    retired: true,
  })
  .extend({
    /** `total`: at least as many as the node should have. `healthy`: null while no GPU answers. */
    gpus: z.object({ total: z.number(), healthy: maybeNumber }).nullable(),
    hitJobs: z
      .array(z.string())
      .describe("Jobs affected by the node's faults, such as `job 88121 lost 8 ranks`."),
    notMonitored: z
      .array(z.string())
      .optional()
      .describe("Sources that its agent has no access to, such as `kernel log`. Absent if there are none."),
  })
  .meta({ id: "StatusNode" });
/** One node as lists show it; `gpuErrors` are its last 8. */
export interface StatusNode extends Shape<typeof statusNodeSchema> {}

const capacity = z.object({
  total: z.number(),
  available: z.number(),
  unknownNodes: z.number().describe("Nodes that have not reported a count."),
});
const summary = z.object({
  total: z.number(),
  byState: z.record(z.enum(nodeStates), z.number()),
  byProvider: z.record(z.string(), z.number()),
  gpus: capacity,
  cpuCores: capacity,
  /** 0 when there is no such node. */
  availabilityPercent: z.number().describe("Percentage of non-retired nodes that are healthy or degraded."),
});
/** The agents of the cluster in figures. */
export interface ClusterHealthSummary extends Shape<typeof summary> {}

export const nodeListSchema = answer("NodeList", "ringrift.nodes/1", {
  nodes: z.array(
    statusNodeSchema.extend({
      rack: z.string().optional(),
      jobs: z
        .array(z.string())
        .nullish()
        .describe("The jobs on its GPUs, such as `job 88121`. Null if unknown."),
      inventory: nodeInventorySchema.optional(),
    }),
  ),
  groups: z.array(inventoryGroupSchema).optional().describe("Only with `by`. `nodes` is then empty."),
  where: z.string().optional().describe("The conditions that were applied."),
  label: z.string().optional().describe("The label that `nodes` was filtered by."),
  drains: z.array(drainSchema).describe("Drained nodes."),
  schedulable: schedulableSchema,
  summary,
  timestamp: z.number(),
});
/** The answer of `GET /v1/nodes`. */
export interface NodeList extends Shape<typeof nodeListSchema> {}

export const nodeDetailSchema = answer("NodeDetail", "ringrift.node/1", {
  node: nodeHealth,
  inventory: nodeInventorySchema.optional(),
  drain: drainSchema.nullable().describe("Null if the node is not drained, or no scheduler is connected."),
  repair: repairSchema.optional(),
  remedies: remediesSchema,
  advice: z
    .array(z.object({ kind: z.string(), subject: z.string(), steps: z.array(adviceStepSchema) }))
    .describe(
      "The recommended actions for each fault, given the node's state. Faults of several GPUs have one entry.",
    ),
  schedulable: schedulableSchema,
});
/** The answer of `GET /v1/nodes/{id}`. */
export interface NodeDetail extends Shape<typeof nodeDetailSchema> {}
