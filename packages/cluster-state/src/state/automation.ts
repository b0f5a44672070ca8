import type { Alert, NodeHealth } from "@ringrift/protocol";
import { type Automation, clip, type RecoveryPolicy } from "@ringrift/protocol/internal";
import type { AlertRules } from "@ringrift/rules/internal";
import { matchesScope } from "@ringrift/rules/internal";
import type { ClusterStore } from "./cluster-store.ts";

/** Which automatic actions are enabled, and what prevents them. */
export function composeAutomation(
  store: ClusterStore,
  pause: Automation["pause"],
  alerts: readonly Alert[],
): Automation {
  const { recovery, owners } = store.leaderState;
  const rules = store.orchestrator.rules.current;
  // This server's rules are shown until the leader reports its own.
  const { policies = listPolicies(rules, () => store.fleet()), requeue = { mode: rules.requeue ?? "off" } } =
    recovery;
  const warnings = [
    pause === null && recovery.suspension,
    policies.length > 0 &&
      !recovery.isKnown &&
      "The leader has no data from a scheduler, so it cannot drain nodes.",
    requeue.mode === "act" &&
      owners?.since == null &&
      "No owner receiver is configured, so job owners are not notified of automatic job restarts.",
    ...(requeue.warnings ?? []).map((text) => `${text} See \`ringrift doctor\`.`),
    recovery.policies === undefined &&
      "The leader has not reported its policies. These are from this server's rules file.",
  ];
  const outage = alerts.find(({ kind, state }) => kind === "scheduler_unresponsive" && state !== "resolved");
  return {
    pause,
    policies,
    limits: recovery.limits,
    requeue,
    ...(outage && { obstacle: outage.summary }),
    warnings: warnings.filter((text) => typeof text === "string"),
  };
}

/** The enabled actions, with one entry for the fault kinds that share an action and a scope. */
export function listPolicies(
  { faults }: Pick<AlertRules, "faults">,
  fleet: () => readonly NodeHealth[],
): RecoveryPolicy[] {
  const enabled = [...faults].filter(([, { mayDrain }]) => mayDrain);
  const nodes = enabled.some(([, { scope }]) => scope) ? fleet() : [];
  const groups = Map.groupBy(enabled, ([, { mayRepair, scope }]) => JSON.stringify([mayRepair, scope]));
  return [...groups.values()].flatMap((group): RecoveryPolicy[] => {
    const { mayRepair, scope } = group[0]?.[1] ?? {};
    const policy = { kinds: group.map(([kind]) => kind), recovery: mayRepair ? "repair" : "act" };
    if (scope === undefined) return [{ ...policy, scope: "all nodes" }];
    const text = [scope.nodes, scope.label].flatMap((part) => (part === null ? [] : clip(part, 130)));
    const matched = nodes.filter((node) => matchesScope(scope, node)).length;
    const others =
      scope.elsewhere === "act" ? [{ ...policy, recovery: "act", scope: "the other nodes" }] : [];
    return [{ ...policy, scope: text.join(" with "), matched }, ...others];
  });
}
