// core: pure
import type { EventName } from "@ringrift/protocol";
import { nearestName, readingCatalog, readSpan, spanText } from "@ringrift/protocol/internal";
import type { Comparison, RuleCondition } from "./alert-rule.ts";
import { inReadingUnit, unitIn, unitNames } from "./reading-unit.ts";

/** Why a condition is invalid, and what is expected. It has no final period. */
export interface ConditionError {
  readonly mistake: string;
}

/** The labels of every reading that agents report. */
export const readingLabels: ReadonlyMap<string, readonly string[]> = new Map(
  Object.values(readingCatalog)
    .flat()
    .map(({ name, labels }) => [name, labels]),
);

/** Events about a single node. Alert events are excluded, because a rule would count its own. */
const nodeEvents: readonly string[] = [
  "GPU_ERROR",
  "DAEMON_FAILED",
  "DAEMON_DEGRADED",
  "DAEMON_STARTED",
  "DAEMON_STOPPED",
  "HEALTH_CHECK_FAILED",
  "HEALTH_CHECK_PASSED",
  "NODE_SUSPECT",
  "NODE_DOWN",
  "NODE_UP",
  "NODE_LEFT",
  "NODE_RECOVERED",
  "COORDINATOR_UNHEALTHY",
  "COORDINATOR_HEALTHY",
  "CIRCUIT_OPENED",
  "CIRCUIT_CLOSED",
  "PIPELINE_STAGE_OVERDUE",
] satisfies readonly EventName[];

const conditionExamples =
  'expected a condition such as "gpu_temperature_celsius > 85 for 10m" or "GPU_ERROR 5 times within 1h"';
/** A longer alert delay could not be sent to other servers. */
const maxForSeconds = 86_400;
const maxWithinSeconds = 7 * 86_400;
const maxCount = 100;

/**
 * Parses a rule condition.
 *
 * @example
 * readCondition('filesystem_available_bytes{mount="/scratch"} < 100 GB for 5m');
 * readCondition("GPU_ERROR 5 times within 1h");
 */
export function readCondition(text: string): RuleCondition | ConditionError {
  const [, name = "", rest = ""] = /^\s*(\w+)\s*(.*?)\s*$/s.exec(text) ?? [];
  // A Prometheus metric name is the reading's name with this prefix.
  const reading = name.toLowerCase().replace(/^ringrift_/, "");
  const known = readingLabels.get(reading);
  if (known !== undefined) return readReading(reading, known, rest);
  const event = name.toUpperCase();
  if (nodeEvents.includes(event) || /^[A-Z][A-Z_]+$/.test(name)) return readEvent(event, rest);
  if (name === "" || rest === "") return { mistake: `invalid syntax; ${conditionExamples}` };
  return {
    mistake: `unknown metric ${name}.${hint(name, [...readingLabels.keys()], "`ringrift manual checks`")}`,
  };
}

function readEvent(event: string, rest: string): RuleCondition | ConditionError {
  if (!nodeEvents.includes(event))
    return { mistake: `unknown node event ${event}.${hint(event, nodeEvents, null)}` };
  const found = /^(?:(\d{1,6}) times? )?within (.+)$/i.exec(rest);
  if (found === null)
    return { mistake: `incomplete condition; expected the form "${event} 5 times within 1h"` };
  const count = Number(found[1] ?? 1);
  if (count < 1 || count > maxCount) return { mistake: `invalid count ${count}; expected 1 to ${maxCount}` };
  const withinSeconds = readSpan(found[2] ?? "");
  if (withinSeconds === null || withinSeconds > maxWithinSeconds)
    return { mistake: `invalid "within" duration "${found[2]}"; expected ${spanText}, up to 7d` };
  return { type: "event", event, count, withinSeconds };
}

const comparison =
  /^(?:\{(?<labels>[^}]*)\})?\s*(?<sign>>=|<=|==|!=|=|>|<)\s*(?<amount>-?\d+(?:\.\d+)?)\s*(?<unit>[^\s\d]*)(?:\s+for\s+(?<span>.+))?$/i;

function readReading(
  reading: string,
  known: readonly string[],
  rest: string,
): RuleCondition | ConditionError {
  const groups = comparison.exec(rest)?.groups;
  if (groups === undefined)
    return { mistake: `incomplete condition; expected the form "${reading} > 85 for 10m"` };
  const { labels: labelText = "", sign = "", amount = "", unit = "", span } = groups;
  const labels = readLabels(labelText, known);
  if ("mistake" in labels) return labels as ConditionError;
  const limit = inReadingUnit(reading, Number(amount), unit);
  if (limit === null) return { mistake: `invalid unit "${unit}"; expected ${unitsText(reading)}` };
  if (unitIn(reading) === "ratio" && Math.abs(limit) > 1)
    return {
      mistake: `${reading} is a ratio from 0 to 1, so the threshold is out of range. Use ${amount}% for ${amount} percent`,
    };
  const forSeconds = span === undefined ? null : readSpan(span);
  if (span !== undefined && (forSeconds === null || forSeconds > maxForSeconds))
    return { mistake: `invalid "for" duration "${span}"; expected ${spanText}, up to 1d` };
  const operator = (sign === "=" ? "==" : sign) as Comparison;
  return { type: "reading", reading, labels, comparison: operator, limit, forSeconds };
}

/** Reads `mount="/scratch", device=sda`. */
function readLabels(
  text: string,
  known: readonly string[],
): Readonly<Record<string, string>> | ConditionError {
  const labels: Record<string, string> = {};
  for (const pair of text.split(",").filter((part) => part.trim() !== "")) {
    const [, name = "", quoted, plain] = /^\s*(\w+)\s*=\s*(?:"([^"]*)"|([^"\s]+))\s*$/.exec(pair) ?? [];
    const value = quoted ?? plain;
    if (value === undefined)
      return { mistake: `invalid label matcher "${pair.trim()}"; expected name="value"` };
    if (!known.includes(name))
      return {
        mistake: `unknown label ${name}; ${known.length === 0 ? "this metric has no labels" : `expected one of ${known.join(", ")}`}`,
      };
    labels[name] = value;
  }
  return labels;
}

function unitsText(reading: string): string {
  const names = unitNames(reading);
  return names.length === 0
    ? "a number without a unit"
    : `a number, optionally followed by ${names.join(", ")}`;
}

function hint(input: string, known: readonly string[], page: string | null): string {
  const near = nearestName(input, known);
  if (near !== null) return ` Did you mean ${near}?`;
  return page === null ? ` Expected one of: ${known.join(", ")}` : ` See ${page} for the full list`;
}

/** Formats a condition in rule syntax. */
export function conditionText(condition: RuleCondition): string {
  if (condition.type === "event") {
    const { event, count, withinSeconds } = condition;
    return `${event} ${count} ${count === 1 ? "time" : "times"} within ${spanOf(withinSeconds)}`;
  }
  const { reading, labels, comparison: sign, limit, forSeconds } = condition;
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${value}"`);
  const of = pairs.length === 0 ? "" : `{${pairs.join(", ")}}`;
  return `${reading}${of} ${sign} ${limit}${forSeconds === null ? "" : ` for ${spanOf(forSeconds)}`}`;
}

/** The shortest text that {@link readSpan} parses to this duration. */
export function spanOf(seconds: number): string {
  const [unit, size] = (
    [
      ["d", 86_400],
      ["h", 3600],
      ["m", 60],
    ] as const
  ).find(([, each]) => seconds % each === 0) ?? ["s", 1];
  return `${seconds / size}${unit}`;
}
