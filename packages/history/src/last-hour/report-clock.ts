// core: pure
import type { CheckReport, NodeReport } from "@ringrift/protocol";
import type { RunTime } from "./byte-rate.ts";

/** Reports that waited on their way come all at once. What stays late for so long comes from a clock that is behind. */
const lateForSeconds = 5;
/** Servers pass on reports of an earlier start for a moment. */
const formerStartSeconds = 30;
/** Runs that are closer together count as one. */
const sameRunSeconds = 0.5;

/** Says which reports and runs of one node are new, and when they were by the server's clock. */
export class ReportClock {
  #startedAt: number | null = null;
  #formerStart: number | null = null;
  #seq = 0;
  #sentAt = 0;
  #receivedAt = 0;
  /** How far the server's clock is ahead of the node's, by the fastest report. */
  #aheadSeconds = 0;
  /** Since when all reports took longer than the fastest one. */
  #lateSince: number | null = null;
  readonly #runs: Record<string, RunTime> = {};

  get receivedAt(): number {
    return this.#receivedAt;
  }

  /** @returns `first` for the first report of a start of the agent; `old` for one that a newer one has overtaken */
  take({ startedAt, seq, sentAt }: NodeReport, wallSeconds: number): "first" | "next" | "old" {
    const isFirst = startedAt !== this.#startedAt;
    if (!isFirst && seq <= this.#seq) return "old";
    if (startedAt === this.#formerStart && wallSeconds - this.#receivedAt < formerStartSeconds) return "old";
    if (isFirst) this.#formerStart = this.#startedAt;
    const aheadSeconds = wallSeconds - sentAt;
    const isOnTime = aheadSeconds < this.#aheadSeconds + 1;
    const wasSetBack =
      sentAt < this.#sentAt || wallSeconds - (this.#lateSince ?? wallSeconds) >= lateForSeconds;
    if (isFirst || wasSetBack || aheadSeconds < this.#aheadSeconds) this.#aheadSeconds = aheadSeconds;
    this.#lateSince = isFirst || wasSetBack || isOnTime ? null : (this.#lateSince ?? wallSeconds);
    this.#startedAt = startedAt;
    this.#seq = seq;
    this.#sentAt = sentAt;
    this.#receivedAt = wallSeconds;
    return isFirst ? "first" : "next";
  }

  /** When a check of the last report ran. Null for a run that is known: a full report repeats the last run of each check. */
  newRun({ check, observedAt }: CheckReport): RunTime | null {
    const run = {
      observedAt,
      heardAt: this.#receivedAt - (this.#sentAt - observedAt),
      at: Math.min(this.#receivedAt, observedAt + this.#aheadSeconds),
    };
    const last = this.#runs[check];
    // An agent whose clock was set gives the same run another time.
    const isKnown =
      last !== undefined &&
      Math.min(Math.abs(run.at - last.at), Math.abs(observedAt - last.observedAt)) < sameRunSeconds;
    if (isKnown) return null;
    this.#runs[check] = run;
    return run;
  }
}
