import type { ListedEvent } from "@ringrift/protocol";
import {
  backfilledStep,
  createBackfillQueue,
  dequeueBackfilledStep,
  eventsIn,
  ofSeqsStep,
  queryStep,
} from "./event-table.ts";
import { HistoryError } from "./history-error.ts";
import type { HistoryFile } from "./history-file.ts";
import type { HistoryWriter } from "./history-writer.ts";
import {
  createJobTables,
  cursorStep,
  discardSteps,
  findStep,
  type JobFilter,
  type JobMoment,
  type JobOrder,
  type JobRecord,
  type JobSpan,
  overlappingStep,
  precedingStep,
  replaceSteps,
  splitStep,
} from "./job-table.ts";

/** How job records follow from events. */
export interface JobProjection<Body> {
  /** All records are rebuilt when it changes. */
  readonly version: string;
  readonly eventNames: readonly string[];
  /** The records that these events can change. */
  spansOf(events: readonly ListedEvent[]): readonly JobSpan[];
  /** @param preceding The last records of the same jobs that ended before these events, oldest first. */
  compose(events: readonly ListedEvent[], preceding?: readonly Body[]): readonly JobRecord<Body>[];
}

/** One stored record per attempt. It follows the stored events, so it also catches up after an upgrade or a rollback. */
export interface JobIndex<Body> {
  /** Resolves once the records include every event. @throws HistoryError also while events cannot be stored */
  update(): Promise<void>;
  /** The matching records by the time of their end, in pages that can be empty. @throws HistoryError */
  scan(filter: JobFilter, order: JobOrder): AsyncIterable<readonly Body[]>;
  /** For each moment, the last few records before it, oldest first. @throws HistoryError */
  preceding?(moments: readonly JobMoment[]): Promise<readonly (readonly Body[])[]>;
}

/** Composing them takes the main thread about 10 ms. */
const eventsPerBatch = 500;
/** Other scripts of the same job or user can end between two attempts. */
export const maxPreceding = 8;
const minPageRows = 125;
const maxPageRows = 2000;

export function createJobIndex<Body>(
  file: HistoryFile,
  writer: Pick<HistoryWriter, "written" | "problem">,
  { version, eventNames: names, spansOf, compose }: JobProjection<Body>,
): JobIndex<Body> {
  let running: Promise<unknown> = Promise.resolve();
  let queued: Promise<void> | null = null;

  const parse = (body: unknown): Body => JSON.parse(String(body));

  /** A row without a body keeps an event about a running attempt until that attempt has a record. */
  const placeholder = (event: ListedEvent): readonly JobRecord<null>[] =>
    spansOf([event]).map(([key, startedAt, endedAt]) => ({
      key,
      startedAt,
      endedAt,
      failed: false,
      names: [],
      nodes: [],
      events: [event.seq],
      body: null,
    }));

  /** False when there are no further events. */
  async function applyBatch(): Promise<boolean> {
    const [queue, cursor] = (
      await file.run([...createJobTables, ...createBackfillQueue, backfilledStep(eventsPerBatch), cursorStep])
    ).slice(-2);
    if ((cursor?.version?.[0] ?? version) !== version) {
      await file.run(discardSteps);
      return true;
    }
    const after = Number(cursor?.seq?.[0] ?? 0);
    const next = eventsIn(
      (await file.run([queryStep({ names, after, limit: eventsPerBatch }, null, eventsPerBatch)]))[0],
    );
    const backfilled = (queue?.seq ?? []).map(Number);
    if (next.length + backfilled.length === 0) return false;
    const behind = eventsIn((await file.run([ofSeqsStep(backfilled.filter((seq) => seq <= after))]))[0]);
    const events = [...behind.filter(({ name }) => names.includes(name)), ...next];
    const spans = spansOf(events);
    // Each attempt inherits from the one before it, so a change affects all later ones.
    const [known, before] = await file.run([
      overlappingStep(spans.map(([key, from]) => [key, from, Number.MAX_SAFE_INTEGER])),
      precedingStep(
        spans.map(([key, from]) => [key, from]),
        maxPreceding,
      ),
    ]);
    const seqs = (known?.events ?? []).flatMap((list): number[] => JSON.parse(String(list)));
    const earlier = seqs.length === 0 ? [] : eventsIn((await file.run([ofSeqsStep(seqs)]))[0]);
    const ids = (known?.id ?? []).map(Number);
    const distinct = new Map([...earlier, ...events].map((event) => [event.seq, event]));
    const sorted = [...distinct.values()].sort((a, b) => a.seq - b.seq);
    const composed = compose(sorted, (before?.body ?? []).map(parse));
    const used = new Set(composed.flatMap((record) => record.events));
    const records = [...composed, ...sorted.filter(({ seq }) => !used.has(seq)).flatMap(placeholder)];
    await file.run([
      ...replaceSteps(ids, records, { version, seq: next.at(-1)?.seq ?? after }),
      dequeueBackfilledStep(backfilled),
    ]);
    return Math.max(next.length, backfilled.length) === eventsPerBatch;
  }

  return {
    update: () => {
      // A run that has already begun may miss the newest events, so one more follows it.
      queued ??= running.then(async () => {
        queued = null;
        await writer.written();
        const problem = writer.problem();
        if (problem !== null)
          throw new HistoryError(problem, { code: "HISTORY_UNAVAILABLE", nextStep: "Check the disk." });
        while (await applyBatch());
      });
      running = queued.catch(() => undefined);
      return queued;
    },
    async preceding(moments) {
      const columns = await file.read(precedingStep(moments, maxPreceding));
      const found = Map.groupBy((columns?.body ?? []).map(parse), (_, row) =>
        Number(columns?.position?.[row]),
      );
      return moments.map((_, position) => found.get(position) ?? []);
    },
    async *scan(filter, order) {
      let rest: JobFilter | undefined = filter;
      for (let rows = minPageRows; rest !== undefined; rows = Math.min(2 * rows, maxPageRows)) {
        const time = (await file.read(splitStep(rest, order, rows)))?.time?.[0] as number | undefined;
        const parts: JobFilter[] =
          time === undefined
            ? [rest]
            : [
                { ...rest, until: time },
                { ...rest, since: time },
              ];
        if (order === "desc") parts.reverse();
        const columns = await file.read(findStep(parts[0] ?? rest, order));
        yield (columns?.body ?? []).flatMap((body) => parse(body) ?? []);
        rest = parts[1];
      }
    },
  };
}
