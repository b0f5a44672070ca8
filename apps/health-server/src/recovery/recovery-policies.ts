// core: pure
import type { AlertRules } from "@ringrift/orchestrator";
import { isAbout } from "@ringrift/orchestrator/internal";

type Node = Parameters<typeof isAbout>[1];

/** What the rules allow for a fault on a node. An unknown node is outside every scope. */
export function recoveryOf(
  { faults }: Pick<AlertRules, "faults">,
  kind: string,
  node: () => Node | null,
): "advise" | "act" | "repair" {
  const { mayDrain, mayRepair, scope } = faults.get(kind) ?? {};
  if (!mayDrain) return "advise";
  const known = scope && node();
  if (scope && !(known && isAbout(scope, known))) return scope.elsewhere;
  return mayRepair ? "repair" : "act";
}
