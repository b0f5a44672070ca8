import type { SavedOverview } from "@ringrift/cluster-state/internal";
import { savedOverviewSchema } from "@ringrift/cluster-state/internal";
import { EventLog, MemoryStore, type SqliteStore } from "@ringrift/history";
import { savedOutageSchema } from "@ringrift/notify/internal";
import type { StateFile } from "@ringrift/program";
import { savedScheduledNodesSchema } from "@ringrift/recovery/internal";
import type { UsageStore } from "@ringrift/usage/internal";
import type { ServerDisk, ServerStorage } from "../src/storage/server-storage.ts";
import { after, now } from "./virtual-clock.ts";

const writeSeconds = 0.05;
const noIndex = new Error("The job index is not simulated.");
const never = (): Promise<never> => new Promise(() => undefined);

/** A server's state files and events, which outlive its restarts. Metric history, job records and usage are not stored. */
export class SimulatedDisk {
  readProblem: string | null = null;
  /** The latest period in which less than the reserve was free. */
  fullSince = 0;
  fullUntil = 0;
  readonly #files = new Map<string, unknown>();
  readonly #events = new MemoryStore();
  #crashes = 0;

  get isFull(): boolean {
    return now() < this.fullUntil;
  }

  fill(seconds: number): void {
    if (!this.isFull) this.fullSince = now();
    this.fullUntil = Math.max(this.fullUntil, now() + seconds);
  }

  /** Discards the writes in progress, and all later ones of the same process. */
  crash(): void {
    this.#crashes += 1;
  }

  open(nodeId: string, dataDir: string): ServerStorage {
    const disk = this.#space();
    const store: SqliteStore = Object.assign(this.#events, {
      addMinute: () => undefined,
      series: never,
      runs: never,
      space: disk.history,
      problem: () => (this.isFull ? "The disk is full." : null),
      jobIndex: () => jobs,
    });
    // Without an index, job queries read the events.
    const jobs = {
      update: () => Promise.reject(noIndex),
      scan: async function* () {},
    };
    const usage: Partial<UsageStore> = {
      exclusive: never,
      headers: never,
      get: never,
      close: async () => undefined,
    };
    return {
      dataDir,
      damaged: [],
      cluster: { ...this.#file("cluster", parseOverview), readProblem: () => this.readProblem },
      outage: this.#file("outage", savedOutageSchema.parse),
      scheduledNodes: this.#file("scheduled-nodes", savedScheduledNodesSchema.parse),
      store,
      jobs,
      disk,
      handover: this.#file("handover", (saved) => saved),
      usage: usage as UsageStore,
      events: new EventLog({ emitter: nodeId, start: Date.now(), store, wallSeconds: now }),
    };
  }

  #space(): ServerDisk {
    const probe = async (): Promise<void> => undefined;
    const database = { size: never, shrink: never, rebuild: never, probe };
    return {
      volume: {
        reserveBytes: 64e6,
        space: async () => ({ volumeBytes: 1e9, freeBytes: this.isFull ? 30e6 : 1e9 }),
        stored: never,
        deleteBadCopy: never,
        probe,
      },
      history: { ...database, drop: never, dropped: never },
      usage: { ...database, foldJobs: never, foldedUntil: never },
    };
  }

  #file<Value>(name: string, parse: (saved: Value) => Value): StateFile<Value> {
    const crashes = this.#crashes;
    let pending: Value | null = null;
    const write = (): void => {
      if (pending !== null && crashes === this.#crashes) this.#files.set(name, pending);
      pending = null;
    };
    return {
      load: () => (this.#files.has(name) ? parse(JSON.parse(JSON.stringify(this.#files.get(name)))) : null),
      save: (value) => {
        if (pending === null) after(writeSeconds, write);
        pending = value;
      },
      problem: () => null,
      flushed: async () => write(),
    };
  }
}

/** The complete view is stored beside the schema's truncated one. */
function parseOverview(saved: SavedOverview): SavedOverview {
  const { decided, ...rest } = savedOverviewSchema.parse(saved);
  return { ...rest, decided: decided && { ...decided, whole: saved.decided?.whole } };
}
