import {
  type Actor,
  type AuditRecord,
  maskSecrets,
  maxAuditSummaryLength,
  singleLine,
} from "@ringrift/protocol/internal";
import type { RequestContext } from "../endpoints-app.ts";
import type { AccessPolicy } from "./policy.ts";
import { clientAddress } from "./trusted-proxy.ts";

export type Auditor = (record: Omit<AuditRecord, "address" | "route">) => void;

/** Call it before awaiting anything: a closed socket no longer reports its address. */
export function auditorFor(policy: AccessPolicy, context: RequestContext, route: string): Auditor {
  if (policy.audit === undefined) return () => undefined;
  const address = clientAddress(policy.proxy?.() ?? null, context);
  return (record) => policy.audit?.({ ...record, address, route, summary: sanitize(record.summary) });
}

/** The record of an authorized request. Joining is the only change without an actor. */
export function changeRecord(
  change: string,
  body: unknown,
  status: number,
  actor: Actor | null,
): Parameters<Auditor>[0] {
  const { reason = "" } = (body ?? {}) as { readonly reason?: string };
  const summary = reason === "" ? change : `${change}: ${maskSecrets(reason)}`;
  if (status < 400)
    return { actor, summary, category: actor === null ? "node" : "change", outcome: "succeeded" };
  if (actor !== null && [500, 502, 504].includes(status))
    return { actor, summary, category: "change", outcome: "unknown" };
  // A rejected name may be a secret that was pasted in the wrong place.
  const masked = `${maskSecrets(change)} (HTTP ${status})`;
  return { actor, summary: masked, category: "refusal", outcome: status === 403 ? "denied" : "failed" };
}

function sanitize(summary: string): string {
  const text = singleLine(summary);
  const isCut = text.length > maxAuditSummaryLength;
  return (isCut ? `${text.slice(0, maxAuditSummaryLength - 1)}…` : text).toWellFormed();
}
