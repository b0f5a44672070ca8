// core: pure

import { labelsOf } from "@ringrift/rules/internal";
import type { AlertNode } from "./visibility.ts";

/** A label with the values that some nodes have in common. */
export interface CommonLabel {
  readonly name: string;
  readonly values: readonly string[];
  /** How many of these nodes have one of the values. */
  readonly count: number;
}

/**
 * A label that fewer of the nodes share says little. Nodes without the label, such as servers, are
 * no counterexample.
 */
const leastShare = 0.8;
const leastShareOfAll = 0.5;
/** A label that is as common among the other nodes says nothing. */
const leastDifference = 0.6;

/** The label that these nodes have and the others do not, such as the rack; null without one. */
export function commonLabel(nodes: readonly AlertNode[], others: readonly AlertNode[]): CommonLabel | null {
  const counts = countValues(nodes);
  const otherCounts = countValues(others);
  let best: CommonLabel | null = null;
  let bestDifference = leastDifference;
  for (const [name, values] of counts) {
    // A value of a single node is nothing in common.
    const shared = [...values].filter(([, count]) => count > 1).sort(([a], [b]) => a.localeCompare(b, "en"));
    const count = shared.reduce((sum, [, own]) => sum + own, 0);
    const labelled = [...values.values()].reduce((sum, own) => sum + own, 0);
    const ofOthers = shared.reduce((sum, [value]) => sum + (otherCounts.get(name)?.get(value) ?? 0), 0);
    const difference = count / labelled - ofOthers / Math.max(1, others.length);
    if (count < leastShare * labelled || count < leastShareOfAll * nodes.length) continue;
    if (difference < bestDifference) continue;
    if (best !== null && difference === bestDifference && shared.length >= best.values.length) continue;
    best = { name, values: shared.map(([value]) => value), count };
    bestDifference = difference;
  }
  return best;
}

function countValues(nodes: readonly AlertNode[]): Map<string, Map<string, number>> {
  const counts = new Map<string, Map<string, number>>();
  const add = (name: string, value: string): void => {
    const values = counts.get(name) ?? new Map<string, number>();
    values.set(value, (values.get(value) ?? 0) + 1);
    counts.set(name, values);
  };
  for (const node of nodes) {
    const labels = labelsOf(node);
    for (const name in labels) add(name, labels[name] ?? "");
  }
  return counts;
}
