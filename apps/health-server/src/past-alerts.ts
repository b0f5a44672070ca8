import type { EventLog } from "@ringrift/history";
import { pastAlerts } from "@ringrift/orchestrator";
import type { AlertRow, ListedEvent } from "@ringrift/protocol";

const eventsPerPage = 1000;
const mostPages = 10;
const names = ["ALERT_RESOLVED", "ALERT_ACKNOWLEDGED"];

/** The alerts that were resolved from a time on (seconds since 1970), of one node or of all, the last one first: their events hold all of them. */
export async function readPastAlerts(
  log: Pick<EventLog, "query">,
  since: number,
  node?: string,
): Promise<readonly AlertRow[]> {
  const all: ListedEvent[] = [];
  let after = 0;
  for (let page = 0; page < mostPages; page += 1) {
    const events = await log.query({ names, since, node, after, limit: eventsPerPage });
    all.push(...events);
    if (events.length < eventsPerPage) break;
    after = events.at(-1)?.seq ?? after;
  }
  return pastAlerts(all);
}
