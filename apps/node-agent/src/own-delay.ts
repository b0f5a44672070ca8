// core: pure
import { createFault, type Fault } from "@ringrift/protocol";

/** A time-out of a check says nothing of the host when this program itself was later than this. */
const lateSeconds = 1;
/** Longer than the time between two wake-ups of the event loop. */
const wakeSeconds = 0.5;
/** Late times with shorter breaks between them are one. */
const breakSeconds = 30;
export const reportedSeconds = 120;

/** A call that waits for a thread. */
interface OpenCall {
  readonly since: number;
}

/** When this agent was late: its event loop, or the threads that read files for it. All times are seconds of one clock. */
export class OwnDelay {
  #wokeAt: number;
  #lateSince: number | null = null;
  #lateUntil = Number.NEGATIVE_INFINITY;
  #call: OpenCall | null = null;

  constructor(now: number) {
    this.#wokeAt = now;
  }

  /** To be called whenever the event loop wakes up. @param late by how much it was late */
  wake(now: number, late: number): void {
    this.#look(now);
    if (late >= lateSeconds) this.#note(now - late, now);
    this.#wokeAt = now;
  }

  /** Notes that a thread was asked. @returns what to call at its answer; null while an earlier one has none */
  askThread(now: number): ((now: number) => void) | null {
    if (this.#call !== null) return null;
    this.#call = { since: now };
    return (answeredAt) => {
      this.#look(answeredAt);
      this.#call = null;
    };
  }

  /** Whether the agent was late at any time since then. */
  wasLateSince(since: number, now: number): boolean {
    this.#look(now);
    return this.#lateUntil >= since;
  }

  /** An agent that is late for minutes runs on a host without CPU time to spare. */
  faults(now: number): readonly Fault[] {
    this.#look(now);
    if (this.#lateSince === null || now - this.#lateUntil > breakSeconds) return [];
    if (this.#lateUntil - this.#lateSince < reportedSeconds) return [];
    return [createFault("agent_slow", "node", "Checks are delayed: the agent is starved of CPU time")];
  }

  /** What is late right now: nobody has noted it yet. */
  #look(now: number): void {
    if (now - this.#wokeAt >= wakeSeconds + lateSeconds) this.#note(this.#wokeAt, now);
    if (this.#call !== null && now - this.#call.since >= lateSeconds) this.#note(this.#call.since, now);
  }

  #note(from: number, until: number): void {
    const goesOn = this.#lateSince !== null && from - this.#lateUntil <= breakSeconds;
    // A machine that stood still for minutes is not busy.
    if (!goesOn) this.#lateSince = Math.max(from, until - breakSeconds);
    this.#lateUntil = until;
  }
}
