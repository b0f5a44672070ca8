import { logRules } from "../../packages/diagnosis/src/core/rules/catalog.ts";
import { type GeneratedPage, markdownTable, pageWithReference } from "../generated-page.ts";

/** Every log rule, with the verdict that it gives and its next step. */
export function diagnosePage(): GeneratedPage {
  const rows = logRules.map(({ id, role, verdict, isWeak, summary, action }) => [
    `\`${id}\``,
    isWeak ? "weak cause" : role,
    verdict ?? (role === "success" ? "none" : "unknown"),
    summary,
    action,
  ]);
  return pageWithReference("docs/job-owners/diagnose.md", "the rules in packages/diagnosis", [
    "## Rules",
    markdownTable(["Rule", "Role", "Verdict", "Meaning", "Next step"], rows),
  ]);
}
