import { errorText } from "@ringrift/protocol/internal";
import { Cron } from "croner";

export interface JobSchedule {
  readonly cron: string;
  /** IANA name, such as Europe/Berlin; the host's own when null. */
  readonly timeZone: string | null;
}

/** croner has no dependencies, and knows time zones and the hours that summer time skips or repeats. */
function cronOf({ cron, timeZone }: JobSchedule): Cron {
  return new Cron(cron, { paused: true, ...(timeZone === null ? {} : { timezone: timeZone }) });
}

/** The first run strictly after `fromMs`, both in milliseconds since 1970; null when there is none. */
function nextRunAt(schedule: JobSchedule, fromMs: number): number | null {
  return cronOf(schedule).nextRun(new Date(fromMs))?.getTime() ?? null;
}

/** A clock that was further ahead than this was wrong, and so was what ran by it. */
const smallStepMs = 60_000;
/** Between the same time on the wall in summer and in winter. */
const longestRepeatMs = 3 * 3_600_000;

/** Whether the clock was set back by so much since the run for `lastMs` that its times are reckoned anew. */
export function wasWrong(lastMs: number, nowMs: number): boolean {
  return lastMs - nowMs > smallStepMs;
}

/**
 * The next run at `nowMs`, when the last one was for the time `lastMs`; null when there is none. No time comes twice, also where the
 * clock was set back a little or summer time has ended.
 */
export function nextDueAt(schedule: JobSchedule, nowMs: number, lastMs: number | null): number | null {
  if (lastMs === null) return nextRunAt(schedule, nowMs);
  let at = nextRunAt(schedule, Math.max(nowMs, lastMs));
  // A job of every hour runs in the hour that comes twice as well. One of certain hours has had them.
  if (hourOf(schedule) === "*") return at;
  while (
    at !== null &&
    at - lastMs <= longestRepeatMs &&
    localTime(schedule, at) <= localTime(schedule, lastMs)
  )
    at = nextRunAt(schedule, at);
  return at;
}

/** The field of the hour; `*` also for names such as @hourly, whose times never fall into one hour twice. */
function hourOf({ cron }: JobSchedule): string {
  return cron.trim().split(/\s+/).at(-4) ?? "*";
}

/** Texts that sort as a clock on the wall goes. */
function localTime({ timeZone }: JobSchedule, atMs: number): string {
  const zone = timeZone === null ? {} : { timeZone };
  return new Date(atMs).toLocaleString("sv-SE", { ...zone, dateStyle: "short", timeStyle: "medium" });
}

/** Why a schedule cannot be used, or null when it can. */
export function scheduleProblem(schedule: JobSchedule, nowMs: number): string | null {
  try {
    return nextRunAt(schedule, nowMs) === null ? `"${schedule.cron}" never matches a date` : null;
  } catch (error) {
    return `invalid schedule "${schedule.cron}": expected 5 or 6 cron fields ("0 3 * * *") or a macro (@hourly, @daily), and a time zone such as Europe/Berlin (${errorText(error)})`;
  }
}

const mostSkipped = 1000;

/** How many times of a schedule fell into a run that went on over them; counted up to 1,000. */
export function skippedRuns(schedule: JobSchedule, fromMs: number, toMs: number): number {
  let skipped = 0;
  let at = nextRunAt(schedule, fromMs);
  while (at !== null && at <= toMs && skipped < mostSkipped) {
    skipped += 1;
    at = nextRunAt(schedule, at);
  }
  return skipped;
}
