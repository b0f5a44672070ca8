// core: pure

import type { Fault, Reading } from "@ringrift/protocol";
import { createCustomFault } from "@ringrift/protocol/internal";
import type { AlertRule, EventCondition, ReadingCondition } from "./alert-rule.ts";
import { conditionText, spanOf } from "./read-condition.ts";
import { valueText } from "./reading-unit.ts";

/** The kind of the faults that a rule finds. */
export function kindOf({ name }: Pick<AlertRule, "name">): string {
  return `custom:${name}`;
}

/** The fault of a node while this reading of it breaks the rule. */
export function readingFault(rule: AlertRule<ReadingCondition>, { labels, value }: Reading): Fault {
  const { reading, limit, forSeconds } = rule.condition;
  const of = Object.entries(labels).filter(([name]) => !isSecondName(name, labels));
  const which = of.map(([name, text]) => `${name} ${text}`).join(", ");
  const values = { ...labels, value: valueText(reading, value ?? 0), limit: valueText(reading, limit) };
  const summary = `${which === "" ? "" : `${which}: `}${reading} is ${values.value}, threshold ${values.limit}`;
  return {
    ...createCustomFault(rule.name, {
      severity: rule.severity,
      summary: rule.summary === null ? summary : filled(rule.summary, values),
      action: filled(rule.action, values),
      evidence: conditionText(rule.condition),
      ...(forSeconds === null ? {} : { alertAfterSeconds: forSeconds }),
    }),
    subject: subjectOf(labels),
  };
}

/** The fault of a node that had these events. They have lasted long enough already. */
export function eventFault(rule: AlertRule<EventCondition>): Fault {
  const { event, count, withinSeconds } = rule.condition;
  const values = { event, count: String(count), within: spanOf(withinSeconds) };
  const summary = conditionText(rule.condition);
  return createCustomFault(rule.name, {
    severity: rule.severity,
    summary: rule.summary === null ? summary : filled(rule.summary, values),
    action: filled(rule.action, values),
    alertAfterSeconds: 0,
  });
}

/** What a summary may name in braces. */
export function placeholdersOf(
  condition: ReadingCondition | EventCondition,
  labels: readonly string[],
): readonly string[] {
  return condition.type === "event" ? ["event", "count", "within"] : [...labels, "value", "limit"];
}

/** Which of several values of a reading this is: `gpu:3`, `mount:/scratch`. */
export function subjectOf(labels: Readonly<Record<string, string>>): string {
  const names = Object.entries(labels).filter(([name]) => !isSecondName(name, labels));
  return names.length === 0
    ? "node"
    : names
        .map(([name, text]) => `${name}:${text}`)
        .join(" ")
        .slice(0, 300);
}

/** A GPU has its number and its uuid, a file system its mount and its device: one of them says which it is. */
function isSecondName(name: string, labels: Readonly<Record<string, string>>): boolean {
  return (name === "uuid" && "gpu" in labels) || (name === "device" && "mount" in labels);
}

function filled(text: string, values: Readonly<Record<string, string>>): string {
  return text.replace(/\{(\w+)\}/g, (whole, name: string) => values[name] ?? whole);
}
