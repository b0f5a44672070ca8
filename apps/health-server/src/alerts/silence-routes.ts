import { randomBytes } from "node:crypto";
import { silenceOf, silenceProblem } from "@ringrift/alerts/internal";
import type { OperatorDecisions } from "@ringrift/decisions/internal";
import { operatorSchema, reasonSchema } from "@ringrift/decisions/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { maxBodyBytes, operatorName } from "@ringrift/endpoints/internal";
import { recordedSilenceText, silencedNodes } from "@ringrift/presentation/internal";
import { type AlertRow, RingRiftError, type Silence } from "@ringrift/protocol";
import { type SilenceList, silenceListSchema } from "@ringrift/protocol/internal";
import { type LabeledNode, labelsOf } from "@ringrift/rules/internal";
import { z } from "zod";
import { decisionRefusals, refusedOrUndecided, undecided } from "../decisions/proposals.ts";
import { type AlertParts, alertsUnknownYet, refuseUnknownAlerts } from "./alert-routes.ts";
import { releaseProposals } from "./drain-silences.ts";
import { asDrainSilence, splitSilence } from "./silence-split.ts";

const patternOf = (maxLength: number) =>
  z
    .string()
    .regex(new RegExp(`^\\P{Cc}{1,${maxLength}}$`, "u"), `expected a string of 1 to ${maxLength} characters`)
    .optional();
const pattern = patternOf(130);
const silenceBody = z
  .strictObject({
    id: z
      .string()
      .regex(/^[a-z0-9]{4,10}$/, "expected 4 to 10 lowercase letters and digits")
      .optional()
      .describe("Client-supplied ID that makes the request idempotent."),
    node: patternOf(maxBodyBytes).describe(
      "Node list, such as `gpu-1,gpu-[03-08]`. `*` is a wildcard in node, kind and label. An alert must satisfy all specified matchers. A list that expands to more than 700 characters creates several silences.",
    ),
    kind: pattern.describe("Fault kind, as listed at `/runbooks`."),
    label: pattern.describe("Node label, such as `rack=r12`."),
    by: operatorSchema.default("").describe("Operator name."),
    reason: reasonSchema.default(""),
    from: z
      .number()
      .optional()
      .describe("Start time for planned maintenance, in Unix seconds. Defaults to now."),
    durationSeconds: z.number().min(1).describe("Duration in seconds, up to 30 days."),
    endsWithDrain: z
      .boolean()
      .default(false)
      .describe(
        "For planned work on drained nodes: undraining a node removes it from the silence, and it is not undrained automatically.",
      ),
  })
  .refine(
    ({ endsWithDrain, node = "*", kind, label, from }) =>
      !endsWithDrain || (!node.includes("*") && (kind ?? label ?? from) === undefined),
    {
      path: ["endsWithDrain"],
      message: "expected `node` without wildcards, and no `kind`, `label` or `from`",
    },
  )
  .meta({ id: "SilenceBody" });

interface SilenceParts extends Pick<AlertParts, "alerts" | "propose" | "wallSeconds"> {
  /** The replicated operator decisions. */
  decisions(): Pick<OperatorDecisions, "silences">;
  nodes(): readonly LabeledNode[];
}

export function addSilenceRoutes(app: EndpointsApp, parts: SilenceParts): void {
  const addRoute = routeAdder(app, "alerts and decisions", {
    ...decisionRefusals,
    SILENCE_FITS_NONE: { status: 400, title: "Silence matches nothing" },
    NODE_LIST_INVALID: { status: 400, title: "Invalid node list" },
    SILENCE_UNKNOWN: { status: 404, title: "Silence not found" },
  });
  const current = (): readonly Silence[] =>
    parts.decisions().silences.filter(({ until }) => until > parts.wallSeconds());
  const listOf = (found: readonly Silence[]): SilenceList => {
    const timestamp = parts.wallSeconds();
    const counted = countSilenced(found, parts.alerts() ?? refuseUnknownAlerts(), parts.nodes(), timestamp);
    return { schema: "ringrift.silences/1", silences: counted, timestamp };
  };

  addRoute("GET /v1/silences", {
    does: "Lists active and scheduled silences.",
    role: "viewer",
    answers: { 200: silenceListSchema, 503: alertsUnknownYet },
    handle: () => listOf(current()),
  });
  addRoute("POST /v1/silences", {
    does: "Creates a silence that mutes current and future matching alerts.",
    role: "operator",
    audit: (_, result) => `Create silence ${silencesText(result)}`.trim(),
    body: silenceBody,
    answers: { 200: silenceListSchema, ...refusedOrUndecided },
    handle: async ({ body }, context) => {
      const {
        durationSeconds,
        endsWithDrain,
        from = 0,
        id = randomBytes(4).toString("hex"),
        ...fields
      } = body;
      const at = Math.max(from, parts.wallSeconds());
      const alerts = parts.alerts() ?? refuseUnknownAlerts();
      const known = [...parts.nodes().map((node) => node.id), ...alerts.flatMap(({ node }) => node ?? [])];
      const requested: Silence = {
        ...fields,
        by: operatorName(context, fields.by),
        id,
        at,
        until: at + durationSeconds,
      };
      const warnings = /[\s,]/.test(fields.kind ?? "")
        ? [`"${fields.kind}" matches no alert: expected one fault kind.`]
        : [];
      const silences = splitSilence(requested, known, (text) => warnings.push(text)).map((part) =>
        endsWithDrain ? asDrainSilence(part) : part,
      );
      const silence = { ...requested, node: fields.node && silences.map(({ node }) => node).join(",") };
      // A mistyped silence would mute nothing. One that matches an alert is valid,
      // even if only newer versions know its fault kind.
      const mistake = silenceProblem(silence, parts.nodes());
      if (mistake !== null && countSilenced([silence], alerts, parts.nodes(), at)[0]?.alerts === 0)
        throw new RingRiftError(`${mistake} Nothing was silenced.`, { code: "SILENCE_FITS_NONE" });
      await proposeAll(silences, parts);
      const isNew = (one: Silence): boolean => silences.some((part) => part.id === one.id);
      const superseded = current().filter(
        (one) => endsWithDrain && !isNew(one) && one.until <= Math.round(silence.until),
      );
      for (const proposal of releaseProposals(superseded, silencedNodes(silence.node ?? "")))
        await parts
          .propose(proposal)
          .catch(() => warnings.push("An earlier silence of these nodes remains."));
      const created = listOf(current().filter(isNew));
      return warnings.length === 0 ? created : { ...created, warnings };
    },
  });
  addRoute("DELETE /v1/silences/:id", {
    does: "Expires a silence.",
    role: "operator",
    audit: ({ id }, result) => `Expire silence ${silencesText(result) || id}`,
    parameters: { id: "Silence ID." },
    answers: { 200: silenceListSchema, 404: "Silence not found.", ...undecided },
    handle: async ({ id }) => {
      const expired = current().filter((silence) => silence.id === id);
      if (expired.length === 0)
        throw new RingRiftError(`Silence ${id} not found. It may have expired.`, {
          code: "SILENCE_UNKNOWN",
          nextStep: "List them with: ringrift silences",
        });
      if (parts.alerts() === null) refuseUnknownAlerts();
      await parts.propose({ type: "end_silence", id });
      return listOf(expired);
    },
  });
}

function silencesText(list: SilenceList | undefined): string {
  const end = ({ until }: Silence): string => `${new Date(until * 1000).toJSON()?.slice(0, 16)}Z`;
  return (
    list?.silences
      .map((each) => `${each.id} (${recordedSilenceText(each, list.timestamp)}, until ${end(each)})`)
      .join(", ") ?? ""
  );
}

/** If one silence is rejected, the earlier ones are withdrawn, so that a failed request does not mute part of its nodes. */
async function proposeAll(silences: readonly Silence[], parts: SilenceParts): Promise<void> {
  const created: string[] = [];
  try {
    for (const silence of silences) {
      await parts.propose({ type: "silence", ...silence });
      created.push(silence.id);
    }
  } catch (error) {
    for (const id of created)
      await parts.propose({ type: "end_silence", id }).catch((cause: unknown) => {
        throw new RingRiftError("Only some of the nodes were silenced, and that could not be undone.", {
          code: "NOT_AGREED",
          nextStep: "Check the servers with `ringrift status`, and the silences with `ringrift silences`.",
          cause,
        });
      });
    throw error;
  }
}

/** Counts the open alerts that each silence matches, because an alert names only one of its silences. */
function countSilenced(
  found: readonly Silence[],
  alerts: readonly AlertRow[],
  nodes: readonly LabeledNode[],
  now: number,
): SilenceList["silences"] {
  const labels = new Map<string | null, ReturnType<typeof labelsOf>>(
    nodes.map((node) => [node.id, labelsOf(node)]),
  );
  const open = alerts.filter(({ state }) => state !== "resolved");
  return found.map((silence) => {
    const matching = open.filter(
      (alert) =>
        alert.silenced?.id === silence.id ||
        silenceOf(alert, labels.get(alert.node) ?? {}, [silence], now) !== null,
    );
    return { ...silence, alerts: matching.length };
  });
}
