import { setImmediate as nextTurn } from "node:timers/promises";
import { contentTypeOf, type ExpositionFormat, expositionParts } from "./exposition.ts";
import type { ReadingsExporter } from "./from-readings.ts";
import type { MetricFamily } from "./metric-family.ts";
import { negotiate } from "./negotiate.ts";
import type { NodeReadings } from "./node-text.ts";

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

const blockLength = 128 * 1024;
/** So long it writes before everything else in the program has its turn. */
const turnMs = 3;
/** On a busy event loop, a turn takes up to this share of the time that it waited, or scrapes would time out. */
const shareOfWait = 0.25;
const longestTurnMs = 100;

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
    const page = this.#write(format, withReadings).finally(() => this.#unfinished.delete(key));
    this.#pages.set(key, page);
    return page;
  }

  /** A page that is being written stays until the next call: who waits for it shall not wait for another one. */
  clear(): void {
    for (const key of this.#pages.keys()) if (!this.#unfinished.has(key)) this.#pages.delete(key);
  }

  async #write(format: ExpositionFormat, withReadings: boolean): Promise<WrittenPage> {
    const blocks: Uint8Array<ArrayBuffer>[] = [];
    let block = Buffer.alloc(0);
    let length = 0;
    let turnUntil = performance.now() + turnMs;
    for (const part of this.#parts(format, withReadings)) {
      const bytes = Buffer.byteLength(part);
      if (length + bytes > block.length) {
        if (length > 0) blocks.push(block.subarray(0, length));
        block = Buffer.allocUnsafeSlow(Math.max(blockLength, bytes));
        length = 0;
      }
      if (bytes > 0) length += block.write(part, length);
      const pausedAt = performance.now();
      if (pausedAt < turnUntil) continue;
      await nextTurn();
      const now = performance.now();
      turnUntil = now + Math.min(longestTurnMs, Math.max(turnMs, (now - pausedAt) * shareOfWait));
    }
    if (length > 0) blocks.push(block.subarray(0, length));
    return { contentType: contentTypeOf(format), blocks };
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
