// core: pure

import { amountText } from "@ringrift/presentation/internal";
import { durationText, type UsageNote } from "@ringrift/protocol/internal";
import { isFolded } from "../ledger/folded-days.ts";
import { daySeconds, hourlyDays, hourlySince, retainedSince } from "../ledger/periods.ts";
import type { Amounts } from "../ledger/rows.ts";
import { toHours } from "./amounts.ts";
import type { Selection, UsageQuery } from "./selection.ts";

/** Three of the longest sampling intervals. */
const staleSeconds = 180;

/** What a reader must know to interpret the totals. */
export function notesOf(
  { now, job, from: requested }: UsageQuery,
  { from, to, headers }: Selection,
  total: Amounts | null,
  latest: { readonly until: number; readonly schedulerProblem: string | null } | null,
): UsageNote[] {
  const notes: UsageNote[] = [];
  const note = (code: string, text: string): void => void notes.push({ code, text });
  const recorded = headers.reduce((sum, header) => sum + header.recorded, 0);
  const until = latest?.until ?? now;
  // Rounding can move the start to before both the request and the first record.
  const start = Math.max(from, Math.min(requested, headers[0]?.since ?? from));
  if (from === to && to > retainedSince(now))
    note(
      "no_data",
      `The period is shorter than the resolution of the records: hours, or UTC days after ${hourlyDays} days. Select a longer one.`,
    );
  else if (total === null) note("no_data", noDataText(job, to >= now));
  else if (job === undefined && Math.min(to, until) - start - recorded > staleSeconds)
    note(
      "partial_period",
      `Records cover only ${durationText(recorded)} of the requested period. The rest is in no class.`,
    );
  if (total !== null && from < hourlySince(now) && to < now && to % daySeconds !== 0)
    note(
      "rounded_period",
      `The start is rounded to a UTC day, but the end only once it is ${hourlyDays} days old. For this report to add up with later ones, use UTC dates, such as 2026-12-01Z.`,
    );
  if (now - until > staleSeconds && to > until)
    note(
      "stale",
      `This server's latest record is ${durationText(now - until)} old. Recording requires a leader with a working disk; check \`ringrift status\`.`,
    );
  if (total !== null && total.unverified > 0) {
    const scope =
      total.unverified < total.free - 1
        ? ` for ${amountText(toHours(total.unverified))} of the free GPU-hours`
        : "";
    note(
      "no_scheduler",
      `No scheduler reported allocations${scope}, so free GPUs cannot be told apart from GPUs that a job holds without a process.`,
    );
  }
  if (latest?.schedulerProblem != null && to >= until) note("scheduler_failed", latest.schedulerProblem);
  const folded = headers.findLast(isFolded);
  if (folded !== undefined)
    note(
      "detail_dropped",
      `Per-job usage up to ${new Date(folded.id * 1000).toISOString().slice(0, 10)} was dropped to stay within the disk budget, and counts as "(other jobs)". Totals by cluster, user, node and fault are complete. See \`ringrift manual retention\`.`,
    );
  return notes;
}

function noDataText(job: string | undefined, includesNow: boolean): string {
  if (job !== undefined) return "No GPU usage was recorded for this job in this period.";
  const hint = includesNow ? " Recording starts within 1 minute after an agent reports a GPU." : "";
  return `No GPU usage was recorded in this period.${hint}`;
}
