import {
  faultSchema,
  labelsSchema,
  leaderViewSchema,
  packedViewSchema,
  type Shape,
} from "@ringrift/protocol";
import { nodeListRevisionSchema } from "@ringrift/protocol/internal";
import { z } from "zod";

/** The fields of a saved overview that hold a time. */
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
  // What another version decided is no reason to forget the nodes.
  decided: z
    .object({
      /** As much as older versions read. They neither read nor write `whole`. */
      view: packedViewSchema,
      whole: leaderViewSchema.optional().catch(undefined),
      at: z.number(),
    })
    .nullable()
    .catch(null),
});
/** What a server keeps over a restart: every agent that it knows, and what the leader decided last. */
export interface SavedOverview extends Shape<typeof savedOverviewSchema> {}
