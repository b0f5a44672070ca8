import type { Shape } from "@ringrift/protocol";
import {
  faultSchema,
  labelsSchema,
  leaderViewSchema,
  nodeEndpointSchema,
  nodeListRevisionSchema,
  packedViewSchema,
} from "@ringrift/protocol/internal";
import { z } from "zod";

/** The timestamp fields of a saved overview. */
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
      gpuCount: z.number().optional(),
      ephemeral: z.boolean().optional(),
      endpoint: nodeEndpointSchema.nullish(),
    }),
  ),
  nodeListRevision: nodeListRevisionSchema.optional(),
  boots: z
    .array(
      z.object({
        node: z.string(),
        boot: z.string().max(12),
        end: z.enum(["left", "down"]).optional(),
        faults: z.array(faultSchema),
      }),
    )
    .optional()
    .catch(undefined),
  // An unreadable view from another version must not discard the nodes.
  decided: z
    .object({
      /** Only used if `whole` is missing, as in old files. */
      view: packedViewSchema,
      whole: leaderViewSchema.optional().catch(undefined),
      at: z.number(),
    })
    .nullable()
    .catch(null),
});
/** The state that a server persists across restarts: all known agents and the leader's last view. */
export interface SavedOverview extends Shape<typeof savedOverviewSchema> {}
