import { appendFile } from "node:fs/promises";
import { dirname } from "node:path";
import { readIfExists, replaceFile } from "@ringrift/files";
import { makeDataFolder } from "@ringrift/program/internal";
import type { KnownStart, ListedEvent } from "@ringrift/protocol";
import { errorText, listedEventSchema, parseJson } from "@ringrift/protocol/internal";
import { findEvents } from "./core/event-filter.ts";
import type { EventQuery, EventStore, StoredBefore } from "./event-store.ts";

export interface FileStoreOptions {
  /** Called with a sentence for people: for a file that could not be read, and once for writes that fail, until one succeeds. */
  readonly onProblem: (problem: string, during: "load" | "save") => void;
  /** Events that are kept, 10,000 unless given. The file holds up to twice as many. */
  readonly keep?: number;
}

const retryMs = 10_000;
/** Events that wait for a disk that takes none; then the oldest go. */
const maxWaiting = 1000;

/** Keeps the last events of one host in a plain file, one JSON object a line. What it holds is read from there, not kept in memory. */
export class FileStore implements EventStore {
  readonly #path: string;
  readonly #onProblem: FileStoreOptions["onProblem"];
  readonly #keep: number;
  #waiting: ListedEvent[] = [];
  #lines = 0;
  /** The last event that this process has written. */
  #lastWritten: ListedEvent | undefined;
  /** A crash may have left half a line at the end. */
  #endsCleanly = true;
  #writing: Promise<void> | null = null;
  #failure: string | null = null;
  #retry: ReturnType<typeof setTimeout> | undefined;

  constructor(path: string, { onProblem, keep = 10_000 }: FileStoreOptions) {
    this.#path = path;
    this.#onProblem = onProblem;
    this.#keep = keep;
  }

  async open(): Promise<StoredBefore> {
    const stored = await this.#read().catch((error: unknown) => {
      // Not a `load` problem: nothing is lost, and every query reads the file again.
      this.#onProblem(`Failed to read events from ${this.#path}: ${errorText(error)}.`, "save");
      this.#endsCleanly = false;
      return [];
    });
    const starts = new Map<string, KnownStart>();
    for (const { emitter, start, number: upTo } of stored)
      starts.set(`${emitter}/${start}`, { emitter, start, upTo });
    return { lastSeq: Math.max(0, ...stored.slice(-1).map(({ seq }) => seq)), starts: [...starts.values()] };
  }

  append(events: readonly ListedEvent[]): void {
    this.#waiting.push(...events);
    this.#waiting.splice(0, this.#waiting.length - maxWaiting);
    this.#write();
  }

  async query(query: EventQuery): Promise<readonly ListedEvent[]> {
    return findEvents(await this.#all().catch(() => this.#waiting), query);
  }

  async ofStart(
    emitter: string,
    start: number,
    after: number,
    limit: number,
  ): Promise<readonly ListedEvent[]> {
    const events = await this.#all().catch((error: unknown) => {
      // A server that receives later events never requests the earlier ones again.
      if (after < (this.#lastWritten?.number ?? 0)) throw error;
      return this.#waiting;
    });
    return events
      .filter((event) => event.emitter === emitter && event.start === start && event.number > after)
      .slice(0, limit);
  }

  problem(): string | null {
    return this.#failure;
  }

  async close(): Promise<void> {
    clearTimeout(this.#retry);
    await this.#writing;
  }

  async #all(): Promise<readonly ListedEvent[]> {
    const waiting = [...this.#waiting];
    const stored = (await this.#read()).slice(-this.#keep);
    const lastSeq = stored.at(-1)?.seq ?? 0;
    return [...stored, ...waiting.filter(({ seq }) => seq > lastSeq)];
  }

  #write(): void {
    clearTimeout(this.#retry);
    this.#writing ??= this.#writeWaiting().finally(() => {
      this.#writing = null;
    });
  }

  async #writeWaiting(): Promise<void> {
    while (this.#waiting.length > 0) {
      const events = [...this.#waiting];
      try {
        await makeDataFolder(dirname(this.#path));
        const text = events.map((event) => `${JSON.stringify(event)}\n`).join("");
        await appendFile(this.#path, this.#endsCleanly ? text : `\n${text}`, { mode: 0o600 });
        this.#endsCleanly = true;
        this.#lines += events.length;
        this.#lastWritten = events.at(-1);
        const last = this.#lastWritten?.seq ?? 0;
        this.#waiting = this.#waiting.filter(({ seq }) => seq > last);
        if (this.#lines > 2 * this.#keep) await this.#shorten();
        this.#failure = null;
      } catch (error) {
        const isFirst = this.#failure === null;
        this.#failure = `Failed to write events to ${this.#path}: ${errorText(error)}.`;
        if (isFirst) this.#onProblem(this.#failure, "save");
        // A full disk may have taken half of it; what is written twice counts once.
        this.#endsCleanly = false;
        this.#retry = setTimeout(() => this.#write(), retryMs).unref();
        return;
      }
    }
  }

  async #shorten(): Promise<void> {
    const kept = (await this.#read()).slice(-this.#keep);
    await replaceFile(this.#path, kept.map((event) => `${JSON.stringify(event)}\n`).join(""));
    this.#lines = kept.length;
  }

  /** Skips duplicate and invalid lines. @throws if the file is unreadable */
  async #read(): Promise<readonly ListedEvent[]> {
    const text = (await readIfExists(this.#path)) ?? "";
    this.#endsCleanly = text === "" || text.endsWith("\n");
    const lines = text.split("\n").filter((line) => line !== "");
    this.#lines = lines.length;
    let lastSeq = 0;
    return lines.flatMap((line) => {
      const event = parseLine(line);
      if (event === null || event.seq <= lastSeq) return [];
      lastSeq = event.seq;
      return [event];
    });
  }
}

function parseLine(line: string): ListedEvent | null {
  return listedEventSchema.safeParse(parseJson(line)).data ?? null;
}
