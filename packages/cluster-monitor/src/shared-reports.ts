// core: pure
import type { CheckReport, Reading } from "@ringrift/protocol";
import {
  columnsOf,
  encodeTimes,
  isSameLabels,
  minColumnReadings,
  type ReadingColumns,
  SeriesPool,
  toColumns,
  withColumns,
} from "@ringrift/protocol/internal";

type Labels = Reading["labels"];

/** Distinct texts and sets of labels that are shared; a cluster of similar hosts has some thousands. */
const maxShared = 20_000;
/** Longer ones are rare, and would let a peer that means ill fill the memory. */
const maxSharedLength = 500;

/**
 * Keeps once what the reports of a cluster repeat: names, labels, sources, and all that is equal to a node's report
 * before. Without it, 5,000 nodes with 83 readings each hold five times as much memory.
 */
export class SharedReports {
  readonly #texts = new Map<string, string>();
  readonly #labels = new Map<string, Labels>();
  readonly #series = new SeriesPool();

  /**
   * Returns a check equal to `next` that shares memory with others. Do not store a spread copy of it,
   * which would expand its readings.
   *
   * @param before The check's last run on the same node.
   * @param observedAt Replaces the check's own.
   */
  check(
    before: CheckReport | undefined,
    next: CheckReport,
    observedAt: number = next.observedAt,
  ): CheckReport {
    const check = this.#text(next.check);
    const reason = before?.reason === next.reason ? before.reason : next.reason;
    const details = shared(before?.details, next.details);
    const { state, durationSeconds } = next;
    const columns = columnsOf(next) ?? this.#columns(before, next);
    if (columns !== null)
      return withColumns({ check, state, reason, details, observedAt, durationSeconds }, columns);
    const previous = before?.readings;
    const current = next.readings.map((reading, index) => this.#reading(previous?.[index], reading));
    const readings = sameItems(previous, current) ? previous : current;
    return { check, state, reason, details, readings, observedAt, durationSeconds };
  }

  #columns(before: CheckReport | undefined, next: CheckReport): ReadingColumns | null {
    const { readings } = next;
    if (readings.length < minColumnReadings) return null;
    const values = readings.map(({ value, absence }) => value ?? absence ?? null);
    return toColumns(this.#series.seriesOf(next, columnsOf(before)?.series), values, encodeTimes(readings));
  }

  #reading(before: Reading | undefined, next: Reading): Reading {
    const isSeriesBefore =
      before?.name === next.name && before.source === next.source && isSameLabels(before.labels, next.labels);
    if (
      isSeriesBefore &&
      before.value === next.value &&
      before.observedAt === next.observedAt &&
      before.absence === next.absence
    )
      return before;
    const { name, labels, source } = isSeriesBefore ? before : this.#pooled(next);
    const { observedAt, value, absence } = next;
    // One shape for almost all readings, without the room that an absent field would take.
    if (absence === undefined) return { name, labels, source, observedAt, value };
    return { name, labels, source, observedAt, value, absence };
  }

  #pooled({ name, labels, source }: Reading): Pick<Reading, "name" | "labels" | "source"> {
    return { name: this.#text(name), labels: this.#labelsOf(labels), source: this.#text(source) };
  }

  #text(text: string): string {
    return kept(this.#texts, text, text);
  }

  #labelsOf(labels: Labels): Labels {
    return kept(this.#labels, JSON.stringify(labels), labels);
  }
}

/** What was kept under that key first. Past the bound it begins anew: what nodes still hold stays theirs. */
function kept<Value>(pool: Map<string, Value>, key: string, value: Value): Value {
  const known = pool.get(key);
  if (known !== undefined) return known;
  if (key.length > maxSharedLength) return value;
  if (pool.size >= maxShared) pool.clear();
  pool.set(key, value);
  return value;
}

function sameItems(
  before: readonly Reading[] | undefined,
  next: readonly Reading[],
): before is readonly Reading[] {
  return before?.length === next.length && next.every((reading, index) => reading === before[index]);
}

/** `before` where it says the same as `next`, for what came as JSON. */
export function shared<Value>(before: Value | undefined, next: Value): Value {
  return before !== undefined && isEqual(before, next) ? before : next;
}

function isEqual(one: unknown, other: unknown): boolean {
  if (Object.is(one, other)) return true;
  if (!isObject(one) || !isObject(other) || Array.isArray(one) !== Array.isArray(other)) return false;
  if (Array.isArray(one) && Array.isArray(other))
    return one.length === other.length && one.every((item, index) => isEqual(item, other[index]));
  const keys = Object.keys(other);
  return (
    keys.length === Object.keys(one).length &&
    keys.every((key) => Object.hasOwn(one, key) && isEqual(one[key], other[key]))
  );
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}
