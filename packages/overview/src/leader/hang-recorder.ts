import type { EventLog } from "@ringrift/history";
import { jobKey, runningJobs } from "@ringrift/jobs";
import { describeHang, hangEvents, hasResumed, isHung, readHang } from "@ringrift/jobs/internal";
import type { EventOccurrence } from "@ringrift/protocol";
import type { JobHang } from "@ringrift/protocol/internal";
import type { ClusterStore } from "../state/cluster-store.ts";

const maxHangs = 5000;
/** Longer than a restarted agent needs to detect the hang again, and than a job needs to shut down. */
const clearSeconds = 300;

interface OpenHang {
  readonly hang: JobHang;
  /** When the job was last hung, or not visible. */
  hungAt: number;
  seenAt: number;
}

/** Records hangs and their ends as events, so that they become part of the attempt on every server. */
export class HangRecorder {
  readonly #store: ClusterStore;
  readonly #log: EventLog;
  readonly #emit: (event: EventOccurrence) => void;
  #open: Map<string, OpenHang> | null = null;
  #isLoading = false;

  constructor(store: ClusterStore, log: EventLog, emit: (event: EventOccurrence) => void) {
    this.#store = store;
    this.#log = log;
    this.#emit = emit;
  }

  /** Call it after each evaluation of the cluster. */
  tick(isLeader: boolean): void {
    if (!isLeader) this.#open = null;
    else if (this.#open === null) void this.#load();
    else {
      this.#close(this.#open);
      this.#record(this.#open);
    }
  }

  /** Takes over the hangs that earlier leaders recorded. */
  async #load(): Promise<void> {
    if (this.#isLoading) return;
    this.#isLoading = true;
    await this.#log.opened;
    const events = await this.#log
      .query({ names: hangEvents, limit: maxHangs })
      .catch(() => this.#log.newest);
    const now = this.#store.nowSeconds();
    this.#open = new Map();
    for (const { hasResumed: isOver, ...hang } of events.flatMap((event) => readHang(event) ?? [])) {
      const key = jobKey(hang.job, hang.nodeId);
      if (isOver) this.#open.delete(key);
      else this.#open.set(key, { hang, hungAt: now, seenAt: now });
    }
    this.#isLoading = false;
  }

  #record(open: Map<string, OpenHang>): void {
    const now = this.#store.nowSeconds();
    for (const job of this.#store.hungJobs) {
      const key = jobKey(job.owner, "");
      const before = open.get(key)?.hang;
      if (before === undefined ? open.size >= maxHangs : before.stalled !== null) continue;
      const hang = describeHang(job, now, this.#store.wallSeconds() - now);
      // A rank that exits or disappears during a hang has not caused it.
      const isIdentified = hang?.stalled?.state === "running" || hang?.stalled?.state === "io_wait";
      if (hang === null || (before !== undefined && !isIdentified)) continue;
      open.set(key, { hang, hungAt: now, seenAt: now });
      this.#emit({ name: "JOB_HUNG", data: hang });
    }
  }

  #close(open: Map<string, OpenHang>): void {
    if (open.size === 0) return;
    const store = this.#store;
    const now = store.nowSeconds();
    const hung = new Map(store.hungJobs.map((job) => [jobKey(job.owner, ""), job]));
    const others = new Set([...open.keys()].filter((key) => !hung.has(key)));
    const nodes =
      others.size === 0
        ? []
        : store.ownNodes().filter(({ id, runs }) => runs.some((run) => others.has(jobKey(run, id))));
    const running = runningJobs(nodes, now);
    for (const [key, entry] of open) {
      const job = hung.get(key) ?? running.get(key);
      if (job !== undefined) entry.seenAt = now;
      const isVisible = job?.run.ranks.every(({ isHeard, process }) => isHeard && process !== "ended");
      if (job === undefined || !isVisible || isHung(job.judged)) entry.hungAt = now;
      const isRelaunched = (job?.run.startedAt ?? 0) + store.wallSeconds() - now > entry.hang.detectedAt;
      if (isRelaunched || now - entry.seenAt > clearSeconds) open.delete(key);
      else if (
        (job !== undefined && !hung.has(key) && hasResumed(entry.hang, job)) ||
        now - entry.hungAt > clearSeconds
      ) {
        open.delete(key);
        this.#emit({ name: "JOB_RESUMED", data: entry.hang });
      }
    }
  }
}
