// core: pure
import type { KnownStart } from "@ringrift/protocol";
import { type HistoryState, maxKnownStarts, type StoredStart } from "@ringrift/protocol/internal";
import { rowsOf } from "../store/event-table.ts";
import type { SqlColumns, SqlStep } from "../store/sqlite-worker.ts";

export const inspectStep: SqlStep = {
  sql: `select exists (select 1 from sqlite_master where name = 'repair') as hasState,
    exists (select 1 from start) as hasEvents, (select min(seq) / 1000.0 from event) as oldest`,
};

export const stateStep: SqlStep = { sql: "select since, isLoss, isPending from repair" };

export function stateIn(columns: SqlColumns | undefined): HistoryState | undefined {
  return rowsOf(columns, (at) => ({
    since: Number(at("since")),
    isLoss: at("isLoss") === 1,
    isPending: at("isPending") === 1,
  }))[0];
}

export function saveStateSteps({ since, isLoss, isPending }: HistoryState): readonly SqlStep[] {
  return [
    {
      sql: "create table if not exists repair (id integer primary key, since real, isLoss integer, isPending integer)",
    },
    {
      sql: "insert or replace into repair values (1, ?, ?, ?)",
      values: [since, Number(isLoss), Number(isPending)],
    },
  ];
}

/** A write that was prepared for a replaced file can have put its bounds into the new one. */
export function distrustBoundsStep(writtenSince: number): SqlStep {
  return { sql: "update start set upTo = 0 where usedAt >= ? and upTo > 0", values: [writtenSince] };
}

const lastNumber = "(select max(number) from event where event.start = start.id)";

/** One page of starts, newest first. It costs a few index lookups per start, regardless of the number of events. */
export function inventoryStep(beforeId: number): SqlStep {
  return {
    sql: `select start.id, word.text as emitter, start.start, last.number, last.time
      from start cross join word on word.id = start.emitter
      left join event as last on last.start = start.id and last.number = ${lastNumber}
      where start.id < ? order by start.id desc limit ${maxKnownStarts}`,
    values: [beforeId],
  };
}

export interface Inventory {
  readonly starts: readonly StoredStart[];
  /** Null on the last page. */
  readonly next: number | null;
}

export function inventoryIn(columns: SqlColumns | undefined): Inventory {
  const starts = rowsOf(columns, (at) => ({
    emitter: String(at("emitter")),
    start: Number(at("start")),
    upTo: Number(at("number")),
    time: Number(at("time")),
  }));
  return {
    starts: starts.filter(({ upTo }) => upTo > 0),
    next: starts.length < maxKnownStarts ? null : Number(columns?.id?.at(-1)),
  };
}

/** The stored bound of each start. Old starts have none, so their last event counts unless there can be gaps. */
export function boundsStep(starts: readonly KnownStart[], hasGaps: boolean): SqlStep {
  return {
    sql: `select coalesce((select coalesce(upTo, ${hasGaps ? 0 : lastNumber}) from start
        where emitter = (select id from word where text = wanted.value ->> 0) and start = wanted.value ->> 1), 0) as upTo
      from json_each(?) as wanted order by wanted.key`,
    values: [JSON.stringify(starts.map(({ emitter, start }) => [emitter, start]))],
  };
}
