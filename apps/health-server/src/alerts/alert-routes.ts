import { operatorSchema, type Proposal, reasonSchema } from "@ringrift/decisions/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { operatorName, pastSeconds } from "@ringrift/endpoints/internal";
import { type Acknowledgement, type AlertRow, RingRiftError } from "@ringrift/protocol";
import { type AlertList, alertListSchema } from "@ringrift/protocol/internal";
import { z } from "zod";
import { decisionRefusals, refusedOrUndecided, undecided } from "../decisions/proposals.ts";
import { type AlertSelection, selectAlerts, selectedIds } from "./incident-members.ts";
import type { ResolvedAlerts } from "./resolved-alerts.ts";

const by = operatorSchema.default("").describe("Your name.");
const acknowledgeBody = z
  .strictObject({ by, reason: reasonSchema.default("") })
  .meta({ id: "AcknowledgeBody" });
const unacknowledgeBody = z.strictObject({ by }).meta({ id: "TakeBackBody" });

export interface AlertParts {
  /** Most severe first, with acknowledgements and silences. Null until this server has loaded them. */
  alerts(): readonly AlertRow[] | null;
  /** The alerts resolved since a Unix timestamp. */
  resolvedAlerts(since: number, node?: string): Promise<ResolvedAlerts>;
  /** Replicates a change, which `alerts` then reflects. @throws RingRiftError */
  propose(proposal: Proposal): Promise<unknown>;
  readonly wallSeconds: () => number;
}

export function addAlertRoutes(app: EndpointsApp, parts: AlertParts): void {
  const { alerts, resolvedAlerts, wallSeconds } = parts;
  const addRoute = routeAdder(app, "alerts and decisions", {
    ...decisionRefusals,
    ALERT_NOT_OPEN: { status: 404, title: "Alert not found" },
  });
  const listOf = (rows: readonly AlertRow[]): AlertList => ({
    schema: "ringrift.alerts/1",
    alerts: rows,
    timestamp: wallSeconds(),
  });
  addRoute("GET /v1/alerts", {
    does: "Lists open alerts, most severe first.",
    role: "viewer",
    parameters: {
      since: pastSeconds.describe("Include alerts resolved after this Unix timestamp."),
      node: "Filter by node.",
    },
    answers: { 200: alertListSchema, 503: alertsUnknownYet },
    handle: async ({ since, node }) => {
      const open = alerts() ?? refuseUnknownAlerts();
      const past = since === undefined ? null : await resolvedAlerts(since, node);
      const rows = past === null ? open.filter(isOpen) : withResolved(open, past.rows);
      const list = listOf(rows.filter((row) => node === undefined || row.node === node));
      if (past?.incomplete !== undefined) return { ...list, truncated: true, incomplete: past.incomplete };
      return past?.truncated ? { ...list, truncated: true } : list;
    },
  });

  /** Applies a change to all of these comma-separated alert IDs, or to none. */
  const decide = async (
    ids: string,
    isDone: (member: AlertRow) => boolean,
    apply: (selection: AlertSelection) => Promise<unknown>,
  ): Promise<AlertList> => {
    const named = [...new Set(ids.split(","))];
    const open = alerts() ?? refuseUnknownAlerts();
    const openIds = new Set(open.filter(isOpen).map(({ id }) => id));
    const missing = named.filter((id) => !openIds.has(id));
    if (missing.length > 0)
      throw new RingRiftError(`No open alert has the ID ${missing.join(", ")}. It may have been resolved.`, {
        code: "ALERT_NOT_OPEN",
        nextStep: "List open alerts with: ringrift alerts",
      });
    const selection = selectAlerts(named, open.filter(isOpen), isDone);
    await apply(selection);
    const changed = new Set(selectedIds(selection));
    return listOf(alerts()?.filter(({ id }) => changed.has(id)) ?? []);
  };
  const acknowledge = async (selection: AlertSelection, fields: Acknowledgement): Promise<unknown> => {
    const plain = { type: "acknowledge", ...fields, alerts: selectedIds(selection) } as const;
    if (Object.keys(selection.members).length === 0) return await parts.propose(plain);
    return await parts.propose({ ...plain, ...selection });
  };
  const onAlerts = {
    parameters: { ids: "Comma-separated IDs of open alerts." },
    limits: { ids: { characters: 11_000, items: 1000 } },
  };
  const noAlert = "One of the alerts is not open. No changes were made.";
  addRoute("POST /v1/alerts/:ids/ack", {
    ...onAlerts,
    does: "Acknowledges alerts and stops their reminders.",
    role: "operator",
    audit: ({ ids }, result) => `Acknowledge ${alertsText(ids, result)}`,
    body: acknowledgeBody,
    answers: { 200: alertListSchema, 404: noAlert, ...refusedOrUndecided },
    handle: ({ ids, body }, context) =>
      decide(ids, isAcknowledged, (selection) =>
        acknowledge(selection, { ...body, by: operatorName(context, body.by), at: wallSeconds() }),
      ),
  });
  addRoute("POST /v1/alerts/:ids/unack", {
    ...onAlerts,
    does: "Removes acknowledgements.",
    role: "operator",
    audit: ({ ids }, result) => `Unacknowledge ${alertsText(ids, result)}`,
    body: unacknowledgeBody,
    answers: { 200: alertListSchema, 404: noAlert, ...undecided },
    handle: ({ ids }) =>
      decide(
        ids,
        (member) => !isAcknowledged(member),
        (selection) => parts.propose({ type: "unacknowledge", alerts: selectedIds(selection) }),
      ),
  });
}

export const alertsUnknownYet = "This server is starting and has not loaded the alerts yet.";

/** For a server that has just started: an empty list would imply a healthy cluster. */
export function refuseUnknownAlerts(): never {
  throw new RingRiftError("This server has not synchronized the alerts yet.", {
    code: "ALERTS_UNKNOWN",
    nextStep: "Retry in a few seconds, or query another server.",
  });
}

function alertsText(ids: string, result: AlertList | undefined): string {
  const alerts = result?.alerts.map(({ id, kind, node }) => `${id} (${kind} on ${node ?? "the cluster"})`);
  return `${ids.includes(",") ? "alerts" : "alert"} ${alerts?.join(", ") || ids}`;
}

function isAcknowledged({ acknowledged }: AlertRow): boolean {
  return acknowledged !== null;
}

function isOpen({ state }: AlertRow): boolean {
  return state !== "resolved";
}

/** Open alerts, then resolved ones, newest first. No alert is listed twice. */
function withResolved(known: readonly AlertRow[], past: readonly AlertRow[]): AlertRow[] {
  const open = known.filter(isOpen);
  const resolved = [...known.filter((row) => !isOpen(row)), ...past].sort(
    (a, b) => (b.resolvedAt ?? 0) - (a.resolvedAt ?? 0),
  );
  const ids = new Set<string>();
  return [...open, ...resolved].filter(({ id }) => !ids.has(id) && ids.add(id));
}
