import type { CatalogedReading } from "@ringrift/protocol/internal";
import type { Check } from "../../packages/probe-kit/src/check.ts";
import { capitalized, type GeneratedPage, pageWithReference } from "../generated-page.ts";

/** All checks of a host: what each reads, which faults it finds and which metrics it gives. */
export function checksPage(checks: readonly Check<never>[]): GeneratedPage {
  return pageWithReference("docs/reference/checks.md", "the check definitions", checks.map(checkEntry));
}

function checkEntry(check: Check<never>): string {
  const { name, title, reads, intervalSeconds, keepsInterval, timeoutSeconds, cost, faults, readings } =
    check;
  const links = faults.map((kind) => `[\`${kind}\`](runbooks.md#${kind})`);
  const every = `${intervalSeconds} s${keepsInterval === true ? " (fixed)" : ""}`;
  return [
    `## \`${name}\``,
    `**${title}.** Source: ${reads}.`,
    `Interval: ${every}. Timeout: ${timeoutSeconds} s.${cost === "under 0.1 ms" ? "" : ` Cost: ${cost}.`}`,
    ...(check.notes === undefined ? [] : [check.notes]),
    ...(links.length === 0 ? [] : [`Faults: ${links.join(", ")}.`]),
    ...(readings.length === 0 ? [] : [readings.map(metricItem).join("\n")]),
  ].join("\n\n");
}

function metricItem({ name, labels, meaning }: CatalogedReading): string {
  return `- \`ringrift_${name}${labels.length === 0 ? "" : `{${labels}}`}\`: ${capitalized(meaning)}`;
}
