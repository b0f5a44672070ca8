// core: pure
import type { CheckReport, Reading } from "./check-report.ts";

type Labels = Reading["labels"];

/**
 * The names, sources and labels of a check's readings, which rarely change between runs. An 8-GPU node has over 500
 * label sets, but they differ from those of its peers in only a few values, such as UUIDs and process IDs.
 */
export interface CheckSeries {
  readonly layout: Layout;
  /** Each distinct label value once. */
  readonly labelValues: readonly string[];
  /** Kept only by a series that peers can share as a whole. */
  readonly labelSets: readonly Labels[] | null;
}

/** The part that peers share. */
interface Layout {
  /** For each reading. `labelSet` is an index of `labelSlots`. */
  readonly series: readonly { readonly name: string; readonly source: string; readonly labelSet: number }[];
  /** For each label set, the indexes of its values in `labelValues`. */
  readonly labelSlots: readonly LabelSlots[];
}
type LabelSlots = Readonly<Record<string, number>>;

const maxLayouts = 256;

/** Stores each layout once. */
export class SeriesPool {
  readonly #examples = new Map<string, CheckSeries>();

  /** @param before The series of the check's last run on the same node. It is returned if it still applies. */
  seriesOf({ check, readings }: CheckReport, before?: CheckSeries): CheckSeries {
    if (before !== undefined && describes(before, readings)) return before;
    const { layout, labelValues } = splitSeries(readings);
    const key = `${check} ${readings.length} ${layout.labelSlots.length} ${labelValues.length}`;
    const example = this.#examples.get(key);
    if (example !== undefined && describes(example, readings)) return example;
    const similar = example && { layout: example.layout, labelValues, labelSets: null };
    if (similar !== undefined && describes(similar, readings)) return similar;
    if (this.#examples.size >= maxLayouts) this.#examples.clear();
    const own = { layout, labelValues, labelSets: null };
    const shared = { ...own, labelSets: layout.labelSlots.map((_, index) => labelsOf(own, index)) };
    this.#examples.set(key, shared);
    return shared;
  }
}

export function labelsOf({ layout, labelValues }: CheckSeries, labelSet: number): Labels {
  const slots = layout.labelSlots[labelSet] as LabelSlots;
  const labels: Record<string, number | string> = { ...slots };
  for (const name in slots) labels[name] = labelValues[slots[name] as number] as string;
  return labels as Labels;
}

function splitSeries(readings: readonly Reading[]): Omit<CheckSeries, "labelSets"> {
  const values = new Map<string, number>();
  const sets = new Map<Labels, number>();
  const series = readings.map(({ name, source, labels }) => ({
    name,
    source,
    labelSet: indexIn(sets, labels),
  }));
  const labelSlots = [...sets.keys()].map((labels) => {
    const slots: Record<string, number | string> = { ...labels };
    for (const name in labels) slots[name] = indexIn(values, labels[name] as string);
    return slots as LabelSlots;
  });
  return { layout: { series, labelSlots }, labelValues: [...values.keys()] };
}

/** Numbers the items in the order in which they are first seen. */
export function indexIn<Item>(indexes: Map<Item, number>, item: Item): number {
  const index = indexes.get(item) ?? indexes.size;
  indexes.set(item, index);
  return index;
}

function describes({ layout, labelValues, labelSets }: CheckSeries, readings: readonly Reading[]): boolean {
  if (layout.series.length !== readings.length) return false;
  const verified = labelSets?.slice() ?? [];
  return layout.series.every(({ name, source, labelSet }, index) => {
    const reading = readings[index] as Reading;
    if (reading.name !== name || reading.source !== source) return false;
    if (verified[labelSet] === reading.labels) return true;
    verified[labelSet] = reading.labels;
    return hasLabels(reading.labels, layout.labelSlots[labelSet] as LabelSlots, labelValues);
  });
}

function hasLabels(labels: Labels, slots: LabelSlots, values: readonly string[]): boolean {
  let extraNames = 0;
  for (const name in slots) {
    if (labels[name] !== values[slots[name] as number]) return false;
    extraNames -= 1;
  }
  for (const _name in labels) extraNames += 1;
  return extraNames === 0;
}

export function isSameLabels(before: Labels, next: Labels): boolean {
  if (before === next) return true;
  let extraKeys = 0;
  for (const key in next) {
    if (before[key] !== next[key]) return false;
    extraKeys += 1;
  }
  for (const _key in before) extraKeys -= 1;
  return extraKeys === 0;
}
