import type { EventLog } from "@ringrift/history";
import { type RequeueRecord, readOccurrence } from "@ringrift/protocol/internal";

/** As long as the job history. */
const retentionSeconds = 30 * 86_400;
/** At its limit, a cluster restarts 21,600 jobs in that time. */
const maxJobs = 50_000;
const pageEvents = 1000;
const reloadSeconds = 86_400;

/** The latest `JOB_REQUEUE` event of each attempt, by job. It reads nothing until `update` is called. */
export class RequeueRecords {
  readonly #log: EventLog;
  readonly #wallSeconds: () => number;
  readonly #byJob = new Map<string, readonly RequeueRecord[]>();
  #position = 0;
  #loadedAt = 0;
  #droppedAt = 0;
  #updating: Promise<void> | null = null;

  constructor(log: EventLog, wallSeconds: () => number) {
    this.#log = log;
    this.#wallSeconds = wallSeconds;
    log.onBackfilled((events) => this.#addEvents(events));
  }

  /** Oldest first. */
  of(job: string): readonly RequeueRecord[] {
    return this.#byJob.get(job) ?? [];
  }

  since(time: number): readonly RequeueRecord[] {
    return [...this.#byJob.values()].flatMap((records) => records.filter(({ at }) => at >= time));
  }

  /** Why records may be missing. */
  incomplete(): string | undefined {
    const since = this.#wallSeconds() - retentionSeconds;
    return this.#droppedAt > since
      ? "Older restart records were omitted."
      : this.#log.coverage.incomplete(since);
  }

  /** @returns The record, dated after the one that it replaces even if another server's clock is ahead. */
  add(record: RequeueRecord): RequeueRecord {
    const dated = {
      ...record,
      at: Math.max(record.at, ...this.of(record.job.id).map(({ at }) => at + 0.001)),
    };
    this.#merge(dated);
    return dated;
  }

  /** @throws HistoryError */
  update(): Promise<void> {
    this.#updating ??= this.#read().finally(() => {
      this.#updating = null;
    });
    return this.#updating;
  }

  async #read(): Promise<void> {
    const log = this.#log;
    await log.opened;
    const now = this.#wallSeconds();
    const since = now - retentionSeconds;
    if (Math.abs(now - this.#loadedAt) > reloadSeconds) {
      for (const [job, records] of this.#byJob)
        if (records.every(({ at }) => at < since)) this.#byJob.delete(job);
      this.#position = 0;
    }
    const isFull = this.#position === 0;
    for (let hasMore = true; hasMore; ) {
      const { lastSeq } = log;
      const page = await log.query({
        names: ["JOB_REQUEUE"],
        since,
        after: this.#position,
        limit: pageEvents,
      });
      this.#addEvents(page);
      hasMore = page.length === pageEvents;
      this.#position = hasMore ? (page.at(-1)?.seq ?? lastSeq) : lastSeq;
    }
    if (isFull && log.isLoaded) this.#loadedAt = now;
  }

  #addEvents(events: readonly { readonly name: string; readonly data: unknown }[]): void {
    for (const { name, data } of events) {
      const event = name === "JOB_REQUEUE" ? readOccurrence(name, data) : null;
      if (event?.name === "JOB_REQUEUE") this.#merge(event.data);
    }
  }

  #merge(record: RequeueRecord): void {
    const all = [...this.of(record.job.id), record].sort((a, b) => a.at - b.at);
    const latest = new Map(all.map((each) => [each.attempt, each]));
    this.#byJob.set(
      record.job.id,
      [...latest.values()].sort((a, b) => a.since - b.since),
    );
    if (this.#byJob.size <= maxJobs) return;
    const [[job, records] = ["", []]] = this.#byJob;
    this.#droppedAt = Math.max(this.#droppedAt, ...records.map(({ at }) => at));
    this.#byJob.delete(job);
  }
}
