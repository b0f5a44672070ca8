import type { CatalogedFault } from "@ringrift/protocol";
import {
  alertAfterSeconds,
  alertDelaySeconds,
  directReportText,
  durationText,
  faultsByPart,
  procedureOf,
  procedures,
} from "@ringrift/protocol/internal";
import { type GeneratedPage, manualPage } from "../generated-page.ts";

const introduction = [
  "This page lists every fault kind with its diagnosis and recommended action. To read one runbook, run `ringrift manual gpu_lost`, or open `/runbooks/KIND` on any server, which also shows how the fault is confirmed. Uppercase words such as NODE are placeholders.",
  "Critical faults need immediate attention, warnings need attention within a week, and info faults need none. A check can report a different severity or a more specific action than this page. [Custom checks](../operators/custom-checks.md) and [rules](rules.md) use the kind `custom:NAME`.",
  `Unless an entry specifies another delay, an alert fires when a critical fault has persisted for ${durationText(alertAfterSeconds.critical)} or a warning for ${durationText(alertAfterSeconds.warning)}. For an unreachable node, the delay starts when the servers declare it down.`,
  "A new fault has info severity until repeated check runs confirm it. Faults that the kernel or a driver reports directly, such as Xid 79, need no confirmation and use the default delay. A fault that occurs 3 times in 10 minutes fires immediately, unless its kind fluctuates with load.",
  '"Immediately unhealthy" means that the node becomes [unhealthy](states.md#node-states) without waiting for 3 failed checks. A scheduler can still start jobs on it until it is [drained](../operators/recovery.md).',
];

/** All kinds of faults: what each means, how to confirm it and what to do. */
export function faultsPage(): GeneratedPage {
  return manualPage("docs/reference/runbooks.md", "packages/protocol/src/faults", [
    "# Runbooks",
    ...introduction,
    ...Object.entries(faultsByPart).flatMap(([part, faults]) => [
      `## ${part}`,
      Object.keys(faults)
        .map((kind) => `[\`${kind}\`](#${kind})`)
        .join(", "),
      ...Object.entries(faults).map(([kind, fault]) => faultEntry(kind, fault)),
    ]),
    "## Repair procedure",
    `${procedures.repair} ${procedures.ticket}`,
    "## Drain procedure",
    `${procedures.drain} ${procedures.ticket}`,
    "## Fallback procedure",
    `This procedure needs no scheduler access from the servers. ${procedures.withoutScheduler}`,
  ]);
}

function faultEntry(kind: string, fault: CatalogedFault): string {
  const { meaning, howToTell, action } = fault;
  return [
    `### \`${kind}\``,
    `**${urgencyText(kind, fault)}.** ${meaning}`,
    ...directReportText(kind, fault),
    `**Diagnosis:** ${howToTell}`,
    `**Recommended action:** ${[action, ...procedureLinks(fault)].join(" ")}`,
  ].join("\n\n");
}

function procedureLinks(fault: CatalogedFault): string[] {
  const procedure = procedureOf(fault);
  if (procedure === null) return [];
  return [
    ...(fault.needsInspection ? [procedures.inspection] : []),
    `Follow the [${procedure} procedure](#${procedure}-procedure), or the [fallback](#fallback-procedure) without scheduler access.`,
  ];
}

function urgencyText(kind: string, fault: CatalogedFault): string {
  const { severity, stopsWork = false } = fault;
  const delay = alertDelaySeconds({ kind, ...fault });
  const isUsual = delay === alertDelaySeconds({ kind: "", severity });
  return [
    severity.charAt(0).toUpperCase() + severity.slice(1),
    ...(delay === null || isUsual ? [] : [`alert after ${durationText(delay)}`]),
    ...(stopsWork ? ["immediately unhealthy"] : []),
  ].join(", ");
}
