import type { LogFinding } from "@ringrift/protocol/internal";
import { ruleOf } from "./rules/catalog.ts";

/** Gives a finding the rule `id` in a form that every server understands. Version 0.2.0 would ignore a newer rule. */
export function withReportedRule(finding: LogFinding, id: string): LogFinding {
  const { refinedRule: _, ...rest } = finding;
  const fallback = ruleOf({ rule: id })?.fallback;
  return fallback === undefined ? { ...rest, rule: id } : { ...rest, rule: fallback, refinedRule: id };
}
