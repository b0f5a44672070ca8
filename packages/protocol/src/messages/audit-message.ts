import { z } from "zod";
import { auditCategories, auditEntrySchema, auditRecordSchema } from "../api/audit.ts";
import type { Shape } from "../shape.ts";

/** This many positions fit into one frame. */
export const maxAuditSources = 5000;

const category = z.enum(auditCategories);

export const auditMessageSchema = z.discriminatedUnion("kind", [
  /** Requests the entries after these positions: the highest sequence number received from each source. */
  z.object({
    kind: z.literal("pull"),
    category,
    positions: z.array(z.tuple([z.string().max(16), z.int()])).max(maxAuditSources),
  }),
  /** The response to a pull. With `hasMore` and no entries, it announces new ones. */
  z.object({
    kind: z.literal("entries"),
    category,
    entries: z.array(auditEntrySchema),
    hasMore: z.boolean(),
  }),
  /** From an agent: a request to its own API. */
  z.object({ kind: z.literal("record"), record: auditRecordSchema }),
]);
export type AuditMessage = Shape<typeof auditMessageSchema>;
