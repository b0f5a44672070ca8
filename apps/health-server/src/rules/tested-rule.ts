// core: pure

import { faultCatalog } from "@ringrift/protocol";
import { nearestName } from "@ringrift/protocol/internal";
import type { AlertRule, AlertRules } from "@ringrift/rules/internal";
import { conditionText, readCondition } from "@ringrift/rules/internal";

/** What somebody tests: a rule, or a kind of fault whose alerts the history has. */
export type TestedRule = { readonly rule: AlertRule } | { readonly kind: string };

/**
 * Finds out what a text means: the name of a rule of this server, a kind of fault, or a condition.
 *
 * @returns a sentence for people where it means nothing
 */
export function findRule(text: string, { rules }: AlertRules): TestedRule | string {
  const rule = rules.find(({ name }) => name === text || `custom:${name}` === text);
  if (rule !== undefined) return { rule };
  if (Object.hasOwn(faultCatalog, text) || text.startsWith("custom:")) return { kind: text };
  if (/^[\w-]+$/.test(text)) {
    const near = nearestName(text, [...rules.map(({ name }) => name), ...Object.keys(faultCatalog)]);
    const hint =
      near === null ? "See `ringrift manual runbooks` for all fault kinds." : `Did you mean ${near}?`;
    return `Unknown rule or fault kind ${text}. ${hint}`;
  }
  const condition = readCondition(text);
  if ("mistake" in condition) return `"${text}": ${condition.mistake}.`;
  const name = "test";
  return {
    rule: { name, condition, severity: "warning", summary: null, action: "", nodes: null, label: null },
  };
}

export function describeRule(tested: TestedRule): string {
  if ("kind" in tested) return tested.kind;
  const { name, condition, nodes, label } = tested.rule;
  const about = [
    ...(nodes === null ? [] : [`nodes ${nodes}`]),
    ...(label === null ? [] : [`label ${label}`]),
  ];
  return [`${name === "test" ? "" : `${name}: `}${conditionText(condition)}`, ...about].join(", ");
}
