import type { ElectionState } from "@ringrift/consensus";
import { compareStamps, contactAt, noCopy } from "@ringrift/consensus/internal";
import { MeshError } from "@ringrift/mesh-link";
import type { ElectionMessage } from "@ringrift/protocol";
import type { AgreedStamp } from "@ringrift/protocol/internal";
import type { AgreedView } from "../agreed.ts";
import { followersCannotStore } from "./disk-errors.ts";

/** After this many election timeouts with a majority that responds, a write is retracted, or its outcome is unknown. */
const timeouts = { retract: 1, giveUp: 2.5 } as const;

/** A value that the leader writes, until its outcome is known. Instants are monotonic milliseconds. */
export class PendingWrite {
  /** The value that it replaces. */
  readonly previous: string;
  readonly #stamp: AgreedStamp;
  readonly #writtenAt: number;
  /** The servers that may have received it. */
  readonly #reached = new Set<string>();
  /** The servers that lack it, and that no heartbeat can bring it to any more. */
  readonly #cleared = new Set<string>();
  #retractedAt = Number.POSITIVE_INFINITY;

  /** @param state Before the write. */
  constructor({ term, copy }: ElectionState, now: number) {
    this.previous = copy.value;
    this.#stamp = { term, version: copy.version + 1 };
    this.#writtenAt = now;
  }

  /** False if the leader's own disk did not take it. */
  isWritten({ copy }: ElectionState): boolean {
    return compareStamps(copy, this.#stamp) >= 0;
  }

  /** Whether a majority keeps acknowledging heartbeats without storing the write. */
  isStalled(state: ElectionState, now: number): boolean {
    return compareStamps(state.copy, this.#stamp) === 0 && this.#hasWaited(state, timeouts.retract, now);
  }

  /** Whether the leader's copy is the retraction of this write. */
  isRetracted({ role, term, copy }: ElectionState): boolean {
    return role === "leader" && term === this.#stamp.term && copy.version === this.#stamp.version + 1;
  }

  receive(from: string, message: ElectionMessage): void {
    if (message.type !== "lead_reply" || message.term !== this.#stamp.term) return;
    if (message.sentAt > this.#retractedAt && compareStamps(message.stamp ?? noCopy, this.#stamp) !== 0)
      this.#cleared.add(from);
  }

  /**
   * Null while the outcome is open. Call it after every step.
   *
   * @param state Null if the server may not vote.
   */
  outcome(
    state: ElectionState | null,
    linked: ReadonlySet<string>,
    diskProblem: string | undefined,
    now: number,
  ): AgreedView | MeshError | null {
    if (state?.role !== "leader" || state.term !== this.#stamp.term) return unknownOutcome(diskProblem);
    const isRetracted = this.isRetracted(state);
    if (isRetracted) this.#retractedAt = Math.min(this.#retractedAt, now);
    else if (!this.isWritten(state)) return unknownOutcome(diskProblem);
    else if (state.confirmed)
      return { value: state.copy.value, stamp: stampText(state.copy), confirmed: true };
    else for (const peer of linked) this.#reached.add(peer);
    const isCleared = state.voters.every((id) => !this.#reached.has(id) || this.#cleared.has(id));
    if (isRetracted && state.confirmed) return lateMajority();
    if (isRetracted && isCleared) return followersCannotStore(lagging(state, now), true);
    if (!this.#hasWaited(state, timeouts.giveUp, now)) return null;
    return isRetracted
      ? followersCannotStore(lagging(state, now), false)
      : unknownOutcome("Neither a majority nor the leader can write to disk.");
  }

  #hasWaited(state: ElectionState, count: number, now: number): boolean {
    return contactAt(state, now) - this.#writtenAt >= count * state.timing.electionTimeoutMinMs;
  }
}

/** The followers that respond, but lack the leader's copy. */
export function lagging({ voters, acked, holders, timing }: ElectionState, now: number): readonly string[] {
  const since = now - timing.electionTimeoutMinMs;
  return voters.filter((id) => (acked.get(id) ?? since) > since && !holders.has(id));
}

function lateMajority(): MeshError {
  return new MeshError("A majority did not store the change on disk in time; nothing was changed.", {
    code: "NO_LEADER",
    nextStep: "Try again in a moment.",
  });
}

function unknownOutcome(diskProblem: string | undefined): MeshError {
  // A failed save can still have replaced the file, so its outcome is unknown too.
  const message =
    diskProblem === undefined
      ? "The servers did not confirm the change: this server lost leadership before a majority responded."
      : `The leader failed to store the change and reported: ${diskProblem}`;
  const check = "Check the current state with `ringrift nodes` before retrying.";
  const nextStep =
    diskProblem === undefined
      ? check
      : `Free up disk space for that directory, or make it writable. ${check}`;
  return new MeshError(message, { code: "NOT_AGREED", nextStep });
}

export function stampText({ term, version }: AgreedStamp): string {
  return `${term}.${version}`;
}
