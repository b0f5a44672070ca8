import { HistoryError } from "@ringrift/history/internal";
import type { BlockVersion } from "@ringrift/protocol/internal";
import { type Block, type BlockHeader, packRows, unpackBlock } from "../ledger/block.ts";
import { isDay, supersedes } from "../ledger/periods.ts";
import type { UsageStore } from "./usage-store.ts";

const maxBufferedHours = 24;

/**
 * The stored blocks, overlaid with the latest hours that the disk has rejected. A leader with a full disk therefore
 * keeps recording, and the other servers can still download and store its records.
 */
export class BufferedBlocks {
  readonly #store: UsageStore;
  readonly #buffer = new Map<number, { readonly header: BlockHeader; readonly json: string }>();

  constructor(store: UsageStore) {
    this.#store = store;
  }

  async headers(): Promise<readonly BlockHeader[]> {
    const stored = await this.#store.headers();
    return [
      ...stored.filter(({ id }) => !this.#buffer.has(id)),
      ...Array.from(this.#buffer.values(), ({ header }) => header),
    ].sort((a, b) => a.id - b.id);
  }

  async get(id: number): Promise<Block | null> {
    const json = this.#buffer.get(id)?.json;
    return json === undefined ? await this.#store.get(id) : unpackBlock(JSON.parse(json));
  }

  async packed(id: number, base?: BlockVersion): Promise<string | null> {
    return this.#buffer.get(id)?.json ?? (await this.#store.packed(id, base));
  }

  /** If the disk rejects an hour, the error surfaces in the next `flush`. */
  async put(block: Block, base?: BlockVersion): Promise<void> {
    try {
      await this.#write(block, base);
    } catch (error) {
      if (!(error instanceof HistoryError) || error.code === "HISTORY_REFUSED" || isDay(block.id))
        throw error;
      const { rows, state, ...header } = block;
      if (supersedes(block, this.#buffer.get(block.id)?.header))
        this.#buffer.set(block.id, {
          header,
          json: JSON.stringify({ ...header, state, rows: packRows(rows) }),
        });
      if (this.#buffer.size > maxBufferedHours) this.#buffer.delete(Math.min(...this.#buffer.keys()));
    }
  }

  /** @throws HistoryError while the disk rejects the buffered hours */
  async flush(): Promise<void> {
    for (const { json } of this.#buffer.values()) await this.#write(unpackBlock(JSON.parse(json)));
  }

  async #write(block: Block, base?: BlockVersion): Promise<void> {
    await this.#store.put(block, base);
    const buffered = this.#buffer.get(block.id);
    if (buffered !== undefined && !supersedes(buffered.header, block)) this.#buffer.delete(block.id);
  }
}
