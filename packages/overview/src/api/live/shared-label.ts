// core: pure
import type { LiveNeed, NodeHealth } from "@ringrift/protocol";

type Labelled = Pick<NodeHealth, "id" | "labels">;

/** Says in each row of several nodes what these have in common. */
export function withSharedLabels(needs: readonly LiveNeed[], fleet: readonly Labelled[]): LiveNeed[] {
  return needs.map((need) => {
    const shared = sharedLabel(need.nodes ?? [], fleet);
    return shared === null ? need : { ...need, shared };
  });
}

/** The label that all of these nodes have and some others have not, as `rack=r7`; null for none. */
function sharedLabel(ids: readonly string[], fleet: readonly Labelled[]): string | null {
  if (ids.length < 2) return null;
  const wanted = new Set(ids);
  const own = fleet.filter(({ id }) => wanted.has(id));
  const found = Object.entries(own[0]?.labels ?? {}).find(
    ([name, value]) =>
      own.every(({ labels }) => labels[name] === value) &&
      fleet.some(({ labels }) => (labels[name] ?? value) !== value),
  );
  return found === undefined ? null : found.join("=");
}
