// core: pure
import type { HistoryAnswer } from "@ringrift/protocol";
import { columnOf, type Layout } from "./growth.ts";
import {
  type ClusterSeriesName,
  clusterSeries,
  type NodeSeriesName,
  nodeSeries,
  type SeriesMeaning,
} from "./series-catalog.ts";
import type { SqlColumns, SqlStep } from "./sqlite-worker.ts";

/** The averages of one minute. What is left out, null or not a number is unknown. */
export interface HistoryMinute {
  /** Any time within the minute, in seconds since 1970. */
  readonly time: number;
  readonly cluster: Readonly<Partial<Record<ClusterSeriesName, number | null>>>;
  /** Node ids. */
  readonly nodes: readonly string[];
  /** One value for each entry of `nodes`. The store copies the lists, so the next minute can use them again. */
  readonly nodeValues: Readonly<Partial<Record<NodeSeriesName, Float32Array>>>;
}

/** Which curves somebody asks for. Times are seconds since 1970. */
export interface SeriesQuery {
  readonly from: number;
  readonly to: number;
  /** Of `nodeSeries` with a `node`, else of `clusterSeries`. */
  readonly names: readonly string[];
  readonly node?: string | undefined;
}

const clusterNames = Object.keys(clusterSeries) as readonly ClusterSeriesName[];
const nodeNames = Object.keys(nodeSeries) as readonly NodeSeriesName[];

const insertCluster = `insert or replace into clusterMinute (minute, ${clusterNames.join(", ")})
  values (?${", ?".repeat(clusterNames.length)})`;
const insertNode = `insert or replace into nodeMinute (minute, node, ${nodeNames.join(", ")})
  values (?, (select id from word where text = ?), ${nodeNames.map((name) => `round(? * ${nodeSeries[name].perUnit})`).join(", ")})`;

export function minuteSteps({ time, cluster, nodes, nodeValues }: HistoryMinute): readonly SqlStep[] {
  const minute = Math.floor(time / 60);
  const unknown = nodes.map(() => null);
  return [
    { sql: insertCluster, values: [minute, ...clusterNames.map((name) => cluster[name] ?? null)] },
    { sql: "insert or ignore into word (text) values (?)", each: [nodes] },
    {
      sql: insertNode,
      values: [minute],
      each: [nodes, ...nodeNames.map((name) => nodeValues[name] ?? unknown)],
    },
  ];
}

/** Most values of one curve, give or take one. */
const maxValues = 1500;

/** Whole minutes, at the same places whenever the question comes. */
export interface MinuteSteps {
  readonly first: number;
  readonly minutes: number;
  readonly count: number;
}

/** @param unitMinutes a step is a multiple of it */
export function minuteStepsOf({ from, to }: SeriesQuery, unitMinutes: number): MinuteSteps {
  const end = Math.max(Math.ceil(to / 60), Math.floor(from / 60) + 1);
  const minutes = Math.ceil((end - Math.floor(from / 60)) / maxValues / unitMinutes) * unitMinutes;
  const first = Math.floor(from / 60 / minutes) * minutes;
  return { first, minutes, count: Math.ceil((end - first) / minutes) };
}

const minutesPerStatement = 40_000;

/** Splits the steps so that a year takes several statements. */
export function splitSteps({ first, minutes, count }: MinuteSteps): MinuteSteps[] {
  const size = Math.ceil(minutesPerStatement / minutes);
  return Array.from({ length: Math.ceil(count / size) }, (_, index) => ({
    first: first + index * size * minutes,
    minutes,
    count: Math.min(size, count - index * size),
  }));
}

/** Names that are not in the catalogue of what is asked for. */
export function unknownNames({ names, node }: SeriesQuery): readonly string[] {
  return names.filter((name) => !Object.hasOwn(catalogOf(node), name));
}

function catalogOf(node: string | undefined): Readonly<Record<string, SeriesMeaning>> {
  return node === undefined ? clusterSeries : nodeSeries;
}

/** @param query with known names only */
export function seriesStep(
  query: SeriesQuery,
  { first, minutes, count }: MinuteSteps,
  layout: Layout,
): SqlStep {
  const ofNode = `cross join nodeMinute on nodeMinute.minute = clusterMinute.minute
    and nodeMinute.node = (select id from word where text = ?)`;
  // In the order of the catalogue, so that there are few different texts.
  const averages =
    query.node === undefined
      ? clusterNames
          .filter((name) => query.names.includes(name))
          .map((name) => `avg(${columnOf(layout, "clusterMinute", name)}) as ${name}`)
      : nodeNames
          .filter((name) => query.names.includes(name))
          .map(
            (name) => `avg(${columnOf(layout, "nodeMinute", name)}) / ${nodeSeries[name].perUnit} as ${name}`,
          );
  return {
    sql: `select ${["cast((clusterMinute.minute - ?) / ? as integer) as step", ...averages].join(", ")}
      from clusterMinute ${query.node === undefined ? "" : ofNode}
      where clusterMinute.minute >= ? and clusterMinute.minute < ? group by step`,
    values: [
      first,
      minutes,
      ...(query.node === undefined ? [] : [query.node]),
      first,
      first + count * minutes,
    ],
  };
}

export function seriesIn(
  query: SeriesQuery,
  { first, minutes, count }: MinuteSteps,
  parts: readonly (readonly [MinuteSteps, SqlColumns | undefined])[],
): Omit<HistoryAnswer, "schema"> {
  const series = query.names.map((name) => {
    const values = new Array<number | null>(count).fill(null);
    for (const [part, columns] of parts)
      for (const [index, step] of (columns?.step ?? []).entries()) {
        const value = columns?.[name]?.[index];
        if (typeof value === "number") values[(part.first - first) / minutes + Number(step)] = value;
      }
    return { name, node: query.node ?? null, unit: catalogOf(query.node)[name]?.unit ?? "", values };
  });
  return { from: first * 60, to: (first + count * minutes) * 60, stepSeconds: minutes * 60, series };
}
