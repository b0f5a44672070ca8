import {
  alertAfterSeconds,
  alertDelaySeconds,
  type CatalogedFault,
  durationText,
  faultsByPart,
} from "@ringrift/protocol";
import { type GeneratedPage, manualPage } from "../generated-page.ts";

const introduction = [
  "A fault says what is wrong with one thing. A critical fault needs a person now, a warning needs one this week, and info needs nobody. A check can give another severity or a more exact action than this page. Your own [checks](../custom-checks.md) and [rules](../rules.md) report the kind `custom:NAME`.",
  `A fault becomes an alert when it has lasted without a break: a critical one for ${durationText(alertAfterSeconds.critical)}, a warning for ${durationText(alertAfterSeconds.warning)}, unless its entry says otherwise. For a node that does not answer, the time begins when the servers agree that it is down.`,
  "A check looks again before a fault counts. Until then the fault is info. What the kernel or a driver reports itself, such as Xid 79, counts at once and has the time of its severity. A fault that comes for the third time within 10 minutes is an alert at once, unless its kind comes and goes with the load.",
  'Capitals stand for names, such as NODE. "Unhealthy at once" means that the node is [unhealthy](../states.md#node-states) without waiting for three checks. A scheduler can still start jobs on an unhealthy node until it is [drained](../recovery.md). Each server has a short page for each kind at `/runbooks/KIND`, which also says how often its check looks.',
];

/** All kinds of faults: what each means, how to confirm it and what to do. */
export function faultsPage(): GeneratedPage {
  return manualPage("docs/runbooks/README.md", "packages/protocol/src/faults", [
    "# Faults and what to do",
    ...introduction,
    ...Object.entries(faultsByPart).flatMap(([part, faults]) => [
      `## ${part}`,
      Object.keys(faults)
        .map((kind) => `[\`${kind}\`](#${kind})`)
        .join(", "),
      ...Object.entries(faults).map(([kind, fault]) => faultEntry(kind, fault)),
    ]),
  ]);
}

function faultEntry(kind: string, fault: CatalogedFault): string {
  const { meaning, howToTell, action } = fault;
  return [
    `### \`${kind}\``,
    `**${urgencyText(kind, fault)}.** ${meaning}`,
    `*Check:* ${howToTell}`,
    `*Do:* ${action}`,
  ].join("\n\n");
}

function urgencyText(kind: string, fault: CatalogedFault): string {
  const { severity, stopsWork = false } = fault;
  const delay = alertDelaySeconds({ kind, ...fault });
  const isUsual = delay === alertDelaySeconds({ kind: "", severity });
  return [
    severity.charAt(0).toUpperCase() + severity.slice(1),
    ...(delay === null || isUsual ? [] : [`alert after ${durationText(delay)}`]),
    ...(stopsWork ? ["unhealthy at once"] : []),
  ].join(", ");
}
