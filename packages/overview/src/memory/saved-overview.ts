import type { KnownNode } from "@ringrift/cluster-monitor";
import { labelsSchema, packedViewSchema, packView, type Shape, unpackView } from "@ringrift/protocol";
import { z } from "zod";
import type { DatedView } from "./shared-view.ts";

export function savedOverview(nodes: readonly KnownNode[], decided: DatedView | null): SavedOverview {
  return {
    version: 1,
    nodes,
    decided: decided === null ? null : { view: packView(decided.view), at: decided.at },
  };
}

/** What an earlier run decided; null for none. */
export function decidedBefore({ decided }: SavedOverview): DatedView | null {
  return decided === null ? null : { view: unpackView(decided.view), at: decided.at };
}

/**
 * What must outlive a crash at any moment, as one text to compare: a pause, the nodes that do not
 * answer, and the alerts. Otherwise a server that starts again would call a node offline that is
 * back, or give an alert another id.
 */
export function urgentPart(decided: DatedView | null): string {
  if (decided === null) return "";
  const { gate, nodes, alerts } = decided.view;
  const offline = nodes.filter(({ state }) => state === "offline");
  return [gate.state, ...offline.map(({ id }) => id), ...alerts.map(({ id, state }) => id + state)].join(" ");
}

/** The fields of it that hold a time. */
export const overviewTimes: readonly string[] = ["knownSince", "lastSeenAt", "at"];

export const savedOverviewSchema = z.object({
  version: z.literal(1),
  nodes: z.array(
    z.object({
      id: z.string(),
      knownSince: z.number(),
      lastSeenAt: z.number(),
      left: z.boolean(),
      labels: labelsSchema.optional(),
      provider: z.string().optional(),
      address: z.string().optional(),
    }),
  ),
  // What another version decided is no reason to forget the nodes.
  decided: z.object({ view: packedViewSchema, at: z.number() }).nullable().catch(null),
});
/** What a server keeps over a restart: every agent that it knows, and what the leader decided last. */
export interface SavedOverview extends Shape<typeof savedOverviewSchema> {}
