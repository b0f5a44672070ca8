import type { CatalogedReading } from "@ringrift/protocol";
import type { Check } from "../../packages/probes/src/check.ts";
import { type GeneratedPage, manualPage } from "../generated-page.ts";

const introduction = [
  "`ringrift scan` runs all checks of a host once. A check never runs twice at a time. A check is as bad as its worst [fault](../runbooks/README.md): a critical one makes it unhealthy, a warning degraded. It is `unknown` when it cannot look, and `not_applicable` when the host lacks the part. Its message then says why.",
  "`RINGRIFT_HEALTH_CHECK_INTERVAL` (60 s by default) shortens each longer interval that is not fixed. The costs of a run are those of two virtual cores (`npx --yes pnpm@12 bench checks`). Each metric also has the label `node`. `ringrift manual KIND` explains a fault. You can add [your own checks](../custom-checks.md).",
];

/** All checks of a host: what each reads, which faults it finds and which metrics it gives. */
export function checksPage(checks: readonly Check<never>[]): GeneratedPage {
  return manualPage("docs/checks/README.md", "the check in packages/probes/src", [
    "# The checks of a host",
    ...introduction,
    ...checks.map(checkEntry),
  ]);
}

function checkEntry(check: Check<never>): string {
  const { name, title, reads, intervalSeconds, keepsInterval, timeoutSeconds, cost, faults, readings } =
    check;
  const links = faults.map((kind) => `[\`${kind}\`](../runbooks/README.md#${kind})`);
  const every = `${intervalSeconds} s${keepsInterval === true ? " (fixed)" : ""}`;
  return [
    `## \`${name}\``,
    `**${title}.** Reads ${reads}. Runs every ${every}, for at most ${timeoutSeconds} s. Costs ${cost}.`,
    ...(check.notes === undefined ? [] : [check.notes]),
    ...(links.length === 0 ? [] : [`Faults: ${links.join(", ")}.`]),
    ...(readings.length === 0 ? [] : [readings.map(metricLine).join("\n")]),
  ].join("\n\n");
}

function metricLine({ name, labels, meaning }: CatalogedReading): string {
  return `- \`ringrift_${name}${labels.length === 0 ? "" : `{${labels}}`}\`: ${meaning}`;
}
