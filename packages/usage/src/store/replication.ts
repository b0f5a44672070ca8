import { promisify } from "node:util";
import { deflate, inflate } from "node:zlib";
import {
  type BlockVersion,
  blockVersionSchema,
  maxListedBlocks,
  type UsageMessage,
  usagePartLength,
} from "@ringrift/protocol/internal";
import { applyPatch, unpackBlock } from "../ledger/block.ts";
import { foldedVersion, isFolded } from "../ledger/folded-days.ts";
import { hourlySince, isDay, isSameVersion, retainedSince, supersedes } from "../ledger/periods.ts";
import type { BufferedBlocks } from "./buffered-blocks.ts";

const maxBlockBytes = 64 * 1024 * 1024;
const timeoutSeconds = 10;
/** Keeps a backfill within the link's frame budget. */
const pullsPerTick = 50;
/** The most disk space that the job rows of one day take. */
const dayBytes = 8 * 1024 * 1024;

interface ReplicationOptions {
  readonly store: BufferedBlocks;
  /** The disk space for restoring the job rows of folded days. */
  readonly roomBytes: () => number;
  /** Without `to`, sends to all other servers. Messages can be lost. */
  readonly send: (message: UsageMessage, to?: string) => void;
  readonly nowSeconds: () => number;
  readonly wallSeconds: () => number;
}

interface Wanted extends BlockVersion {
  readonly peer: string;
  readonly isDetail: boolean;
  /** This server's copy. */
  readonly base: BlockVersion | undefined;
}

interface Download {
  readonly peer: string;
  readonly id: number;
  readonly version: Wanted;
  data: string;
  requestedAt: number;
}

/** Each server lists its blocks, and the others download those that supersede their own, newest first. */
export class UsageReplication {
  readonly #options: ReplicationOptions;
  readonly #wanted = new Map<number, Wanted>();
  /** A block can change between two parts, so its encoding is kept until the peer has all of it. */
  readonly #uploads = new Map<string, { readonly id: number; readonly data: string }>();
  #download: Download | null = null;
  #pulls = 0;

  constructor(options: ReplicationOptions) {
    this.#options = options;
  }

  /** The IDs of blocks of which another server has better totals. */
  missing(): readonly number[] {
    return [...this.#wanted.values()].flatMap(({ id, isDetail }) => (isDetail ? [] : id));
  }

  async announce(to?: string): Promise<void> {
    const { store, send } = this.#options;
    const blocks = (await store.headers())
      .slice(-maxListedBlocks)
      .map(({ id, observed, revision, nonce }) => ({ id, observed, revision, nonce }));
    send({ kind: "blocks", blocks }, to);
  }

  /** Call it every second. */
  tick(): void {
    const download = this.#download;
    if (download !== null && this.#options.nowSeconds() - download.requestedAt > timeoutSeconds) {
      // Its next announcement, or another server's, requests them again.
      for (const [id, { peer }] of this.#wanted) if (peer === download.peer) this.#wanted.delete(id);
      this.#download = null;
    }
    this.#pulls = 0;
    this.#downloadNext();
  }

  /** @throws Error if the database or a received block is unusable */
  async receive(peer: string, message: UsageMessage): Promise<void> {
    if (message.kind === "blocks") await this.#compare(peer, message.blocks);
    else if (message.kind === "pull") await this.#upload(peer, message);
    else await this.#addPart(peer, message);
    this.#downloadNext();
  }

  async #compare(peer: string, blocks: readonly BlockVersion[]): Promise<void> {
    const own = new Map((await this.#options.store.headers()).map((header) => [header.id, header]));
    const now = this.#options.wallSeconds();
    let room = this.#options.roomBytes();
    for (const block of blocks.toReversed()) {
      const { id } = block;
      const isAuthoritative = id >= retainedSince(now) && isDay(id) === id < hourlySince(now);
      const stored = own.get(id);
      if (!isAuthoritative || !supersedes(block, stored)) continue;
      const isDetail = stored !== undefined && isFolded(stored) && !supersedes(foldedVersion(block), stored);
      if (isDetail) room -= dayBytes;
      if ((!isDetail || room >= 0) && supersedes(block, this.#wanted.get(id)))
        this.#wanted.set(id, { ...block, peer, isDetail, base: stored });
    }
  }

  #downloadNext(): void {
    if (this.#download !== null || this.#pulls >= pullsPerTick) return;
    const next = this.#wanted.get(Math.max(...this.#wanted.keys()));
    if (next === undefined) return;
    this.#download = { peer: next.peer, id: next.id, version: next, data: "", requestedAt: 0 };
    this.#pull(this.#download);
  }

  #pull(download: Download): void {
    this.#pulls += 1;
    download.requestedAt = this.#options.nowSeconds();
    const { id, data, peer, version } = download;
    this.#options.send({ kind: "pull", id, offset: data.length, base: version.base }, peer);
  }

  async #upload(peer: string, { id, offset, base }: Extract<UsageMessage, { kind: "pull" }>): Promise<void> {
    const { store, send } = this.#options;
    if (offset === 0) {
      const json = await store.packed(id, base);
      this.#uploads.set(peer, {
        id,
        data: json === null ? "" : (await promisify(deflate)(json)).toString("base64"),
      });
    }
    const upload = this.#uploads.get(peer);
    if (upload?.id !== id) return;
    const end = offset + usagePartLength;
    const isLast = end >= upload.data.length;
    if (isLast) this.#uploads.delete(peer);
    send({ kind: "part", id, offset, data: upload.data.slice(offset, end), isLast }, peer);
  }

  async #addPart(
    peer: string,
    { id, offset, data, isLast }: Extract<UsageMessage, { kind: "part" }>,
  ): Promise<void> {
    const download = this.#download;
    if (
      download?.peer !== peer ||
      download.id !== id ||
      download.data.length !== offset ||
      offset > maxBlockBytes
    )
      return;
    download.data += data;
    if (!isLast) return this.#pull(download);
    try {
      if (download.data === "") return;
      const json = await promisify(inflate)(Buffer.from(download.data, "base64"), {
        maxOutputLength: maxBlockBytes,
      });
      await this.#save(download.version, JSON.parse(json.toString()));
    } finally {
      // A better copy can have been announced meanwhile.
      if (this.#wanted.get(id) === download.version) this.#wanted.delete(id);
      if (this.#download === download) this.#download = null;
    }
  }

  async #save(wanted: Wanted, json: object): Promise<void> {
    const { store } = this.#options;
    if (!("base" in json)) return await store.put(unpackBlock(json));
    const own = await store.get(wanted.id);
    if (own !== null && isSameVersion(own, blockVersionSchema.parse(json.base)))
      return await store.put(applyPatch(own, json), own);
    // This server's copy has changed since the request, so it needs the whole block.
    this.#wanted.set(wanted.id, { ...(this.#wanted.get(wanted.id) ?? wanted), base: undefined });
  }
}
