import { LongTimer } from "./long-timer.ts";
import { type JobSchedule, nextDueAt, skippedRuns, wasWrong } from "./schedule.ts";

/** The wall clock may be set, so it is read at least this often. */
const longestNapMs = 60_000;

/** What outlives the timer: the time of the schedule that the last run was for. */
export interface JobMemory {
  lastDueMs: number | null;
}

export interface JobTimerListener {
  /** A time of the schedule has come. */
  onDue(): void;
  /** The clock was set back: the next time is another one, as people read it. */
  onMoved(time: string): void;
}

/** Fires at the next time of a schedule, by the wall clock. */
export class JobTimer {
  readonly #schedule: JobSchedule;
  readonly #wallMs: () => number;
  readonly #timer: LongTimer;
  #dueAt: number | null = null;
  readonly #memory: JobMemory;

  constructor(schedule: JobSchedule, wallMs: () => number, memory: JobMemory, listener: JobTimerListener) {
    this.#schedule = schedule;
    this.#wallMs = wallMs;
    this.#memory = memory;
    this.#timer = new LongTimer(() => {
      const dueAt = this.#dueAt;
      if (dueAt === null) return;
      if (this.#wallMs() >= dueAt) {
        memory.lastDueMs = dueAt;
        listener.onDue();
        return;
      }
      this.#setNext();
      if (this.#dueAt !== dueAt) listener.onMoved(this.#nextText());
    });
  }

  get pending(): boolean {
    return this.#timer.pending;
  }

  /** Waits for the next time, and says for people which that is; `busySince` is when the run before it began. */
  arm(busySince: number | null): string {
    this.#setNext();
    const skipped = busySince === null ? 0 : skippedRuns(this.#schedule, busySince, this.#wallMs());
    return skipped === 0
      ? this.#nextText()
      : `${this.#nextText()} (${skipped} skipped during the previous run)`;
  }

  cancel(): void {
    this.#timer.cancel();
  }

  #setNext(): void {
    const now = this.#wallMs();
    const { lastDueMs } = this.#memory;
    if (lastDueMs !== null && wasWrong(lastDueMs, now)) this.#memory.lastDueMs = null;
    this.#dueAt = nextDueAt(this.#schedule, now, this.#memory.lastDueMs);
    if (this.#dueAt !== null) this.#timer.set(Math.max(0, Math.min(this.#dueAt - now, longestNapMs)));
  }

  #nextText(): string {
    if (this.#dueAt === null) return "(none scheduled)";
    return new Date(this.#dueAt).toISOString().replace(".000Z", "Z");
  }
}
