// core: pure

import type { Fault, Reading } from "@ringrift/protocol";
import { createCustomFault } from "@ringrift/protocol/internal";
import type { AlertRule, EventCondition, ReadingCondition, RuleCondition } from "./alert-rule.ts";
import { conditionText, spanOf } from "./read-condition.ts";
import { valueText } from "./reading-unit.ts";

export function kindOf({ name }: Pick<AlertRule, "name">): string {
  return `custom:${name}`;
}

export function readingFault(rule: AlertRule<ReadingCondition>, { labels, value }: Reading): Fault {
  const { reading, limit, forSeconds } = rule.condition;
  const which = identifyingLabels(labels)
    .map((pair) => pair.join(" "))
    .join(", ");
  const values = { ...labels, value: valueText(reading, value ?? 0), limit: valueText(reading, limit) };
  const summary = `${which === "" ? "" : `${which}: `}${reading} is ${values.value}, threshold ${values.limit}`;
  return {
    ...createCustomFault(rule.name, {
      severity: rule.severity,
      summary: rule.summary === null ? summary : interpolate(rule.summary, values),
      action: interpolate(rule.action, values),
      evidence: conditionText(rule.condition),
      ...(forSeconds === null ? {} : { alertAfterSeconds: forSeconds }),
    }),
    subject: subjectOf(labels),
  };
}

/** The fault has no alert delay, because the rule's window already serves as one. */
export function eventFault(rule: AlertRule<EventCondition>): Fault {
  const { event, count, withinSeconds } = rule.condition;
  const values = { event, count: String(count), within: spanOf(withinSeconds) };
  return createCustomFault(rule.name, {
    severity: rule.severity,
    summary: rule.summary === null ? conditionText(rule.condition) : interpolate(rule.summary, values),
    action: interpolate(rule.action, values),
    alertAfterSeconds: 0,
  });
}

/** The placeholders that a summary or action may use. */
export function placeholdersOf(condition: RuleCondition, labels: readonly string[]): readonly string[] {
  return condition.type === "event" ? ["event", "count", "within"] : [...labels, "value", "limit"];
}

/** Identifies one series of a reading: `gpu:3`, `mount:/scratch`. */
export function subjectOf(labels: Readonly<Record<string, string>>): string {
  const pairs = identifyingLabels(labels).map((pair) => pair.join(":"));
  return pairs.length === 0 ? "node" : pairs.join(" ").slice(0, 300);
}

/** Omits redundant labels: `uuid` beside `gpu`, and `device` beside `mount`. */
function identifyingLabels(labels: Readonly<Record<string, string>>): [string, string][] {
  return Object.entries(labels).filter(
    ([name]) => !(name === "uuid" && "gpu" in labels) && !(name === "device" && "mount" in labels),
  );
}

function interpolate(text: string, values: Readonly<Record<string, string>>): string {
  return text.replace(/\{(\w+)\}/g, (whole, name: string) => values[name] ?? whole);
}
