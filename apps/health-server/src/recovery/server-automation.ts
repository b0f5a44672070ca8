import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { operatorName } from "@ringrift/endpoints/internal";
import type { ServerMesh } from "@ringrift/mesh/internal";
import type { MetricFamily } from "@ringrift/metrics";
import type { AlertRules } from "@ringrift/orchestrator";
import { operatorSchema, reasonSchema } from "@ringrift/orchestrator/internal";
import type { ClusterReader, Overview } from "@ringrift/overview/internal";
import { listPolicies, shownRepairs } from "@ringrift/overview/internal";
import {
  type AutomationAnswer,
  automationAnswerSchema,
  type RecoveryPolicy,
} from "@ringrift/protocol/internal";
import type { RecoveryLimits } from "@ringrift/recovery";
import { suspension } from "@ringrift/recovery/internal";
import { z } from "zod";
import { decisionRefusals, emptyBody, propose, refusedOrUndecided } from "../decisions/proposals.ts";
import type { Leadership } from "../leader/leadership.ts";
import { reportedLimits } from "./live-limits.ts";

interface AutomationParts {
  readonly mesh: Pick<ServerMesh, "propose">;
  readonly overview: ClusterReader & Pick<Overview, "onMeshEvent" | "setRecovery">;
  readonly rules: () => AlertRules;
  readonly leader: Pick<Leadership, "term">;
  readonly limits: RecoveryLimits;
}

const pauseBody = z
  .strictObject({ reason: reasonSchema.default(""), by: operatorSchema.default("") })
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
    const { overview, leader, limits } = this.#parts;
    const policies = this.#ownPolicies();
    const reason =
      (policies.length > 0 && suspension(leader.term?.ageSeconds() ?? 0, overview.fleet(), limits)) ||
      undefined;
    const before = overview.recovery();
    const shared = { policies, limits: reportedLimits(limits), suspension: reason };
    if (
      JSON.stringify(Object.values(shared)) !==
      JSON.stringify([before.policies, before.limits, before.suspension])
    )
      overview.setRecovery({ ...before, ...shared }, []);
  }

  families(): MetricFamily[] {
    const value = Number(this.#parts.overview.operatorDecisions().pause !== undefined);
    const help = "1 while an operator has paused automation.";
    return [{ name: "ringrift_automation_paused", type: "gauge", help, samples: [{ labels: {}, value }] }];
  }

  addRoutes(app: EndpointsApp): void {
    const { overview } = this.#parts;
    const addRoute = routeAdder(app, "alerts and decisions", {
      ...decisionRefusals,
    });
    const response = (): AutomationAnswer => ({
      schema: "ringrift.automation/1",
      ...overview.automation(),
      repairs: shownRepairs(overview.recovery(), overview.operatorDecisions(), overview.wallSeconds()).filter(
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
      does: "Pauses automatic drains, repairs, undrains and job restarts. None starts after the response. An existing pause is left unchanged.",
      audit: () => "Pause automation",
      body: pauseBody,
      handle: async ({ body: { reason, by } }, context) => {
        const at = Math.round(overview.wallSeconds());
        await propose(this.#parts, { type: "pause", by: operatorName(context, by), reason, at });
        return response();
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

  #ownPolicies(): RecoveryPolicy[] {
    const { overview } = this.#parts;
    const [rules, at] = [this.#parts.rules(), overview.wallSeconds()];
    if (this.#listed?.rules !== rules || Math.abs(at - this.#listed.at) >= recountSeconds)
      this.#listed = { rules, at, policies: listPolicies(rules, overview.fleet) };
    return this.#listed.policies;
  }
}
