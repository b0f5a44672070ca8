import { z } from "zod";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

const amount = z
  .object({
    total: z.number(),
    usable: z.number().describe("Capacity on usable nodes. Only healthy GPUs are counted."),
    busy: z
      .number()
      .describe("Usable capacity in use. Capacity without data counts as neither busy nor idle."),
    idle: z.number(),
  })
  .meta({ id: "ResourceAmount", description: "Capacity and usage of a resource." });
export interface ResourceAmount extends Shape<typeof amount> {}

const group = z.object({
  by: z.enum(["all", "model", "provider", "label"]).describe("Grouping key. `model` is the GPU model."),
  name: z.string().describe("Such as `NVIDIA H100 80GB HBM3` or `rack=r12`. Empty for all nodes."),
  nodes: z.object({
    total: z.number(),
    usable: z.number().describe("Healthy or degraded, and not drained."),
  }),
  gpus: amount.describe("A GPU is busy while it is computing or has a process attached."),
  cpuCores: amount,
  memoryBytes: amount,
});
/** What nodes with something in common have to offer. */
export interface ResourceGroup extends Shape<typeof group> {}

const remark = z.object({
  node: z.string(),
  gpus: z.number().describe("Number of usable GPUs on the node."),
  reason: z.string().describe("Such as `8 GPUs unused`."),
});
/** A node that idles or has too much to do, and why. */
export interface ResourceRemark extends Shape<typeof remark> {}

export const resourceListSchema = answer("ResourceList", "ringrift.resources/1", {
  groups: z.array(group).describe("The cluster total, followed by the groups, largest first."),
  omittedGroups: z.number().describe("Number of omitted groups."),
  idleNodes: z.array(remark),
  overloadedNodes: z.array(remark),
  unknownNodes: z.array(z.string()).describe("Nodes without GPU data."),
  timestamp: z.number(),
});
/** The answer of `GET /v1/resources`. */
export interface ResourceList extends Shape<typeof resourceListSchema> {}
