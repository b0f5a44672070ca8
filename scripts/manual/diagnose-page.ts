import { logRules } from "../../packages/diagnosis/src/core/rules/catalog.ts";
import { type GeneratedPage, manualPage } from "../generated-page.ts";

const roleHeadings = {
  symptom: "Symptoms",
  consequence: "Consequences",
  exit: "Exits",
  success: "Success",
} as const;

/** Every log rule, grouped by its role and verdict. */
export function diagnosePage(): GeneratedPage {
  const groups = Map.groupBy(logRules, ({ role, verdict }) =>
    role === "cause" ? `Causes with the verdict \`${verdict}\`` : roleHeadings[role],
  );
  const isCause = (heading: string): number => Number(heading.startsWith("Causes"));
  return manualPage("docs/reference/log-rules.md", "the rules in packages/diagnosis", [
    "# Log rules",
    "These rules recognize errors in a job's output, for [`ringrift diagnose`](diagnose.md) and for the verdicts of [failed jobs](../job-owners/job-failures.md). A symptom, consequence or exit alone gives the verdict `unknown`. To get the next step for an error, run `ringrift diagnose` on its log. See [Order of evidence](../internals/job-algorithms.md#order-of-evidence) for these roles and for weak causes.",
    ...[...groups]
      .sort(([a], [b]) => isCause(b) - isCause(a))
      .flatMap(([heading, rules]) => [`## ${heading}`, rules.map(ruleItem).join("\n")]),
  ]);
}

function ruleItem({ id, isWeak, summary }: (typeof logRules)[number]): string {
  return `- \`${id}\`${isWeak ? " (weak)" : ""}: ${summary}`;
}
