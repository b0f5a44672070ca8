import { pastAlerts } from "@ringrift/alerts/internal";
import type { EventFilter, EventLog } from "@ringrift/history";
import type { AlertRow } from "@ringrift/protocol";

const maxEvents = 10_000;
const names = ["ALERT_RESOLVED", "ALERT_ACKNOWLEDGED"];

export interface ResolvedAlerts {
  /** Most recent first. */
  readonly rows: readonly AlertRow[];
  /** True if older ones were omitted. */
  readonly truncated: boolean;
  /** Why some may be missing. */
  readonly incomplete?: string | undefined;
}

/** The alerts that were resolved since a time (a Unix timestamp), from their events. */
export async function readResolvedAlerts(
  log: Pick<EventLog, "query" | "coverage">,
  since: number,
  filter: Pick<EventFilter, "node" | "kind"> = {},
): Promise<ResolvedAlerts> {
  const events = await log.query({ names, since, ...filter, limit: maxEvents + 1 });
  return {
    rows: pastAlerts(events.slice(-maxEvents)),
    truncated: events.length > maxEvents,
    incomplete: log.coverage.incomplete(since),
  };
}
