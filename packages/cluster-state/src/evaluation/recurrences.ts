import type { EventLog } from "@ringrift/history";
import type { Alert } from "@ringrift/protocol";
import { isDrill, recurrenceDays } from "@ringrift/protocol/internal";

/** A mass failure must not occupy the history database. */
const maxQueries = 4;
const maxEvents = 1000;

/** Looks up, once for each open alert of a node, whether the same fault had an alert before. */
export class Recurrences {
  readonly #events: Pick<EventLog, "query">;
  readonly #onFound: () => void;
  readonly #found = new Map<string, Alert["recurrence"]>();
  #queries = 0;

  constructor(events: Pick<EventLog, "query">, onFound: () => void) {
    this.#events = events;
    this.#onFound = onFound;
  }

  /** Undefined until the history has been read. */
  of(alert: Alert): Alert["recurrence"] {
    const isNew = alert.node !== null && alert.explainedBy === null && !this.#found.has(alert.id);
    if (isNew && !isDrill(alert) && this.#queries < maxQueries) void this.#find(alert);
    return this.#found.get(alert.id);
  }

  keepOnly(alerts: readonly Alert[]): void {
    if (this.#found.size <= alerts.length) return;
    const ids = new Set(alerts.map(({ id }) => id));
    for (const id of this.#found.keys()) if (!ids.has(id)) this.#found.delete(id);
  }

  async #find({ id, node, kind, subject, since }: Alert): Promise<void> {
    this.#found.set(id, undefined);
    this.#queries += 1;
    const filter = {
      names: ["ALERT_RESOLVED"],
      node: node ?? "",
      kind,
      since: since - recurrenceDays * 86_400,
    };
    // The server reports an unreadable history.
    const events = await this.#events.query({ ...filter, limit: maxEvents }).catch(() => []);
    this.#queries -= 1;
    const own = events.filter(
      ({ data }) => data.subject === subject && data.alertId !== id && !data.explainedBy,
    );
    if (own.length === 0) return;
    const earlier = new Set(own.map(({ data }) => data.alertId)).size;
    const lastSeconds = Math.max(1, Math.round(since - Math.max(...own.map(({ time }) => time))));
    this.#found.set(id, { earlier, lastSeconds });
    this.#onFound();
  }
}
