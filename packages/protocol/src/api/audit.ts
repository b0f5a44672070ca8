import { z } from "zod";
import type { Shape } from "../shape.ts";
import { actorSchema } from "./access.ts";
import { answer } from "./answer.ts";

/** Each category has its own retention limit, so that one cannot displace another. */
export const auditCategories = ["change", "session", "node", "refusal"] as const;
export type AuditCategory = (typeof auditCategories)[number];

export const maxAuditSummaryLength = 1000;

export const auditRecordSchema = z.object({
  category: z.enum(auditCategories),
  actor: actorSchema.nullable().describe("Null if the caller was not authenticated."),
  address: z.string().max(100).describe("Client IP address, as seen by the server or a trusted proxy."),
  route: z.string().max(200).describe("API route, such as `POST /v1/nodes/:id/drain`."),
  summary: z.string().max(maxAuditSummaryLength),
  outcome: z.enum(["succeeded", "failed", "denied", "unknown"]),
  endedSession: z.string().max(40).optional().describe("For a sign-out: the ID of the session."),
});
export interface AuditRecord extends Shape<typeof auditRecordSchema> {}

export const auditEntrySchema = auditRecordSchema
  .extend({
    at: z.number().min(0).max(1e12),
    host: z.string().max(128).describe("The server or agent that handled the request."),
    source: z.string().max(16).describe("Identifies the server process that wrote the entry."),
    seq: z.int().min(1).describe("Sequence number within the source and category."),
  })
  .meta({ id: "AuditEntry" });
export interface AuditEntry extends Shape<typeof auditEntrySchema> {}

export const auditListSchema = answer("AuditList", "ringrift.audit/1", {
  entries: z.array(auditEntrySchema).describe("Newest first."),
  total: z.int().describe("Number of matching entries, including those beyond `limit`."),
  warnings: z.array(z.string()).describe("Reasons why entries may be missing."),
  timestamp: z.number(),
});
export interface AuditList extends Shape<typeof auditListSchema> {}
