import { HistoryError } from "@ringrift/history/internal";
import type { TaskRunner } from "../tasks/task-runner.ts";
import type { ServerDisk } from "./server-storage.ts";

const intervalMs = 5000;
/** A result expires after this time, because the next probe is stuck. */
const validSeconds = 12;
/** The probe reuses its own block even on a full disk, but a vote needs a new file. */
const voteBytes = 1024 * 1024;

export type WriteState = "working" | "failing" | "unknown";

/** Tests by writing whether this server can store. The outcome of queries plays no part. */
export class WriteProbe {
  readonly #disk: ServerDisk;
  readonly #nowSeconds: () => number;
  #volume: { readonly at: number; readonly isWritable: boolean; readonly hasRoom: boolean };
  #databases: { readonly at: number; readonly state: WriteState } = { at: 0, state: "unknown" };

  constructor(disk: ServerDisk, nowSeconds: () => number) {
    this.#disk = disk;
    this.#nowSeconds = nowSeconds;
    this.#volume = { at: 0, isWritable: false, hasRoom: false };
  }

  addTasks(tasks: TaskRunner): void {
    tasks.every("volume_probe", intervalMs, () => this.#probeVolume());
    tasks.every("database_probe", intervalMs, () => this.#probeDatabases());
  }

  /** Whether a small file, such as a vote, can be saved. */
  isWritable(): boolean {
    return this.#volume.isWritable && this.#nowSeconds() - this.#volume.at < validSeconds;
  }

  state(): WriteState {
    if (!this.isWritable() || !this.#volume.hasRoom) return "failing";
    return this.#nowSeconds() - this.#databases.at < validSeconds ? this.#databases.state : "unknown";
  }

  async #probeVolume(): Promise<void> {
    const { volume } = this.#disk;
    const space = await volume
      .probe()
      .then(volume.space)
      .catch(() => null);
    const hasRoom = space !== null && space.freeBytes >= volume.reserveBytes;
    const isWritable = space !== null && space.freeBytes >= voteBytes;
    this.#volume = { at: this.#nowSeconds(), isWritable, hasRoom };
  }

  async #probeDatabases(): Promise<void> {
    const state = await Promise.all([this.#disk.history.probe(), this.#disk.usage.probe()]).then(
      (): WriteState => "working",
      // A timeout can come from a slow query. A hung disk also stops the volume's probe.
      (error): WriteState =>
        error instanceof HistoryError && error.code === "HISTORY_UNAVAILABLE" ? "failing" : "unknown",
    );
    this.#databases = { at: this.#nowSeconds(), state };
  }
}
