import { type EndpointsApp, routeAdder, wholeNumber } from "@ringrift/endpoints";
import { pastSeconds } from "@ringrift/endpoints/internal";
import type { Mesh } from "@ringrift/mesh";
import {
  type AuditCategory,
  type AuditEntry,
  auditCategories,
  auditListSchema,
} from "@ringrift/protocol/internal";
import { z } from "zod";
import type { AuditLog } from "./audit-log.ts";

interface AuditRouteParts {
  readonly audit: AuditLog;
  readonly mesh: Pick<Mesh, "status">;
  readonly wallSeconds: () => number;
}

export function addAuditRoute(app: EndpointsApp, parts: AuditRouteParts): void {
  const addRoute = routeAdder(app, "access");
  addRoute("GET /v1/audit", {
    does: "Lists changes, sign-ins and refused requests from all servers. Always requires authentication.",
    role: "viewer",
    needsSignIn: true,
    parameters: {
      since: pastSeconds.describe("Only entries at or after this time."),
      until: pastSeconds.describe("Only entries at or before this time."),
      category: z.enum(auditCategories).optional().describe("Only entries of this category."),
      user: "Only entries by this user or token name.",
      search: "Only entries whose summary, user, address or host contains this text, ignoring case.",
      limit: wholeNumber(1, 10_000).default(100).describe("Maximum number of entries."),
    },
    answers: { 200: auditListSchema },
    handle: ({ since = 0, until = Number.POSITIVE_INFINITY, category, user, search = "", limit }) => {
      const categories = category === undefined ? auditCategories : [category];
      const matches = categories
        .flatMap((each) => parts.audit.table(each).all())
        .filter((entry) => entry.at >= since && entry.at <= until && mentions(entry, user, search))
        .sort((a, b) => b.at - a.at || a.source.localeCompare(b.source) || b.seq - a.seq);
      return {
        schema: "ringrift.audit/1" as const,
        entries: matches.slice(0, limit),
        total: matches.length,
        warnings: gaps(parts, categories, since),
        timestamp: parts.wallSeconds(),
      };
    },
  });
}

function mentions(
  { summary, actor, address, host }: AuditEntry,
  user: string | undefined,
  search: string,
): boolean {
  if (user !== undefined && actor?.name.toLowerCase() !== user.toLowerCase()) return false;
  return (
    search === "" ||
    [summary, actor?.name, address, host].join("\n").toLowerCase().includes(search.toLowerCase())
  );
}

function gaps(
  { audit, mesh }: AuditRouteParts,
  categories: readonly AuditCategory[],
  since: number,
): string[] {
  const absent = (mesh.status().servers ?? [])
    .filter(({ isSelf, isListed, name }) => isListed && !isSelf && !audit.peers.includes(name ?? ""))
    .map(({ name, voter }) => `Entries from ${name ?? voter} may be missing: it is unreachable.`);
  const trimmed = categories.flatMap((category) => {
    const from = audit.table(category).completeSince ?? 0;
    return from > since
      ? `The ${category} category has reached its retention limit and starts at ${new Date(from * 1000).toISOString()}.`
      : [];
  });
  const incomplete = categories.flatMap((category) => audit.incomplete(category, since) ?? []);
  return [...absent, ...incomplete, ...trimmed, audit.problem() ?? []].flat();
}
