// core: pure
import { readSpan, spanText } from "@ringrift/protocol";

/** What {@link readMoment} takes, for messages. */
export const momentText: string = `${spanText}, or a date such as 2026-12-17T03:00Z`;

/** Seconds since 1970 of a moment, or of a span before `now`; null for any other text. A moment without a zone is in local time. */
export function readMoment(text: string, now: number): number | null {
  const span = readSpan(text);
  if (span !== null) return now - span;
  // The screens print "2026-12-17 03:00 UTC"; people copy that.
  const moment = text.trim().replace(/ ?UTC$/, "Z");
  if (!/^\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:?\d\d)?)?$/.test(moment)) return null;
  const at = Date.parse(moment.replace(" ", "T")) / 1000;
  return Number.isFinite(at) ? at : null;
}
