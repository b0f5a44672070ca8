import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { pastSeconds, QueryError } from "@ringrift/endpoints/internal";
import { RingRiftError } from "@ringrift/protocol";
import { ruleTestSchema } from "@ringrift/protocol/internal";
import type { AlertRules } from "@ringrift/rules/internal";
import { type ReplayParts, replayRule } from "./rule-replay.ts";
import { findRule } from "./tested-rule.ts";

const weekLong = 7 * 86_400;

/** Adds the route that says how often a rule would have raised an alert. */
export function addRuleTest(
  app: EndpointsApp,
  parts: ReplayParts,
  rules: () => AlertRules,
  wallSeconds: () => number,
): void {
  // The thread that reads the past also writes what happens now.
  let isBusy = false;
  const addRoute = routeAdder(app, "alerts and decisions", {
    SERVER_BUSY: { status: 503, title: "Temporarily unavailable", retryAfterSeconds: 5 },
    default: { status: 503, title: "History unavailable" },
  });
  addRoute("GET /v1/alerts/test", {
    does: "Evaluates an alert rule against historical data and returns alert counts per node.",
    role: "viewer",
    parameters: {
      rule: "A rule name from the server's rules file, a fault kind, or a condition such as `gpu_temperature_celsius > 85 for 10m`.",
      since: pastSeconds.describe("Start time, in Unix seconds. Defaults to 7 days ago."),
    },
    answers: {
      200: ruleTestSchema,
      400: "Invalid rule or start time.",
      503: "Another rule test is in progress, or the history is unavailable.",
    },
    handle: async ({ rule = "", since }) => {
      const to = wallSeconds();
      const from = since ?? to - weekLong;
      if (from >= to)
        throw new QueryError("since", "Invalid parameter since: expected a past time in Unix seconds.");
      const tested = findRule(rule.trim(), rules());
      if (typeof tested === "string") throw new QueryError("rule", tested);
      if (isBusy)
        throw new RingRiftError("Another rule test is in progress.", {
          code: "SERVER_BUSY",
          nextStep: "Retry in a few seconds.",
        });
      isBusy = true;
      try {
        return await replayRule(parts, tested, { from, to });
      } finally {
        isBusy = false;
      }
    },
  });
}
