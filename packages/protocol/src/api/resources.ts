import { z } from "zod";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

const amount = z
  .object({
    total: z.number(),
    usable: z.number().describe("On usable nodes; of GPUs only the healthy ones."),
    busy: z.number().describe("Of the usable ones. What is not known counts neither as busy nor as idle."),
    idle: z.number(),
  })
  .meta({ id: "ResourceAmount", description: "How much there is of something, and how much of it is used." });
export interface ResourceAmount extends Shape<typeof amount> {}

const group = z.object({
  by: z
    .enum(["all", "model", "provider", "label"])
    .describe("What its nodes have in common. `model` is that of their GPUs."),
  name: z.string().describe("Such as `NVIDIA H100 80GB HBM3` or `rack=r12`. Empty for all nodes."),
  nodes: z.object({
    total: z.number(),
    usable: z.number().describe("Healthy or degraded, and not drained."),
  }),
  gpus: amount.describe("A GPU is busy while it computes or holds somebody's work."),
  cpuCores: amount,
  memoryBytes: amount,
});
/** What nodes with something in common have to offer. */
export interface ResourceGroup extends Shape<typeof group> {}

const remark = z.object({
  node: z.string(),
  gpus: z.number().describe("How many usable GPUs the node has."),
  reason: z.string().describe("Such as `nobody uses its 8 GPUs`."),
});
/** A node that idles or has too much to do, and why. */
export interface ResourceRemark extends Shape<typeof remark> {}

export const resourceListSchemaName = "ringrift.resources/1";
export const resourceListSchema = answer("ResourceList", resourceListSchemaName, {
  groups: z.array(group).describe("All nodes first, then by what they share. The largest ones come first."),
  omittedGroups: z.number().describe("Further groups that are not listed."),
  idleNodes: z.array(remark),
  overloadedNodes: z.array(remark),
  unknownNodes: z.array(z.string()).describe("Nodes whose GPUs are not known."),
  timestamp: z.number(),
});
/** The answer of `GET /v1/resources`. */
export interface ResourceList extends Shape<typeof resourceListSchema> {}
