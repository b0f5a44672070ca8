// core: pure

import { labelsOf } from "@ringrift/rules/internal";
import type { AlertNode } from "./visibility.ts";

/** A label and the values that a set of nodes shares. */
export interface CommonLabel {
  readonly name: string;
  readonly values: readonly string[];
  /** The number of these nodes that have one of the values. */
  readonly count: number;
}

/**
 * A label that fewer nodes share is not significant. Nodes without the label, such as servers, do not count against
 * it.
 */
const minShare = 0.8;
const minShareOfAll = 0.5;
/** A label that is as common among the other nodes is not significant. */
const minDifference = 0.6;

/** The label that distinguishes `nodes` from `others`, such as the rack, or null. */
export function commonLabel(nodes: readonly AlertNode[], others: readonly AlertNode[]): CommonLabel | null {
  const counts = countValues(nodes);
  const otherCounts = countValues(others);
  let best: CommonLabel | null = null;
  let bestDifference = minDifference;
  for (const [name, values] of counts) {
    const shared = [...values].filter(([, count]) => count > 1).sort(([a], [b]) => a.localeCompare(b, "en"));
    const count = shared.reduce((sum, [, own]) => sum + own, 0);
    const labeled = [...values.values()].reduce((sum, own) => sum + own, 0);
    const ofOthers = shared.reduce((sum, [value]) => sum + (otherCounts.get(name)?.get(value) ?? 0), 0);
    const difference = count / labeled - ofOthers / Math.max(1, others.length);
    if (count < minShare * labeled || count < minShareOfAll * nodes.length) continue;
    if (difference < bestDifference) continue;
    if (best !== null && difference === bestDifference && shared.length >= best.values.length) continue;
    best = { name, values: shared.map(([value]) => value), count };
    bestDifference = difference;
  }
  return best;
}

function countValues(nodes: readonly AlertNode[]): Map<string, Map<string, number>> {
  const counts = new Map<string, Map<string, number>>();
  for (const node of nodes)
    for (const [name, value] of Object.entries(labelsOf(node))) {
      const values = counts.get(name) ?? new Map<string, number>();
      counts.set(name, values.set(value, (values.get(value) ?? 0) + 1));
    }
  return counts;
}
