import { z } from "zod";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

const count = z
  .int()
  .min(0)
  .nullable()
  .describe("Null if the history lacks the data that the rule requires.");

const ofNode = z.object({
  node: z.string().nullable().describe("Null for the cluster."),
  alerts: z.int(),
  /** How long they fired, together. */
  seconds: z.number(),
  /** When the last one fired. */
  lastAt: z.number(),
});
/** The alerts that a rule would have raised on one node. */
export interface RuleTestNode extends Shape<typeof ofNode> {}

export const ruleTestSchema = answer("RuleTest", "ringrift.rule-test/1", {
  rule: z.string().describe("The parsed condition, or the fault kind."),
  from: z.number(),
  to: z.number(),
  alerts: count,
  seconds: z.number().nullable().describe("Total firing time of these alerts."),
  nodeCount: count,
  nodes: z.array(ofNode).describe("Up to 1,000 nodes, sorted by alert count, highest first."),
  /** In PromQL. */
  prometheus: z
    .string()
    .nullable()
    .describe("Equivalent PromQL query. Null if the rule was evaluated against the history."),
  /** Empty where it is exact. */
  note: z.string().describe("Caveats about accuracy."),
});
/** The answer of `GET /v1/alerts/test`: what a rule would have done in the past. */
export interface RuleTest extends Shape<typeof ruleTestSchema> {}
