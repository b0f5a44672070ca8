import type { HistoryAnswer } from "@ringrift/protocol";
import type { EventStore } from "../event-store.ts";
import { Replica, type ReplicaOptions } from "../repair/replica.ts";
import { createEventReader } from "./event-reader.ts";
import { hasHours, type Layout, layoutIn, layoutStep } from "./growth.ts";
import { HistoryError } from "./history-error.ts";
import { createHistoryFile } from "./history-file.ts";
import { type HistorySpace, historySpace } from "./history-space.ts";
import { createHistoryWriter } from "./history-writer.ts";
import { hourSeriesStep, needsHours, reachStep } from "./hour-averages.ts";
import { createJobIndex, type JobIndex, type JobProjection } from "./job-index.ts";
import { joinRuns, type MinuteRun, type RunsQuery, runsIn, runsSteps } from "./minute-runs.ts";
import {
  type HistoryMinute,
  minuteStepsOf,
  type SeriesQuery,
  seriesIn,
  seriesStep,
  splitSteps,
  unknownNames,
} from "./minute-table.ts";
import { RecentEvents } from "./recent-events.ts";
import { schema, schemaVersion } from "./schema.ts";
import { clusterSeries, nodeSeries } from "./series-catalog.ts";
import { createTrimmer } from "./trimmer.ts";

/** Events and one-minute averages in a SQLite file. */
export interface SqliteStore extends EventStore {
  /** Stores the averages of a minute soon. */
  addMinute(minute: HistoryMinute): void;
  /**
   * Averages over steps of whole minutes, about 1,500 of them at most; of whole hours where the minutes of a node do not reach.
   *
   * A question about a node for more than 8 days gets hours too.
   *
   * @throws HistoryError
   */
  series(query: SeriesQuery): Promise<Omit<HistoryAnswer, "schema">>;
  /**
   * When a value of nodes was past a limit, by one-minute averages. It reads the newest hours first, for 15 s at most: `from` is how
   * far it came. @throws HistoryError
   */
  runs(query: RunsQuery): Promise<{ readonly from: number; readonly runs: readonly MinuteRun[] }>;
  /** For RingRift's servers only; it can change in any version. */
  jobIndex<Body>(projection: JobProjection<Body>): JobIndex<Body>;
  /** @internal Present with the `replica` option. */
  readonly replica?: Replica | undefined;
  /** For RingRift's servers only; it can change in any version. */
  readonly space: HistorySpace;
}

export interface SqliteStoreOptions {
  readonly path: string;
  /** The oldest rows are deleted when the file holds more; 2 GB unless set. */
  readonly maxBytes?: number;
  /** So many bytes of the disk are left to others: nothing is stored while less is free. 0 unless set. */
  readonly spareBytes?: number;
  /** The text of `sqlite-worker.js`, for a program without files beside it. */
  readonly workerSource?: string;
  /** Called with a sentence for people: for a file that could not be used, and once for writes that fail, until one succeeds. */
  readonly onProblem: (problem: string, during: "load" | "save") => void;
  /** After this the disk counts as hung; 10 s unless set. */
  readonly timeLimitMs?: number;
  /** What failed is tried again after this; 10 s unless set. */
  readonly retryMs?: number;
  /** @internal Tracks lost events for a repair from other servers. */
  readonly replica?: ReplicaOptions;
}

/** Events in memory; they take a few megabytes. */
const recentLimit = 10_000;
const readRunsMs = 15_000;
const mostRuns = 200_000;

/**
 * Keeps events for a year and one-minute averages for a year (of a node: 7 days, and an average an hour for 30 days) in a SQLite
 * file that a thread of its own works on.
 *
 * @example
 * const store = createSqliteStore({ path: "/var/lib/ringrift/history.db", onProblem: (problem) => console.error(problem) });
 * const { lastSeq, starts } = await store.open();
 */
export function createSqliteStore(options: SqliteStoreOptions): SqliteStore {
  const { path, maxBytes = 2e9, timeLimitMs = 10_000, retryMs = 10_000, onProblem } = options;
  const recent = new RecentEvents(recentLimit, (dropped) =>
    dropped.every(({ isBackfill }) => isBackfill) ? replica?.onGap() : replica?.onLoss(),
  );

  const file = createHistoryFile({
    path,
    version: schemaVersion,
    schema,
    spareBytes: options.spareBytes ?? 0,
    workerSource: options.workerSource,
    timeLimitMs,
    retryMs,
    onReplaced: (problem) => {
      recent.storeAgain();
      replica?.onReplaced(problem);
      onProblem(problem, "load");
    },
  });
  const trimmer = createTrimmer(file, maxBytes);
  const reader = createEventReader(file, recent);
  const replica: Replica | undefined =
    options.replica && new Replica({ ...options.replica, file, recent, writer: () => writer });
  const writer = createHistoryWriter({
    replica,
    file,
    recent,
    retryMs,
    onProblem: (problem) => onProblem(problem, "save"),
    onWritten: trimmer.startIfDue,
  });
  const layout = async (): Promise<Layout> => layoutIn((await file.run([layoutStep]))[0]);

  return {
    open: async () => {
      try {
        await replica?.load();
        return await reader.before();
      } catch (error) {
        writer.failed(error);
        throw error;
      }
    },
    replica,
    append: writer.append,
    addMinute: writer.addMinute,
    query: reader.query,
    ofStart: async (emitter, start, after, limit) => {
      await writer.written();
      return await reader.ofStart(emitter, start, after, limit);
    },
    series: async (query) => {
      const [unknown] = unknownNames(query);
      if (unknown !== undefined) throw unknownSeries(unknown, query.node);
      const found = await layout();
      const isByHours =
        query.node !== undefined && hasHours(found) && needsHours(query, (await file.run([reachStep]))[0]);
      const steps = minuteStepsOf(query, isByHours ? 60 : 1);
      const stepOf = isByHours ? hourSeriesStep : seriesStep;
      const parts: Parameters<typeof seriesIn>[2][number][] = [];
      for (const part of splitSteps(steps)) parts.push([part, await file.read(stepOf(query, part, found))]);
      return seriesIn(query, steps, parts);
    },
    runs: async (query) => {
      if (!(await layout()).has(`nodeMinute.${query.name}`)) return { from: query.from, runs: [] };
      const end = performance.now() + readRunsMs;
      const runs: MinuteRun[] = [];
      let { to: from } = query;
      // Other orders for the file have their turn in between.
      for (const step of runsSteps(query)) {
        if (performance.now() > end || runs.length > mostRuns) return { from, runs: joinRuns(runs) };
        const columns = await file.read(step);
        for (const run of runsIn(columns)) runs.push(run);
        from = Number(step.values?.[0]) * 60;
      }
      return { from: query.from, runs: joinRuns(runs) };
    },
    jobIndex: (projection) => createJobIndex(file, writer, projection),
    space: historySpace(file),
    problem: writer.problem,
    close: async () => {
      trimmer.stop();
      await writer.close();
      await file.close();
    },
  };
}

function unknownSeries(name: string, node: string | undefined): HistoryError {
  const known = Object.keys(node === undefined ? clusterSeries : nodeSeries).join(", ");
  const whose = node === undefined ? "the cluster" : "a node";
  return new HistoryError(`Unknown series "${name}" for ${whose}.`, {
    code: "HISTORY_UNKNOWN_SERIES",
    nextStep: `Choose from: ${known}.`,
  });
}
