import {
  coverageTones,
  recentTimelineEntries,
  type TimelineAttempt,
  timelineEntries,
} from "@ringrift/presentation/internal";
import type { RequeueCoverage } from "@ringrift/protocol/internal";
import { adviceText } from "./job-screen.ts";
import { dateTime, signed, tint, wrap } from "./table.ts";

export function coverageScreen({ state, text, advice }: RequeueCoverage): string {
  const summary = `Automatic job restart: ${text}`;
  if (state === "off") return tint(wrap(summary, 0), "dim");
  const lines = [signed(coverageTones[state], wrap(summary, 2).trimStart()), adviceText(advice, "", 2)];
  return lines.filter(Boolean).join("\n");
}

/** Empty if it would only repeat the job's summary. */
export function attemptsScreen(
  attempts: readonly TimelineAttempt[],
  now: number,
  { all, isTruncated }: { readonly all: boolean; readonly isTruncated: boolean },
): string {
  const entries = timelineEntries(attempts, now, dateTime);
  if (entries.length === 0 || (attempts.length === 1 && !attempts[0]?.lost && !attempts[0]?.decision))
    return "";
  const shown = all ? entries : entries.slice(-recentTimelineEntries);
  const isCut = shown.length < entries.length;
  return [
    `Attempts${isCut || isTruncated ? ` (older ones omitted${isCut ? "; use --all" : ""})` : ""}:`,
    ...shown.flatMap(({ tone, title, period, facts, advice }) => [
      signed(tone, wrap(`${title}, ${period}`, 2).trimStart()),
      ...facts.map(([label, text]) => `  ${wrap(`${label}: ${text}`, 4).trimStart()}`),
      adviceText(advice, "", 2),
    ]),
  ]
    .filter(Boolean)
    .join("\n");
}
