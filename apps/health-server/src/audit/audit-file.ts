import { type Stats, statSync } from "node:fs";
import { readFile, stat, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { readIfExistsSync, replaceFile, retryLoad } from "@ringrift/files";
import { makeDataFolder } from "@ringrift/program/internal";
import { type AuditEntry, auditEntrySchema, errorText, parseJson } from "@ringrift/protocol/internal";
import { AuditTable } from "./audit-table.ts";

const entriesPerChunk = 500;

/** An audit table that is persisted as JSON Lines. Writes never block a request. */
export class AuditFile {
  readonly table: AuditTable;
  /** As of the last load. */
  unreadableLines = 0;
  readonly #path: string;
  readonly #limit: number;
  readonly #warn: (text: string) => void;
  #pending: AuditEntry[] = [];
  #lines = 0;
  /** Identifies the file as this process left it. */
  #signature = "";
  /** False if the file may end in a partial line. */
  #endsCleanly = true;
  #writing: Promise<void> | null = null;
  #readProblem: string | null = null;
  #writeProblem: string | null = null;

  constructor(path: string, limit: number, warn: (text: string) => void) {
    this.table = new AuditTable(limit);
    this.#path = path;
    this.#limit = limit;
    this.#warn = warn;
    this.#load();
  }

  /** False while the table lacks the stored entries. */
  get isLoaded(): boolean {
    return this.#readProblem === null;
  }

  get isEmpty(): boolean {
    return this.#lines === 0;
  }

  problem(): string | null {
    return this.#writeProblem ?? this.#readProblem;
  }

  /** Returns how many of the entries were new. */
  add(entries: readonly AuditEntry[]): number {
    const added = entries.filter((entry) => this.table.add(entry));
    this.#pending.push(...added);
    this.#pending.splice(0, this.#pending.length - this.#limit);
    void this.flush();
    return added.length;
  }

  /** Also retries a failed write. Never rejects. */
  async flush(): Promise<void> {
    if (this.#pending.length > 0) this.#writing ??= this.#write();
    await this.#writing;
  }

  /** Writes entries again if the file was deleted, replaced or edited. Never rejects. */
  async verify(): Promise<void> {
    if (this.table.size > 0) this.#writing ??= this.#write();
    await this.#writing;
  }

  async #requeueLost(): Promise<void> {
    const signature = signatureOf(await stat(this.#path).catch(unlessMissing));
    if (!this.isLoaded || signature === this.#signature) return;
    const text = (await readFile(this.#path, "utf8").catch(unlessMissing)) ?? "";
    const stored = new Set(this.#merge(text).map(keyOf));
    const queued = this.#pending.length;
    this.#pending = this.table.all().filter((entry) => !stored.has(keyOf(entry)));
    this.#signature = signature;
    if (this.#pending.length > queued)
      this.#warn(`Entries were removed from ${this.#path}. Writing them again.`);
  }

  async #write(): Promise<void> {
    try {
      await makeDataFolder(dirname(this.#path));
      await this.#requeueLost();
      while (this.#pending.length > 0)
        try {
          await this.#append(this.#pending.slice(0, entriesPerChunk));
        } finally {
          this.#signature = signatureOf(await stat(this.#path).catch(unlessMissing));
        }
      this.#writeProblem = null;
    } catch (error) {
      const problem = `Failed to write the audit log to ${this.#path}: ${errorText(error)}.`;
      if (this.#writeProblem === null) this.#warn(problem);
      this.#writeProblem = problem;
      this.#endsCleanly = false;
    }
    this.#writing = null;
  }

  async #append(entries: readonly AuditEntry[]): Promise<void> {
    const maxLines = 1.5 * this.#limit;
    if (!this.isLoaded && this.#lines > maxLines)
      throw new Error("it cannot be compacted while it is unreadable");
    await writeFile(this.#path, [this.#endsCleanly ? "" : "\n", ...chunks(entries)].join(""), {
      mode: 0o600,
      flush: true,
      flag: "a",
    });
    this.#endsCleanly = true;
    const written = new Set(entries);
    this.#pending = this.#pending.filter((entry) => !written.has(entry));
    this.#lines += entries.length;
    if (this.#lines <= maxLines || !this.isLoaded) return;
    const kept = this.table.all();
    await replaceFile(this.#path, chunks(kept));
    this.#lines = kept.length;
  }

  /** Synchronous, because sign-outs must be known before the first request. */
  #load(): void {
    try {
      this.#restore(readIfExistsSync(this.#path) ?? "");
      if (this.#lines > 0) this.#signature = signatureOf(statSync(this.#path));
    } catch (error) {
      this.#readProblem = `Failed to read the audit log from ${this.#path}: ${errorText(error)}.`;
      this.#warn(this.#readProblem);
      this.#endsCleanly = false;
      retryLoad(this.#path, String, (result) => this.#restore(result.state === "loaded" ? result.value : ""));
    }
  }

  #restore(text: string): void {
    const { length } = this.#merge(text);
    this.#readProblem = null;
    this.unreadableLines = this.#lines - length;
    if (this.unreadableLines > 0)
      this.#warn(`Skipped unreadable lines in ${this.#path}: ${this.unreadableLines}.`);
  }

  /** Adds the file's entries to the table, and returns them. */
  #merge(text: string): readonly AuditEntry[] {
    const lines = text.split("\n").filter((line) => line !== "");
    const entries = lines.flatMap((line) => auditEntrySchema.safeParse(parseJson(line)).data ?? []);
    for (const entry of entries) this.table.add(entry);
    this.#lines = lines.length;
    this.#endsCleanly &&= text === "" || text.endsWith("\n");
    return entries;
  }
}

function keyOf({ source, seq }: AuditEntry): string {
  return `${source} ${seq}`;
}

function signatureOf(stats: Stats | undefined): string {
  return stats === undefined ? "" : `${stats.ino} ${stats.size} ${stats.mtimeMs}`;
}

function unlessMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== "ENOENT") throw error;
}

function* chunks(entries: readonly AuditEntry[]): Generator<string> {
  for (let start = 0; start < entries.length; start += entriesPerChunk)
    yield entries
      .slice(start, start + entriesPerChunk)
      .map((entry) => `${JSON.stringify(entry)}\n`)
      .join("");
}
