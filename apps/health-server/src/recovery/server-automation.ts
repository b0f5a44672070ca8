import { listPolicies, shownRepairs } from "@ringrift/cluster-state/internal";
import { operatorSchema, pauseEnd, readDecisions, reasonSchema } from "@ringrift/decisions/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { operatorName } from "@ringrift/endpoints/internal";
import type { MetricFamily } from "@ringrift/metrics";
import { gauge } from "@ringrift/metrics/internal";
import { RingRiftError } from "@ringrift/protocol";
import {
  type AutomationAnswer,
  type AutomationPause,
  automationAnswerSchema,
  durationText,
  type RecoveryPolicy,
} from "@ringrift/protocol/internal";
import type { RecoveryLimits } from "@ringrift/recovery";
import { suspension } from "@ringrift/recovery/internal";
import type { AlertRules } from "@ringrift/rules/internal";
import { z } from "zod";
import {
  decisionRefusals,
  emptyBody,
  type ProposalParts,
  propose,
  refusedOrUndecided,
} from "../decisions/proposals.ts";
import type { Leadership } from "../leader/leadership.ts";
import { reportedLimits } from "./live-limits.ts";

interface AutomationParts
  extends ProposalParts<
    "automation" | "operatorDecisions" | "fleet" | "recovery" | "setRecovery" | "wallSeconds"
  > {
  readonly rules: () => AlertRules;
  readonly leader: Pick<Leadership, "term">;
  readonly limits: RecoveryLimits;
}

const maxPauseSeconds = 30 * 86_400;

const pauseBody = z
  .strictObject({
    reason: reasonSchema.default(""),
    by: operatorSchema.default(""),
    durationSeconds: z
      .number()
      .min(1)
      .max(maxPauseSeconds, "longer than 30 days")
      .optional()
      .describe("Duration in seconds, up to 30 days. Without it, the pause does not expire."),
  })
  .meta({ id: "PauseBody" });

/** Counting the nodes in a scope reads the whole fleet. */
const recountSeconds = 10;

/** Shows which automatic actions are enabled, and lets operators pause them. */
export class ServerAutomation {
  readonly #parts: AutomationParts;
  #listed:
    | { readonly rules: AlertRules; readonly at: number; readonly policies: RecoveryPolicy[] }
    | undefined;

  constructor(parts: AutomationParts) {
    this.#parts = parts;
  }

  /** Only the leader's rules file has an effect, so the leader sends its policies and limits to the other servers. */
  sharePolicies(): void {
    const { cluster, leader, limits } = this.#parts;
    const policies = this.#ownPolicies();
    const reason =
      (policies.length > 0 && suspension(leader.term?.ageSeconds() ?? 0, cluster.fleet(), limits)) ||
      undefined;
    const before = cluster.recovery();
    const shared = { policies, limits: reportedLimits(limits), suspension: reason };
    if (
      JSON.stringify(Object.values(shared)) !==
      JSON.stringify([before.policies, before.limits, before.suspension])
    )
      cluster.setRecovery({ ...before, ...shared }, []);
  }

  families(): MetricFamily[] {
    const { pause } = this.#parts.cluster.operatorDecisions();
    return [
      gauge("ringrift_automation_paused", "1 while an operator has paused automation.", pause ? 1 : 0),
      gauge(
        "ringrift_automation_pause_end_timestamp_seconds",
        "When the automation pause expires. Absent unless it has a duration.",
        pause?.until ?? null,
      ),
    ];
  }

  addRoutes(app: EndpointsApp): void {
    const { cluster } = this.#parts;
    const addRoute = routeAdder(app, "alerts and decisions", {
      ...decisionRefusals,
      LEADER_OUTDATED: { status: 409, title: "Rejected" },
    });
    const response = (): AutomationAnswer => ({
      schema: "ringrift.automation/1",
      ...cluster.automation(),
      repairs: shownRepairs(cluster.recovery(), cluster.operatorDecisions(), cluster.wallSeconds()).filter(
        ({ state }) => state === "running",
      ),
    });
    const change = {
      role: "operator",
      answers: { 200: automationAnswerSchema, ...refusedOrUndecided },
    } as const;
    addRoute("GET /v1/automation", {
      does: "Lists the enabled automations, the pause and the repairs in progress.",
      role: "viewer",
      answers: { 200: automationAnswerSchema },
      handle: response,
    });
    addRoute("POST /v1/automation/pause", {
      ...change,
      does: "Pauses automatic drains, repairs, undrains and job restarts. None starts after the response. An existing pause is replaced only by one that ends later.",
      audit: ({ body: { durationSeconds } }) =>
        `Pause automation${durationSeconds ? ` for ${durationText(durationSeconds)}` : ""}`,
      body: pauseBody,
      handle: async ({ body: { reason, by, durationSeconds } }, context) => {
        const at = Math.round(cluster.wallSeconds());
        const until = durationSeconds && at + Math.ceil(durationSeconds);
        const warnings = await this.#pause({ by: operatorName(context, by), reason, at, until });
        const current = response();
        return { ...current, warnings: [...warnings, ...current.warnings] };
      },
    });
    addRoute("POST /v1/automation/resume", {
      ...change,
      does: "Resumes automation.",
      audit: () => "Resume automation",
      body: emptyBody,
      handle: async () => {
        await propose(this.#parts, { type: "resume" });
        return response();
      },
    });
  }

  /** Returns the warnings for the operator. @throws RingRiftError unless automation is paused at least this long */
  async #pause(wanted: AutomationPause): Promise<string[]> {
    const agreed = await propose(this.#parts, { type: "pause", ...wanted }).catch((error: unknown) => {
      // A leader of version 0.4.0 rejects `until`.
      if (
        wanted.until === undefined ||
        !(error instanceof RingRiftError) ||
        error.code !== "PROPOSAL_INVALID"
      )
        throw error;
      throw new RingRiftError(
        "Failed to pause automation: the leader's version does not support a duration.",
        {
          code: "LEADER_OUTDATED",
          nextStep: "Pause without a duration, or upgrade every server.",
        },
      );
    });
    const { pause = wanted } = readDecisions(agreed.value);
    // It also keeps any existing pause, which the next leader would then let expire.
    if (pauseEnd(pause) < pauseEnd(wanted))
      throw new RingRiftError("Failed to replace the earlier pause: the leader's version cannot extend it.", {
        code: "LEADER_OUTDATED",
        nextStep: "Run `ringrift automation resume`, then pause again.",
      });
    return pauseEnd(pause) > pauseEnd(wanted)
      ? ["The existing pause lasts longer and was left unchanged. To shorten it, resume and pause again."]
      : [];
  }

  #ownPolicies(): RecoveryPolicy[] {
    const { cluster } = this.#parts;
    const [rules, at] = [this.#parts.rules(), cluster.wallSeconds()];
    if (this.#listed?.rules !== rules || Math.abs(at - this.#listed.at) >= recountSeconds)
      this.#listed = { rules, at, policies: listPolicies(rules, cluster.fleet) };
    return this.#listed.policies;
  }
}
