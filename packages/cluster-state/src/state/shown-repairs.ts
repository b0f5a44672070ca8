// core: pure
import type { OperatorDecisions } from "@ringrift/decisions/internal";
import type { RecoveryMemory } from "@ringrift/protocol";
import { catalogEntry, type Repair } from "@ringrift/protocol/internal";

const detail = "Waiting for the leader, which takes up to 1 minute after its start.";

/** The latest repair of each node, including requests that the leader has not started yet. */
export function shownRepairs(
  { repairs = [] }: RecoveryMemory,
  decisions: OperatorDecisions,
  now: number,
): readonly Repair[] {
  const byNode = new Map(repairs.map((repair) => [repair.node, repair]));
  for (const [node, { id, by, keepsDrain }] of decisions.repairs ?? []) {
    if (byNode.get(node)?.alert === id) continue;
    const steps = [{ step: "drain", state: "waiting", at: Math.round(now), detail }] as const;
    byNode.set(node, { node, alert: id, kind: null, state: "running", manual: { by, keepsDrain }, steps });
  }
  return [...byNode.values()].map((repair) => {
    const kindTitle = catalogEntry(repair.kind ?? "")?.title;
    return kindTitle === undefined ? repair : { ...repair, kindTitle };
  });
}
