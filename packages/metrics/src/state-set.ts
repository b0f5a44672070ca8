// core: pure
import type { MetricSample } from "./metric-family.ts";

/**
 * One series per state, 1 for the current one and 0 for the others. A state that is not known (null) gives no series,
 * since 0 everywhere would read as an answer.
 */
export function stateSet<State extends string>(
  states: readonly State[],
  current: State | null,
  labels: Readonly<Record<string, string>> = {},
  label = "state",
): MetricSample[] {
  if (current === null) return [];
  // To copy an object is several times quicker than to add a computed name to it, and a large cluster has thousands.
  const first = { ...labels, [label]: "" };
  return states.map((state) => {
    const own = { ...first };
    own[label] = state;
    return { labels: own, value: state === current ? 1 : 0 };
  });
}
