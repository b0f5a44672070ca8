import type { CatalogedReading } from "@ringrift/protocol";
import type { Check } from "../../packages/probes/src/check.ts";
import { type GeneratedPage, manualPage } from "../generated-page.ts";

const introduction = [
  "`ringrift scan` runs all checks of a host once. A check never runs twice at a time. A check is as bad as its worst [fault](../runbooks/README.md): a critical one makes it unhealthy, a warning degraded. It is `unknown` when it cannot look, and `not_applicable` when the host lacks the part. Its message then says why.",
  "`RINGRIFT_HEALTH_CHECK_INTERVAL` (60 s by default) shortens each longer interval that is not fixed. The costs of a run are those of two virtual cores (`npx --yes pnpm@12 bench checks`). Each metric also has the label `node`. `ringrift manual KIND` explains a fault. You can add [your own checks](../custom-checks.md).",
  "## Setup notes",
  'Without root, or in a rented container, RingRift may have no access to the kernel log, the host\'s processes, drive health, the state of systemd units or the socket of a container runtime. The CLI and the dashboard then show one note, such as "Not monitored: kernel log". It does not degrade the node or send a notification, and the affected checks do not count as passed. In JSON they are `not_applicable` and list their sources in `details.notMonitored`.',
  "An unreadable source is a warning instead in these cases:",
  [
    "- The agent runs under our systemd units or Helm chart. Set `RINGRIFT_MANAGED=true` in your own units, and for a `ringrift scan` that must not skip anything.",
    "- You configured the source with `RINGRIFT_KMSG` or `RINGRIFT_PROCESS_PATTERNS`.",
    "- The source used to be readable, also before a restart. If you removed the access on purpose, run `ringrift accept NODE`.",
  ].join("\n"),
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
