import { randomBytes } from "node:crypto";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import {
  type LabelledNode,
  labelsOf,
  type OperatorDecisions,
  operatorSchema,
  reasonSchema,
  silenceMistake,
  silenceOf,
} from "@ringrift/orchestrator";
import {
  type AlertRow,
  maxSilencedLength,
  RingRiftError,
  type Silence,
  type SilenceList,
  silenceListSchema,
  silenceListSchemaName,
} from "@ringrift/protocol";
import { z } from "zod";
import { type AlertParts, alertsUnknownYet, refuseUnknownAlerts } from "./alert-routes.ts";
import { decisionRefusals, refusedOrUndecided, undecided } from "./node-decision.ts";

const patternOf = (most: number) =>
  z
    .string()
    .regex(new RegExp(`^\\P{Cc}{1,${most}}$`, "u"), `not a text of 1 to ${most} characters`)
    .optional();
const pattern = patternOf(130);
const silenceBody = z
  .strictObject({
    id: z
      .string()
      .regex(/^[a-z0-9]{4,10}$/, "not 4 to 10 lower-case letters and digits")
      .optional()
      .describe("An id of your own. A call that is repeated then makes no second silence."),
    node: patternOf(maxSilencedLength).describe(
      "One node or several, such as `gpu-1,gpu-2`. In node, kind and label, `*` stands for any text. All that you give must fit.",
    ),
    kind: pattern.describe("The kind of a fault. `/runbooks` lists them."),
    label: pattern.describe("A label of the nodes, such as `rack=r12`."),
    by: operatorSchema.default("").describe("Your name."),
    reason: reasonSchema.default(""),
    from: z
      .number()
      .optional()
      .describe("When it begins, in seconds since 1970, as for planned work. Without it, now."),
    durationSeconds: z.number().min(1).describe("At most 30 days."),
  })
  .meta({ id: "SilenceBody" });

export interface SilenceParts extends Omit<AlertParts, "pastAlerts"> {
  /** What operators decided, as the servers agree on it. */
  decisions(): Pick<OperatorDecisions, "silences">;
  nodes(): readonly LabelledNode[];
}

/** Adds the routes by which an operator silences alerts for a while. */
export function addSilenceRoutes(app: EndpointsApp, parts: SilenceParts): void {
  const { token } = parts;
  const addRoute = routeAdder(app, "alerts and decisions", {
    ...decisionRefusals,
    SILENCE_FITS_NONE: { status: 400, title: "Silence without effect" },
    SILENCE_UNKNOWN: { status: 404, title: "No such silence" },
  });
  const current = (): readonly Silence[] =>
    parts.decisions().silences.filter(({ until }) => until > parts.wallSeconds());
  const listOf = (found: readonly Silence[]): SilenceList => {
    const timestamp = parts.wallSeconds();
    const counted = countSilenced(found, parts.alerts() ?? refuseUnknownAlerts(), parts.nodes(), timestamp);
    return { schema: silenceListSchemaName, silences: counted, timestamp };
  };

  addRoute("GET /v1/silences", {
    does: "Lists the silences that have not ended.",
    answers: { 200: silenceListSchema, 503: alertsUnknownYet },
    handle: () => listOf(current()),
  });
  addRoute("POST /v1/silences", {
    does: "Silences all alerts that fit, now and later, for some time.",
    token,
    body: silenceBody,
    answers: { 200: silenceListSchema, ...refusedOrUndecided },
    handle: async ({ body }) => {
      const { durationSeconds, from = 0, id = randomBytes(4).toString("hex"), ...what } = body;
      const at = Math.max(from, parts.wallSeconds());
      const silence: Silence = { ...what, id, at, until: at + durationSeconds };
      const alerts = parts.alerts() ?? refuseUnknownAlerts();
      // Somebody would be woken in spite of a mistyped silence. What fits an alert is no mistake,
      // also when only newer versions know it.
      const mistake = silenceMistake(silence, parts.nodes());
      if (mistake !== null && countSilenced([silence], alerts, parts.nodes(), at)[0]?.alerts === 0)
        throw new RingRiftError(`${mistake} Nothing was silenced.`, { code: "SILENCE_FITS_NONE" });
      await parts.propose({ type: "silence", ...silence });
      return listOf(current().filter((one) => one.id === id));
    },
  });
  addRoute("DELETE /v1/silences/:id", {
    does: "Ends a silence.",
    token,
    parameters: { id: "Id of the silence." },
    answers: { 200: silenceListSchema, 404: "There is no such silence.", ...undecided },
    handle: async ({ id }) => {
      const ended = current().filter((silence) => silence.id === id);
      if (ended.length === 0)
        throw new RingRiftError(`There is no silence ${id}. It may have ended.`, {
          code: "SILENCE_UNKNOWN",
          nextStep: "List them with: ringrift silences",
        });
      if (parts.alerts() === null) refuseUnknownAlerts();
      await parts.propose({ type: "end_silence", id });
      return listOf(ended);
    },
  });
}

/** How many open alerts each silence fits: an alert names only one of its silences. */
function countSilenced(
  found: readonly Silence[],
  alerts: readonly AlertRow[],
  nodes: readonly LabelledNode[],
  now: number,
): SilenceList["silences"] {
  const labels = new Map<string | null, ReturnType<typeof labelsOf>>(
    nodes.map((node) => [node.id, labelsOf(node)]),
  );
  const open = alerts.filter(({ state }) => state !== "resolved");
  return found.map((silence) => {
    const fits = open.filter(
      (alert) =>
        alert.silenced?.id === silence.id ||
        silenceOf(alert, labels.get(alert.node) ?? {}, [silence], now) !== null,
    );
    return { ...silence, alerts: fits.length };
  });
}
