// core: pure
import type { AlertRules } from "@ringrift/orchestrator";
import { isAbout } from "@ringrift/orchestrator/internal";
import { clip, type RecoveryPolicy } from "@ringrift/protocol/internal";

type Node = Parameters<typeof isAbout>[1];
type Rules = Pick<AlertRules, "faults">;

/** What the rules allow for a fault on a node. An unknown node is outside every scope. */
export function recoveryOf(
  { faults }: Rules,
  kind: string,
  node: () => Node | null,
): "advise" | "act" | "repair" {
  const { mayDrain, mayRepair, scope } = faults.get(kind) ?? {};
  if (!mayDrain) return "advise";
  const known = scope && node();
  if (scope && !(known && isAbout(scope, known))) return scope.elsewhere;
  return mayRepair ? "repair" : "act";
}

/** The enabled actions, with one entry for the fault kinds that share an action and a scope. */
export function listPolicies({ faults }: Rules, fleet: () => readonly Node[]): RecoveryPolicy[] {
  const enabled = [...faults].filter(([, { mayDrain }]) => mayDrain);
  const nodes = enabled.some(([, { scope }]) => scope) ? fleet() : [];
  const groups = Map.groupBy(enabled, ([, { mayRepair, scope }]) => JSON.stringify([mayRepair, scope]));
  return [...groups.values()].flatMap((group): RecoveryPolicy[] => {
    const { mayRepair, scope } = group[0]?.[1] ?? {};
    const policy = { kinds: group.map(([kind]) => kind), recovery: mayRepair ? "repair" : "act" };
    if (scope === undefined) return [{ ...policy, scope: "all nodes" }];
    const text = [scope.nodes, scope.label].flatMap((part) => (part === null ? [] : clip(part, 130)));
    const matched = nodes.filter((node) => isAbout(scope, node)).length;
    const others =
      scope.elsewhere === "act" ? [{ ...policy, recovery: "act", scope: "the other nodes" }] : [];
    return [{ ...policy, scope: text.join(" with "), matched }, ...others];
  });
}
