import { logRules } from "../../packages/diagnosis/src/core/rules/catalog.ts";
import { type GeneratedPage, manualPage, markdownTable } from "../generated-page.ts";

/** Every log rule, with the verdict that it gives and its next step. */
export function diagnosePage(): GeneratedPage {
  const rows = logRules.map(({ id, role, verdict, isWeak, summary, action }) => [
    `\`${id}\``,
    isWeak ? "weak cause" : role,
    verdict ?? (role === "success" ? "none" : "unknown"),
    summary,
    action,
  ]);
  return manualPage("docs/reference/log-rules.md", "the rules in packages/diagnosis", [
    "# Log rules",
    "These rules recognize errors in a job's output, for [`ringrift diagnose`](../job-owners/diagnose.md) and for the verdicts of [failed jobs](../job-owners/job-failures.md). See [Order of evidence](../job-owners/diagnose.md#order-of-evidence) for the roles.",
    markdownTable(["Rule", "Role", "Verdict", "Meaning", "Next step"], rows),
  ]);
}
