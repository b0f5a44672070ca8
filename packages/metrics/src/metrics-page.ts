import { contentTypeOf, type ExpositionFormat, expositionParts } from "./exposition.ts";
import type { ReadingsExporter } from "./from-readings.ts";
import type { MetricFamily } from "./metric-family.ts";
import { negotiate } from "./negotiate.ts";
import type { NodeReadings } from "./node-text.ts";
import { encodeBlocks } from "./turns.ts";

export interface MetricsPageSources {
  /** Everything but the readings of nodes. */
  readonly families: readonly (() => Iterable<MetricFamily>)[];
  readonly exporter: ReadingsExporter;
  readings(): Iterable<NodeReadings>;
}

/** A page in blocks that are sent one after the other. */
export interface WrittenPage {
  readonly contentType: string;
  readonly blocks: readonly Uint8Array<ArrayBuffer>[];
}

/**
 * The page of `/metrics`, written once and given to every scraper until something changed. Call `clear` on the program's
 * tick, so that no page is older than that. Without requests, nothing is written.
 *
 * @example
 * const page = new MetricsPage({ families: [families], exporter: new ReadingsExporter(), readings: () => [] });
 * setInterval(() => page.clear(), 1000);
 * const { contentType, blocks } = await page.read("text/plain");
 */
export class MetricsPage {
  readonly #sources: MetricsPageSources;
  readonly #pages = new Map<string, Promise<WrittenPage>>();
  readonly #unfinished = new Set<string>();

  constructor(sources: MetricsPageSources) {
    this.#sources = sources;
  }

  /**
   * The page in the format that the Accept header prefers.
   *
   * @param withReadings False leaves out the readings of nodes: of a large cluster, they are nearly all of the page.
   */
  read(accept: string | undefined, withReadings: boolean = true): Promise<WrittenPage> {
    const format = negotiate(accept);
    const key = `${format} ${withReadings}`;
    const known = this.#pages.get(key);
    if (known !== undefined) return known;
    this.#unfinished.add(key);
    const page = encodeBlocks(this.#parts(format, withReadings))
      .then((blocks) => ({ contentType: contentTypeOf(format), blocks }))
      .finally(() => this.#unfinished.delete(key));
    this.#pages.set(key, page);
    return page;
  }

  /** A page that is being written stays until the next call: who waits for it shall not wait for another one. */
  clear(): void {
    for (const key of this.#pages.keys()) if (!this.#unfinished.has(key)) this.#pages.delete(key);
  }

  *#parts(format: ExpositionFormat, withReadings: boolean): Generator<string, void> {
    const { families, exporter, readings } = this.#sources;
    const all: MetricFamily[] = [];
    for (const source of families)
      for (const family of source()) {
        all.push(family);
        yield "";
      }
    if (withReadings) for (const family of yield* exporter.families(readings())) all.push(family);
    yield* expositionParts(all, format);
  }
}
