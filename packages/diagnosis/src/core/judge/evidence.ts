import type { LogFinding } from "@ringrift/protocol/internal";
import { ruleOf } from "../rules/catalog.ts";
import type { Rule } from "../rules/rule.ts";
import { signalOf } from "../signals.ts";

/** A finding with its rule and the index of its log. */
export interface Evidence<F extends LogFinding = LogFinding> {
  readonly finding: F;
  readonly rule: Rule;
  readonly log: number;
}

/** Each log's findings in line order, without those of unknown rules. */
export function toEvidence<F extends LogFinding>(logs: readonly (readonly F[])[]): Evidence<F>[][] {
  return logs.map((findings, log) =>
    findings
      .flatMap((finding) => {
        const rule = ruleOf(finding);
        return rule === undefined ? [] : [{ finding, rule, log }];
      })
      .sort((a, b) => a.finding.line - b.finding.line),
  );
}

/** Whether a process died from a signal that neither a peer's failure nor the launcher's cleanup sends. */
export function isCrash({ finding, rule }: Evidence): boolean {
  return rule.role === "exit" && [4, 7, 8, 9, 11].includes(signalOf(finding) ?? 0);
}

/** An exception that is attributed to the job only because no rule knows its message. */
export function isGeneric({ rule }: Evidence): boolean {
  return rule.id === "exception" || rule.id === "exception_message";
}

/** An exception from the job's environment, which code often catches. */
export function isEnvironmental({ rule }: Evidence): boolean {
  return rule.id === "unclassified_error" || rule.id === "service_error";
}

export function isOtherRank(a: Evidence, b: Evidence): boolean {
  return a.finding.rank !== null && b.finding.rank !== null && a.finding.rank !== b.finding.rank;
}
