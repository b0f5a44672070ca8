// core: pure

import type { NodeHealth } from "@ringrift/protocol";
import type { LiveNeed } from "@ringrift/protocol/internal";

type Labelled = Pick<NodeHealth, "id" | "labels">;

/** Adds to each multi-node card the label that its nodes share. */
export function withSharedLabels(cards: readonly LiveNeed[], fleet: readonly Labelled[]): LiveNeed[] {
  return cards.map((card) => {
    const shared = sharedLabel(card.nodes ?? [], fleet);
    return shared === null ? card : { ...card, shared };
  });
}

/** A label, such as `rack=r7`, that all these nodes share and that differs on another node; otherwise null. */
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
