import { z } from "zod";
import type { Shape } from "../shape.ts";
import { maxLabelLength } from "./node-report.ts";

/** The most useful first: alerts name the first of several labels that describe the same nodes. */
export const topologyLabelNames = ["rack", "switch", "nvlink_domain", "zone"] as const;
export type TopologyLabelName = (typeof topologyLabelNames)[number];

/** In order of precedence. */
export const labelSources = ["manual", "slurm", "kubernetes", "nvidia-smi"] as const;
export type LabelSource = (typeof labelSources)[number];

const value = z.string().max(maxLabelLength).optional();
const topologyLabels = z.object({ rack: value, switch: value, nvlink_domain: value, zone: value });
export interface TopologyLabels extends Shape<typeof topologyLabels> {}

export const topologyGroupSchema = z.object({
  source: z.enum(labelSources),
  labels: topologyLabels,
  nodes: z.array(z.string().max(200)),
});
/** Nodes that have the same topology labels from one source. */
export interface TopologyGroup extends Shape<typeof topologyGroupSchema> {}
