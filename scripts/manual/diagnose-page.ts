import { logRules } from "../../packages/diagnosis/src/core/rules/catalog.ts";
import { type GeneratedPage, manualPage } from "../generated-page.ts";

const roleHeadings = {
  symptom: "Symptoms",
  consequence: "Consequences",
  exit: "Exits",
  success: "Success",
} as const;

/** Every log rule and its next step, grouped by its role and verdict. */
export function diagnosePage(): GeneratedPage {
  const groups = Map.groupBy(logRules, ({ role, verdict }) =>
    role === "cause" ? `Causes with the verdict \`${verdict}\`` : roleHeadings[role],
  );
  const isCause = (heading: string): number => Number(heading.startsWith("Causes"));
  return manualPage("docs/reference/log-rules.md", "the rules in packages/diagnosis", [
    "# Log rules",
    "These rules recognize errors in a job's output, for [`ringrift diagnose`](diagnose.md) and for the verdicts of [failed jobs](../job-owners/job-failures.md). A symptom, consequence or exit alone gives the verdict `unknown`. After a consequence or exit, look for an earlier error in the logs of every rank and node. See [Order of evidence](../internals/job-algorithms.md#order-of-evidence) for these roles and for weak causes.",
    ...[...groups]
      .sort(([a], [b]) => isCause(b) - isCause(a))
      .flatMap(([heading, rules]) => [`## ${heading}`, rules.map(ruleItem).join("\n")]),
  ]);
}

function ruleItem({ id, role, isWeak, summary, action }: (typeof logRules)[number]): string {
  // The other roles do not explain a failure, and the diagnosis itself prints their next step.
  const nextStep = role === "cause" || role === "symptom" ? ` ${action}` : "";
  return `- **\`${id}\`**${isWeak ? " (weak)" : ""}: ${summary}.${nextStep}`;
}
