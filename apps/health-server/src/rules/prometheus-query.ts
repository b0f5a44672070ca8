// core: pure
import type { ReadingCondition } from "@ringrift/rules/internal";
import { spanOf } from "@ringrift/rules/internal";

/** For how many minutes of the time each value would have raised an alert, as a PromQL query. */
export function prometheusQuery(
  { reading, labels, comparison, limit }: ReadingCondition,
  delaySeconds: number,
  timeSeconds: number,
): string {
  const matchers = Object.entries(labels).map(([name, pattern]) => matcher(name, pattern));
  const metric = `ringrift_${reading}${matchers.length === 0 ? "" : `{${matchers.join(",")}}`}`;
  const holds = `(${metric} ${comparison} bool ${limit})`;
  // Prometheus asks for a value a minute, so it cannot see a shorter delay.
  const lasts = delaySeconds <= 60 ? holds : `min_over_time(${holds}[${spanOf(delaySeconds)}:1m])`;
  return `sum_over_time(${lasts}[${spanOf(Math.ceil(timeSeconds / 60) * 60)}:1m]) > 0`;
}

function matcher(name: string, pattern: string): string {
  if (!pattern.includes("*")) return `${name}=${JSON.stringify(pattern)}`;
  const expression = pattern
    .split("*")
    .map((part) => part.replace(/[.+?^${}()|[\]\\]/g, "\\$&"))
    .join(".*");
  return `${name}=~${JSON.stringify(expression)}`;
}
