// core: pure
import type { Reading } from "@ringrift/protocol";
import { labelText } from "./exposition.ts";

export interface NodeReadings {
  readonly node: string;
  readonly readings: readonly Reading[];
  /** @internal How many of them have a value. If those exceed the limit, `readings` is not read. */
  readonly valueCount?: number;
}

/** The readings of one node as lines of a page. */
export interface NodeText {
  readonly readings: readonly Reading[];
  readonly series: readonly NamedSeries[];
  /** By the readings' name. */
  readonly lines: ReadonlyMap<string, string>;
}

/** All series of one node with one name: where their values stand among the readings, and what stands before each. */
interface NamedSeries {
  readonly name: string;
  readonly places: number[];
  readonly starts: string[];
}

/**
 * Writes the readings of a node. `before` is what was written of the same node last: most of the
 * text is the names and labels of its series, and those rarely change.
 */
export function writeNodeText({ node, readings }: NodeReadings, before?: NodeText): NodeText {
  if (before !== undefined && isSame(before.readings, readings, Object.is)) return before;
  const series =
    before !== undefined && isSame(before.readings, readings, isSameSeries)
      ? before.series
      : seriesOf(node, readings);
  const lines = new Map<string, string>();
  for (const { name, places, starts } of series) {
    const isKept = (place: number): boolean => readings[place]?.value === before?.readings[place]?.value;
    const kept = series === before?.series && places.every(isKept) ? before.lines.get(name) : undefined;
    lines.set(
      name,
      kept ?? places.map((place, index) => `${starts[index]}${readings[place]?.value}\n`).join(""),
    );
  }
  return { readings, series, lines };
}

/** Whether a reading has a line: an absent value has none, and a counter below zero makes a scraper refuse the whole page. */
export function hasLine({ name, value }: Reading): boolean {
  return value !== null && Number.isFinite(value) && (value >= 0 || !isCounter(name));
}

export function isCounter(name: string): boolean {
  return name.endsWith("_total");
}

function seriesOf(node: string, readings: readonly Reading[]): readonly NamedSeries[] {
  const byName = new Map<string, NamedSeries>();
  const seen = new Set<string>();
  for (let place = 0; place < readings.length; place += 1) {
    const reading = readings[place];
    if (reading === undefined || !hasLine(reading)) continue;
    const { name, labels } = reading;
    const start = `ringrift_${name}${labelText(withNode(labels, node))} `;
    if (seen.has(start)) continue;
    seen.add(start);
    let named = byName.get(name);
    if (named === undefined) {
      named = { name, places: [], starts: [] };
      byName.set(name, named);
    }
    named.places.push(place);
    named.starts.push(start);
  }
  return [...byName.values()];
}

function isSame(
  before: readonly Reading[],
  next: readonly Reading[],
  isSameReading: (one: Reading, other: Reading) => boolean,
): boolean {
  if (before.length !== next.length) return false;
  for (let index = 0; index < next.length; index += 1) {
    const one = before[index];
    const other = next[index];
    if (one === undefined || other === undefined || !isSameReading(one, other)) return false;
  }
  return true;
}

function isSameSeries(one: Reading, other: Reading): boolean {
  // A server keeps equal labels of a node's reports as one object.
  const hasSameLabels = one.labels === other.labels || isSameLabels(one.labels, other.labels);
  return hasSameLabels && one.name === other.name && hasLine(one) === hasLine(other);
}

function isSameLabels(one: Reading["labels"], other: Reading["labels"]): boolean {
  for (const name in one) if (one[name] !== other[name]) return false;
  for (const name in other) if (one[name] !== other[name]) return false;
  return true;
}

const taken: readonly string[] = ["node", "le", "quantile"];

function withNode(labels: Readonly<Record<string, string>>, node: string): Record<string, string> {
  // A spread is copied in one step; names of ours among them are the exception.
  if (!taken.some((label) => Object.hasOwn(labels, label))) return { node, ...labels };
  const all: Record<string, string> = { node };
  for (const [label, value] of Object.entries(labels)) {
    all[taken.includes(label) ? `exported_${label}` : label] = value;
  }
  return all;
}
