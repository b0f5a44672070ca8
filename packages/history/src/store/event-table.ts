// core: pure
import type { KnownStart, ListedEvent } from "@ringrift/protocol";
import { maxEmitters, startsPerEmitter } from "../core/known-starts.ts";
import type { EventQuery, QueuedEvent } from "../event-store.ts";
import { isLate } from "./schema.ts";
import type { SqlColumns, SqlStep, SqlValue } from "./sqlite-worker.ts";

/** Most events in one order: more would hold up the main thread, which has to read or write their data as text. */
export const eventsPerOrder = 100;

export interface AppendOptions {
  readonly events: readonly QueuedEvent[];
  readonly starts: readonly KnownStart[];
  /** Seconds since 1970. */
  readonly now: number;
  /** True when the file may lack events that were stored before: then a bound rises only over events that are there. */
  readonly lacksEvents: boolean;
}

const wordId = "(select id from word where text = ?)";
const startId = `(select id from start where emitter = ${wordId} and start = ?)`;

/** A `seq` that is taken, or lower than the last one, becomes the next free one. */
const insertEvent = `insert into event (seq, start, number, time, name, node, epoch, data)
  select max(?, coalesce((select max(seq) from event), 0) + 1), ${startId}, ?, ?, ${wordId}, ${wordId}, ${wordId}, ?
  where true on conflict (start, number) do nothing`;

/** Finds a free `seq` behind the previous event of its start. The steps double, because a burst can fill a long range. */
const insertPastEvent = `insert into event (seq, start, number, time, name, node, epoch, data)
  with recursive given (seq, start, number) as materialized (select ?, ${startId}, ?),
    probe (seq, step) as (
      select coalesce((select event.seq + 1 from event where event.start = given.start and event.number = given.number - 1
        and +event.seq between given.seq and given.seq + 60000), given.seq), 1 from given
      union all select seq + 1 + abs(random() % step), step * 2 from probe
        where exists (select 1 from event where event.seq = probe.seq))
  select (select max(seq) from probe), start, number, ?, ${wordId}, ${wordId}, ${wordId}, ? from given
  where true on conflict (start, number) do nothing`;

/** The events of the last 31 days that were inserted before others, where the job index's cursor can miss them. */
export const createBackfillQueue: readonly SqlStep[] = [
  { sql: "create table if not exists backfilled (seq integer primary key)" },
  {
    sql: `create trigger if not exists eventBackfilled after insert on event
      when (select max(seq) from event) - new.seq between 1 and 31 * 86400000 begin
      insert into backfilled values (new.seq) on conflict do nothing; end`,
  },
];

export function backfilledStep(limit: number): SqlStep {
  return { sql: "select seq from backfilled order by seq limit ?", values: [limit] };
}

export function dequeueBackfilledStep(seqs: readonly number[]): SqlStep {
  return { sql: "delete from backfilled where seq = ?", each: [seqs] };
}

function insertStep(sql: string, events: readonly ListedEvent[]): SqlStep {
  return {
    sql,
    each: [
      events.map(({ seq }) => seq),
      events.map(({ emitter }) => emitter),
      events.map(({ start }) => start),
      events.map(({ number }) => number),
      events.map(({ time }) => time),
      events.map(({ name }) => name),
      events.map(nodeOf),
      events.map(({ epoch }) => epoch),
      events.map(({ data }) => JSON.stringify(data)),
    ],
  };
}

/** Both values are the new bound. The first part is quick, and false for as long as a gap stays. */
const hasAllUpTo = `exists (select 1 from event where start = start.id and number = coalesce(upTo, 0) + 1)
  and (select count(*) from event where start = start.id and number > coalesce(upTo, 0) and number <= ?) = ? - coalesce(upTo, 0)`;

/** Steps that store events, each with its identity once, and up to which number all events of a start are known. */
export function appendSteps({ events, starts, now, lacksEvents }: AppendOptions): readonly SqlStep[] {
  const nodes = events.map(nodeOf);
  const words = new Set<string>(starts.map(({ emitter }) => emitter));
  const startsOfEvents = new Map<string, KnownStart | ListedEvent>();
  for (const [index, event] of events.entries()) {
    words.add(event.emitter).add(event.name);
    const node = nodes[index] ?? null;
    if (node !== null) words.add(node);
    if (event.epoch !== null) words.add(event.epoch);
    startsOfEvents.set(`${event.start} ${event.emitter}`, event);
  }
  const allStarts = [...startsOfEvents.values(), ...starts];
  const emitters = allStarts.map(({ emitter }) => emitter);
  const { past = [], live = [] } = Object.groupBy(events, ({ isBackfill }) => (isBackfill ? "past" : "live"));
  const bounds = starts.map(({ upTo }) => upTo);
  return [
    { sql: "insert or ignore into word (text) values (?)", each: [[...words]] },
    {
      sql: `insert or ignore into start (emitter, start) values (${wordId}, ?)`,
      each: [emitters, allStarts.map(({ start }) => start)],
    },
    ...(past.length === 0 ? [] : [...createBackfillQueue, insertStep(insertPastEvent, past)]),
    insertStep(insertEvent, live),
    {
      sql: `update start set usedAt = ?, upTo = max(coalesce(upTo, 0), ?) where id = ${startId}
        ${lacksEvents ? `and ${hasAllUpTo}` : ""}`,
      values: [Math.floor(now)],
      each: [
        bounds,
        starts.map(({ emitter }) => emitter),
        starts.map(({ start }) => start),
        ...(lacksEvents ? [bounds, bounds] : []),
      ],
    },
    { sql: forgetOldStarts, each: [[...new Set(starts.map(({ emitter }) => emitter))]] },
  ];
}

/** A clock that was set back gives the newest start a low number, so they go by their use. */
const forgetOldStarts = `update start set upTo = null where id in (select id from start
  where emitter = ${wordId} and upTo is not null order by usedAt desc, start desc limit -1 offset ${startsPerEmitter})`;

/** Emitters whose last word is the oldest are forgotten; their events stay. */
export const forgetOldEmitters: SqlStep = {
  sql: `update start set upTo = null where upTo is not null and emitter in (select emitter from start
    where upTo is not null group by emitter order by max(usedAt) desc limit -1 offset ${maxEmitters})`,
};

export const lastSeqStep: SqlStep = { sql: "select max(seq) as lastSeq from event" };

export const startsPerPage = 2000;

export function knownStartsStep(page: number): SqlStep {
  return {
    sql: `select word.text as emitter, start.start, start.upTo from start join word on word.id = start.emitter
      where start.upTo is not null order by start.emitter, start.start limit ? offset ?`,
    values: [startsPerPage, page * startsPerPage],
  };
}

export function knownStartsIn(columns: SqlColumns | undefined): readonly KnownStart[] {
  return rowsOf(columns, (at) => ({
    emitter: String(at("emitter")),
    start: Number(at("start")),
    upTo: Number(at("upTo")),
  }));
}

/** An event may come long after its time, but hardly before it: only clocks that differ make it so. */
const clocksDifferMs = 86_400_000;
/** As many lists of events, each in the order of `seq`, are merged for an answer. */
const maxNames = 20;

/**
 * One page of the result: the newest events first or, with `after`, the oldest. It continues behind the `seq` `last`,
 * and searches up to and including `edge`.
 */
export function queryStep(
  query: EventQuery,
  last: number | null,
  limit: number,
  edge: number | null = null,
): SqlStep {
  const { node, names = [], since, until, after, exceptName, kind } = query;
  const isForward = after !== undefined;
  const common: Conditions = [
    [`node = ${wordId}`, node],
    ...[exceptName].flat().map((name) => [`name is not ${wordId}`, name] as const),
    [
      `(name is not ${wordId} or data ->> 'failed' is not 0)`,
      query.exceptCleanExits ? "JOB_ENDED" : undefined,
    ],
    ["data ->> 'kind' = ?", kind],
    ["time >= ?", since],
    ["time <= ?", until],
  ];
  const lists = listsOfNames(names, node !== undefined).flatMap((ofName) =>
    seqRanges(query, last, edge).map((ofTime) => [...common, ...ofName, ...ofTime]),
  );
  return selectEvents(lists, `seq ${isForward ? "asc" : "desc"}`, limit);
}

/** The `seq` that `queryStep` reaches by scanning this many rows, whether or not they match. Null if fewer remain. */
export function edgeStep(query: EventQuery, last: number | null, rows: number): SqlStep {
  const { node, names = [], after } = query;
  const indexed: Conditions =
    node !== undefined
      ? [[`node = ${wordId}`, node]]
      : names.length > maxNames
        ? []
        : names.map((name) => [`name = ${wordId}`, name]);
  const lists = seqRanges(query, last, null).flatMap((range) =>
    indexed.length === 0
      ? [range]
      : indexed.map((each) => [each, ...range.filter(([sql]) => sql !== isLate)]),
  );
  const [nearest, order] = after === undefined ? ["max", "desc"] : ["min", "asc"];
  const edges = lists.map(
    (list) =>
      `select (select seq from event where ${list.map(([sql]) => sql).join(" and ")} order by seq ${order} limit 1 offset ?) as seq`,
  );
  return {
    sql: `select ${nearest}(seq) as edge from (${edges.join(" union all ")})`,
    values: lists.flatMap((list) => [
      ...list.flatMap(([, values]) => values ?? []),
      Math.ceil(rows / lists.length),
    ]),
  };
}

/** One list for each name, since only those of one name are in order in the index. */
function listsOfNames(names: readonly string[], hasNode: boolean): readonly Conditions[] {
  if (names.length === 0) return [[]];
  // The plus sign keeps SQLite from the index of names: a node has fewer events than a name.
  if (names.length > maxNames)
    return [
      [
        [
          "+name in (select id from word where text in (select value from json_each(?)))",
          JSON.stringify(names),
        ],
      ],
    ];
  return [...new Set(names)].map((name) => [[`${hasNode ? "+name" : "name"} = ${wordId}`, name]]);
}

/** Events near their time, and those that came late. Each range has one pair of bounds, because an index uses only one. */
function seqRanges(
  { after, since, until }: EventQuery,
  last: number | null,
  edge: number | null,
): readonly Conditions[] {
  const end = Number.MAX_SAFE_INTEGER;
  const [first, high] =
    after === undefined ? [edge ?? 0, (last ?? end) - 1] : [Math.floor(last ?? after) + 1, edge ?? end];
  const low = Math.max(first, (since ?? 0) * 1000 - clocksDifferMs);
  const range = (from: number, to: number): Conditions => [["seq between ? and ?", [from, to]]];
  if (until === undefined) return [range(low, high)];
  const timely = Math.floor(until * 1000 + clocksDifferMs);
  return [range(low, Math.min(high, timely)), [[isLate, []], ...range(Math.max(low, timely + 1), high)]];
}

/** One page of the events of a start, above `after` and by default up to where all of them are known. */
export function ofStartStep(
  emitter: string,
  start: number,
  after: number,
  limit: number,
  reach: "known" | "stored" = "known",
): SqlStep {
  const conditions: Conditions = [
    [`start = ${startId}`, [emitter, start]],
    ["number > ?", after],
    [
      `number <= (select upTo from start where id = ${startId})`,
      reach === "known" ? [emitter, start] : undefined,
    ],
  ];
  return selectEvents([conditions], "number asc", limit);
}

export function ofSeqsStep(seqs: readonly number[]): SqlStep {
  return selectEvents(
    [[["seq in (select value from json_each(?))", JSON.stringify(seqs)]]],
    "seq asc",
    seqs.length,
  );
}

/** SQL with its values. A condition whose value is undefined does not count. */
type Conditions = readonly (readonly [sql: string, values: SqlValue | readonly SqlValue[] | undefined])[];

/** The first events of several lists together; SQLite reads each list in `order` from an index. */
function selectEvents(lists: readonly Conditions[], order: string, limit: number): SqlStep {
  const used = lists.map((conditions) => conditions.filter(([, values]) => values !== undefined));
  const found = used.map((conditions) => {
    const where = conditions.length === 0 ? "" : `where ${conditions.map(([sql]) => sql).join(" and ")}`;
    return `select * from (select * from event ${where} order by ${order} limit ?)`;
  });
  return {
    sql: `select found.seq, emitter.text as emitter, start.start, found.number, found.time, epoch.text as epoch,
        name.text as name, found.data
      from (select * from (${found.join(" union all ")}) order by ${order} limit ?) as found
      join start on start.id = found.start join word as emitter on emitter.id = start.emitter
      join word as name on name.id = found.name left join word as epoch on epoch.id = found.epoch
      order by found.${order}`,
    values: [
      ...used.flatMap((conditions) => [...conditions.flatMap(([, values]) => values ?? []), limit]),
      limit,
    ],
  };
}

/** @throws SyntaxError where the data is damaged */
export function eventsIn(columns: SqlColumns | undefined): readonly ListedEvent[] {
  return rowsOf(columns, (at) => ({
    seq: Number(at("seq")),
    emitter: String(at("emitter")),
    start: Number(at("start")),
    number: Number(at("number")),
    time: Number(at("time")),
    epoch: at("epoch") === null ? null : String(at("epoch")),
    name: String(at("name")),
    data: JSON.parse(String(at("data"))),
  }));
}

/** The node that an event speaks of. */
function nodeOf({ data }: Pick<ListedEvent, "data">): string | null {
  return typeof data.nodeId === "string" ? data.nodeId : null;
}

export function rowsOf<Row>(
  columns: SqlColumns | undefined,
  read: (at: (name: string) => SqlValue) => Row,
): readonly Row[] {
  const [first = []] = Object.values(columns ?? {});
  return first.map((_, index) => read((name) => columns?.[name]?.[index] ?? null));
}
