import { randomInt } from "node:crypto";
import type { PastJob } from "@ringrift/protocol";
import { addInterval, closeHour, intervalOf } from "./ledger/add-sample.ts";
import { type Block, type BlockHeader, emptyBlock } from "./ledger/block.ts";
import { HourOutcomes } from "./ledger/outcomes.ts";
import { hourOf, hourSeconds, isDay, isSameVersion } from "./ledger/periods.ts";
import type { Sample } from "./sample/sample.ts";
import type { UsageStore } from "./store/usage-store.ts";

const maxUnsavedBlocks = 3;

export type BlockStore = Pick<UsageStore, "headers" | "get" | "put">;

/**
 * Writes the ledger on the leader. After `flush` it holds only a cache, so any server can continue from its
 * own copy. Calls must not overlap, and throw `HistoryError` while the database is unusable.
 */
export class UsageRecorder {
  readonly #store: BlockStore;
  readonly #unsaved = new Map<number, Block>();
  /** The version in which each block was loaded. */
  readonly #bases = new WeakMap<Block, BlockHeader>();
  /** The latest hour, which has a row for every job that has ended in it. */
  #cached: Block | null = null;

  constructor(store: BlockStore) {
    this.#store = store;
  }

  async addSample(sample: Sample): Promise<void> {
    if (this.#unsaved.size === 0) await this.#closeHours(sample.at);
    const previous = await this.#latest(sample.at);
    // The clock was set back, or the previous leader's is ahead.
    if (previous !== null && previous.until >= sample.at) return;
    const interval = intervalOf(sample, previous);
    for (let hour = hourOf(interval.changesFrom); hour <= sample.at; hour += hourSeconds) {
      if (this.#unsaved.size >= maxUnsavedBlocks) await this.flush();
      const isNew = previous === null || hour > previous.id;
      if (isNew && hour < hourOf(interval.from)) continue;
      const known = isNew || hour === previous.id ? previous : await this.#load(hour);
      const block = isNew ? emptyBlock(hour, Math.max(hour, interval.from)) : known;
      if (block === null) continue;
      addInterval(block, interval);
      this.#unsaved.set(hour, block);
    }
  }

  setEndedJobs(hour: number, jobs: readonly PastJob[]): Promise<void> {
    return this.setOutcomes(hour, new HourOutcomes(jobs));
  }

  /** Does nothing for an hour that was not recorded. */
  async setOutcomes(hour: number, outcomes: HourOutcomes): Promise<void> {
    const block = await this.#load(hour);
    if (block !== null && outcomes.applyTo(block)) this.#unsaved.set(hour, block);
  }

  async flush(): Promise<void> {
    for (const [hour, block] of this.#unsaved) {
      const saved = { ...block, revision: block.revision + 1, nonce: randomInt(2 ** 32) };
      await this.#store.put(saved, this.#bases.get(block));
      saved.rows.markSaved();
      if (hour >= (this.#cached?.id ?? 0)) this.#cached = saved;
      this.#unsaved.delete(hour);
    }
  }

  /** After a failover, the better copy of an hour can be the one that ends early. */
  async #closeHours(at: number): Promise<void> {
    const hours = (await this.#store.headers()).filter(({ id }) => !isDay(id) && id <= at);
    for (const [index, { id, until }] of hours.entries()) {
      const end = id + hourSeconds;
      const block = until < end && hours[index + 1]?.since === end ? await this.#load(id) : null;
      if (block === null) continue;
      closeHour(block);
      this.#unsaved.set(id, block);
    }
  }

  async #load(hour: number): Promise<Block | null> {
    const unsaved = this.#unsaved.get(hour);
    if (unsaved !== undefined) return unsaved;
    const block = (await this.#takeCached(hour)) ?? (await this.#store.get(hour));
    if (block !== null) this.#bases.set(block, { ...block });
    return block;
  }

  async #takeCached(hour: number): Promise<Block | null> {
    const cached = this.#cached;
    if (cached?.id !== hour) return null;
    this.#cached = null;
    const stored = (await this.#store.headers()).find(({ id }) => id === hour);
    return isSameVersion(cached, stored) ? cached : null;
  }

  async #latest(at: number): Promise<Block | null> {
    const current = this.#unsaved.get(hourOf(at));
    if (current !== undefined) return current;
    const hours = [...(await this.#store.headers()), ...this.#unsaved.values()]
      // A clock that jumped ahead has filled future hours as a gap. Observed time replaces them.
      .filter(({ id, observed, until }) => !isDay(id) && id <= at && (observed > 0 || until <= at))
      .map(({ id }) => id);
    return hours.length === 0 ? null : await this.#load(Math.max(...hours));
  }
}
