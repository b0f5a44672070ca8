import { type CatalogedFault, faultCatalog } from "@ringrift/protocol";
import { alertDelaySeconds, alertName, runbookOf } from "@ringrift/protocol/internal";
import type { GeneratedPage } from "../generated-page.ts";
import { type FaultExpression, faultExpressions } from "./fault-expressions.ts";

/** People replace it by the address of one of their servers. */
const server = "http://ringrift:8790";

/** `deploy/prometheus/ringrift-faults.rules.yml`: an alert for each kind of fault that Prometheus can compute. */
export function faultRules(): GeneratedPage {
  return {
    path: "deploy/prometheus/ringrift-faults.rules.yml",
    text: `# Prometheus alerting rules for the faults that RingRift Health detects.
#
# Load this file only if your servers do NOT send alerts directly to Alertmanager. Using both causes duplicate notifications.
# Replace ${server} with the address of one of your servers, which host the runbooks.
groups:
  - name: ringrift-faults
    rules:
${faultExpressions.map(ruleText).join("\n")}
`,
  };
}

function ruleText({ kind, part, expr, forSeconds }: FaultExpression): string {
  const fault: CatalogedFault = faultCatalog[kind];
  const { severity, meaning, action, alertAfterSeconds } = fault;
  const lasts = forSeconds ?? alertDelaySeconds({ kind, severity, alertAfterSeconds }) ?? 0;
  const name = part === "gpu" ? "GPU {{ $labels.gpu }}" : `{{ $labels.${part} }}`;
  // A job runs on several nodes.
  const where =
    part === undefined ? "{{ $labels.node }}" : part === "id" ? name : `${name} on {{ $labels.node }}`;
  return `      - alert: ${alertName(kind)}
        expr: ${quoted(expr)}
        for: ${lasts}s
        labels: { severity: ${severity} }
        annotations:
          summary: ${quoted(`${runbookOf(kind).title}: ${where}`)}
          description: ${quoted(`${meaning} Recommended action: ${action}`)}
          runbook_url: ${server}/runbooks/${kind}`;
}

/** Text as YAML, in the quotes that the formatter wants. */
function quoted(text: string): string {
  return text.includes('"') ? `'${text.replaceAll("'", "''")}'` : `"${text.replaceAll("\\", "\\\\")}"`;
}
