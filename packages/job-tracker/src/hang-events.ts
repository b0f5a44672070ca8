import { jobKey, type RunningJob } from "@ringrift/jobs";
import { describeHang, hangEvents, hasResumed, isTentative, readHang } from "@ringrift/jobs/internal";
import type { JobHang } from "@ringrift/protocol/internal";
import { clockSlackSeconds, startedAfter } from "./core/attempt.ts";
import type { JobSnapshot } from "./job-snapshot.ts";
import type { TrackerOptions } from "./tracker-options.ts";

const maxHangs = 5000;
/** Longer than a restarted agent needs to detect the hang again, and than a job needs to shut down. */
const clearSeconds = 300;

interface OpenHang {
  readonly hang: JobHang;
  /** When the job was last hung, or not visible. */
  hungAt: number;
  seenAt: number;
}

/** Records hangs and their ends as events during one term, so that they become part of the attempt on every server. */
export class HangEvents {
  readonly #options: TrackerOptions;
  readonly #open = new Map<string, OpenHang>();
  #isLoaded = false;

  constructor(options: TrackerOptions) {
    this.#options = options;
    void this.#load();
  }

  step(hung: readonly RunningJob[], snapshot: () => JobSnapshot): void {
    if (!this.#isLoaded) return;
    if (this.#open.size > 0) this.#close(snapshot());
    for (const job of hung) this.#record(job);
  }

  /** Takes over the hangs that earlier leaders recorded. */
  async #load(): Promise<void> {
    const { eventLog, nowSeconds } = this.#options;
    await eventLog.opened;
    const events = await eventLog.query({ names: hangEvents, limit: maxHangs }).catch(() => eventLog.newest);
    for (const { hasResumed: isOver, ...hang } of events.flatMap((event) => readHang(event) ?? [])) {
      if (isOver) this.#open.delete(jobKey(hang.job, ""));
      else this.#open.set(jobKey(hang.job, ""), { hang, hungAt: nowSeconds(), seenAt: nowSeconds() });
    }
    this.#isLoaded = true;
  }

  #record(job: RunningJob): void {
    const { nowSeconds, wallSeconds, emit } = this.#options;
    const [now, key] = [nowSeconds(), jobKey(job.owner, "")];
    const before = this.#open.get(key)?.hang;
    if (before === undefined ? this.#open.size >= maxHangs : before.stalled !== null) return;
    const hang = describeHang(job, now, wallSeconds() - now);
    // A rank that exits or disappears during a hang has not caused it.
    const isIdentified = hang?.stalled?.state === "running" || hang?.stalled?.state === "io_wait";
    if (hang === null) return;
    const isStronger = before !== undefined && isTentative(before) && !isTentative(hang);
    if (before !== undefined && !isIdentified && !isStronger) return;
    this.#open.set(key, { hang, hungAt: now, seenAt: now });
    emit({ name: isTentative(hang) ? "JOB_MAY_BE_STUCK" : "JOB_HUNG", data: hang });
  }

  #close(snapshot: JobSnapshot): void {
    const now = this.#options.nowSeconds();
    const running = snapshot.running((run) => this.#open.has(jobKey(run, "")));
    for (const [key, entry] of this.#open) {
      const job = running.get(key);
      const live = job && snapshot.job(job.owner, running).live;
      if (job !== undefined) entry.seenAt = now;
      const isVisible = job?.run.ranks.every(({ isHeard, process }) => isHeard && process !== "ended");
      if (!isVisible || live?.phase === "hung") entry.hungAt = now;
      const hasProgress = job !== undefined && live?.phase !== "hung" && hasResumed(entry.hang, job);
      if (startedAfter(live, entry.hang.detectedAt - clockSlackSeconds) || now - entry.seenAt > clearSeconds)
        this.#open.delete(key);
      else if (hasProgress || now - entry.hungAt > clearSeconds) {
        this.#open.delete(key);
        this.#options.emit({ name: "JOB_RESUMED", data: entry.hang });
      }
    }
  }
}
