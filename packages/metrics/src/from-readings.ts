// core: pure

import type { Reading } from "@ringrift/protocol";
import { meaningOf } from "@ringrift/protocol/internal";
import type { MetricFamily, MetricType } from "./metric-family.ts";
import { hasLine, isCounter, type NodeReadings, type NodeText, writeNodeText } from "./node-text.ts";

export interface ReadingsOptions {
  /** Help of readings that the catalogue does not have, by name without prefix. */
  readonly help?: Readonly<Record<string, string>>;
  /** Most series of one node; default 5,000. */
  readonly maxSeriesPerNode?: number;
  /** Most series of all nodes together; default 200,000. */
  readonly maxSeries?: number;
  /** Keeps the lines of each node until it says something else. That saves most of the work for many nodes, and costs memory. */
  readonly keepLines?: boolean;
}

/**
 * Turns readings into families `ringrift_<name>` with the label `node`. Absent values give no series, never a zero. What
 * is over the bounds is left out and counted in `ringrift_dropped_total{what="series"}`, once per call: the last readings of
 * one node, and whole nodes where all together have too many.
 */
export class ReadingsExporter {
  readonly #help: Readonly<Record<string, string>>;
  readonly #maxSeriesPerNode: number;
  readonly #maxSeries: number;
  readonly #keepLines: boolean;
  #dropped = 0;
  /** What was written last, by node; empty where nothing is kept. */
  #texts: ReadonlyMap<string, NodeText> = new Map();

  constructor(options: ReadingsOptions = {}) {
    this.#help = options.help ?? {};
    this.#maxSeriesPerNode = options.maxSeriesPerNode ?? 5000;
    this.#maxSeries = options.maxSeries ?? 200_000;
    this.#keepLines = options.keepLines ?? false;
  }

  /** Series left out so far. */
  get dropped(): number {
    return this.#dropped;
  }

  /** Yields an empty text after each node: the caller may do something else before the next one. */
  *families(nodes: Iterable<NodeReadings>): Generator<"", MetricFamily[]> {
    const texts = new Map<string, NodeText>();
    const byName = new Map<string, string[]>();
    let total = 0;
    const droppedBefore = this.#dropped;
    for (const each of nodes) {
      const { node, valueCount = 0 } = each;
      if (valueCount <= this.#maxSeriesPerNode && total + valueCount > this.#maxSeries) {
        this.#dropped += valueCount;
        yield "";
        continue;
      }
      const all = each.readings;
      const readings = all.length > this.#maxSeriesPerNode ? all.slice(0, this.#maxSeriesPerNode) : all;
      const count = seriesIn(readings);
      const fits = total + count <= this.#maxSeries;
      this.#dropped += (readings === all ? count : seriesIn(all)) - (fits ? count : 0);
      if (!fits) continue;
      total += count;
      const text = writeNodeText({ node, readings }, this.#texts.get(node));
      if (this.#keepLines) texts.set(node, text);
      for (const [name, lines] of text.lines)
        if (byName.get(name)?.push(lines) === undefined) byName.set(name, [lines]);
      yield "";
    }
    // The lines of a page that exceeds a limit are not worth their memory.
    this.#texts = this.#dropped > droppedBefore ? new Map() : texts;
    const what = { labels: { what: "series" }, value: this.#dropped };
    return [
      ...[...byName].map(([name, lines]) => this.#family(name, lines)),
      { name: "ringrift_dropped_total", type: "counter", help: droppedHelp, samples: [what] },
    ];
  }

  #family(name: string, texts: readonly string[]): MetricFamily {
    const own = Object.hasOwn(this.#help, name) ? this.#help[name] : undefined;
    const help = meaningOf(name) ?? own ?? "Metric reported by a node check.";
    return { name: `ringrift_${name}`, type: typeOf(name), help, samples: [], texts };
  }
}

/** Help of `ringrift_dropped_total`. Other parts of a program add series with other values of `what`. */
const droppedHelp = "Items dropped because a limit was reached, by kind.";

function seriesIn(readings: readonly Reading[]): number {
  let count = 0;
  for (let index = 0; index < readings.length; index += 1) {
    const reading = readings[index];
    if (reading !== undefined && hasLine(reading)) count += 1;
  }
  return count;
}

function typeOf(name: string): MetricType {
  if (isCounter(name)) return "counter";
  return name.endsWith("_info") ? "info" : "gauge";
}
