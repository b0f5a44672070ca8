import { mkdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { readIfExistsSync, replaceFile, retryLoad } from "@ringrift/files";
import { errorText, serverListSchema } from "@ringrift/protocol/internal";
import type { MeshOptions } from "../mesh.ts";
import type { Remembered } from "./known-servers.ts";

/** The list that an agent has learnt. It holds for the settings with which it was learnt: others may name another cluster. */
export class ServersFile {
  readonly #path: string;
  readonly #settings: string;
  readonly #log: MeshOptions["log"];
  /** Null for no file. */
  #text: string | null = null;
  /** Set while the file is unreadable. */
  #cancelLoad: (() => void) | null = null;
  #writing: Promise<void> = Promise.resolve();

  constructor({ dataDir, servers, clusterId, log }: MeshOptions) {
    this.#path = join(dataDir, "servers.json");
    this.#settings = [clusterId, ...servers.map(({ url }) => url).sort()].join(" ");
    this.#log = log;
  }

  /** Null also if the file is unreadable. Saving is then suspended until `onLateLoad` is called. */
  read(onLateLoad: (saved: Remembered | null) => void): Remembered | null {
    try {
      this.#text = readIfExistsSync(this.#path);
    } catch (error) {
      this.#log("warn", "failed to read the server list; retrying", { error: errorText(error) });
      this.#cancelLoad = retryLoad(this.#path, String, (result) => {
        this.#cancelLoad = null;
        this.#text = result.state === "loaded" ? result.value : null;
        onLateLoad(this.#parse());
      });
    }
    return this.#parse();
  }

  close(): void {
    this.#cancelLoad?.();
  }

  #parse(): Remembered | null {
    if (this.#text === null) return null;
    try {
      const { format, settings, list, found } = JSON.parse(this.#text);
      if (format !== 1 || withoutTls(settings) !== withoutTls(this.#settings)) return null;
      const isEmpty = Array.isArray(found) && found.length === 0;
      return {
        list: serverListSchema.parse(list),
        found: isEmpty ? [] : serverListSchema.shape.servers.parse(found),
      };
    } catch {
      return null;
    }
  }

  /** Does not wait, since a disk may hang. Null removes the file. */
  keep(remembered: Remembered | null): void {
    // Each election gives the list a new term, which is no reason for thousands of hosts to write.
    const list = remembered && { ...remembered.list, term: 0 };
    const text =
      remembered && `${JSON.stringify({ format: 1, settings: this.#settings, ...remembered, list })}\n`;
    if (text === this.#text || this.#cancelLoad !== null) return;
    this.#text = text;
    this.#writing = this.#writing
      .then(() => (text === this.#text ? this.#write(text) : undefined))
      .catch((error: unknown) =>
        this.#log("warn", "failed to save the server list", { error: errorText(error) }),
      );
  }

  async #write(text: string | null): Promise<void> {
    if (text === null) return await rm(this.#path, { force: true });
    await mkdir(dirname(this.#path), { recursive: true, mode: 0o700 });
    await replaceFile(this.#path, text);
  }
}

/** Turning TLS on or off does not make it another cluster. */
function withoutTls(settings: string): string {
  return settings.replaceAll(" wss://", " ws://");
}
