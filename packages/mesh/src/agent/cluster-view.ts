// core: pure

import { compareEpochs, type Epoch, parseEpoch } from "@ringrift/consensus/internal";
import type { GateFrame } from "@ringrift/protocol";
import type { MemberFrame, StatusFrame } from "@ringrift/protocol/internal";

/** An older status is no longer used, milliseconds. */
const staleMs = 5_000;
/** A generation that was silent for this long is over: its servers may have been restored from a backup. */
const generationMs = 30_000;

/** The last status of one server, and when it came. */
export interface ServerMessage {
  readonly voter: string;
  readonly status: StatusFrame;
  readonly epoch: Epoch;
  readonly at: number;
}

export interface KnownMember {
  readonly frame: MemberFrame;
  readonly at: number;
}

/** What an agent knows about the cluster. It uses the status of one server at a time. Instants are monotonic milliseconds. */
export class ClusterView {
  readonly #messages = new Map<string, ServerMessage>();
  /** Members by the server that listed them. */
  readonly #members = new Map<string, Map<string, KnownMember>>();
  /** The server whose status was used last. */
  #lastVoter: string | null = null;
  #lastHeardAt: number | null = null;
  /** The newest decision that any server passed on; it stands for a while when no server is heard. */
  #gate: { readonly gate: GateFrame; readonly decidedAt: number } | null = null;
  /** The highest generation of any server. */
  #generation = 0;

  /** Takes a status. False when it is of an older generation: that server does not know the new elector yet. */
  hear(voter: string, status: StatusFrame, now: number): boolean {
    const epoch = parseEpoch(status.epoch);
    if (epoch.generation < this.#generation && now - (this.#lastHeardAt ?? now) < generationMs) return false;
    this.#generation = epoch.generation;
    this.#messages.set(voter, { voter, status, epoch, at: now });
    this.#lastHeardAt = now;
    this.#hearGate(status.gate, now);
    const known = status.full ? new Map<string, KnownMember>() : (this.#members.get(voter) ?? new Map());
    for (const frame of status.members) known.set(frame.id, { frame, at: now });
    this.#members.set(voter, known);
    return true;
  }

  #hearGate(gate: GateFrame | undefined, now: number): void {
    if (gate === undefined) return;
    const decidedAt = now - gate.ageMs;
    if (this.#gate === null || decidedAt >= this.#gate.decidedAt) this.#gate = { gate, decidedAt };
  }

  /** Whether the pipeline may run, with the age of that decision; null before the first. */
  gate(now: number): GateFrame | null {
    return this.#gate === null ? null : { ...this.#gate.gate, ageMs: now - this.#gate.decidedAt };
  }

  /** The link to the server is gone, so its status is no longer used. */
  forget(voter: string): void {
    this.#messages.delete(voter);
  }

  /** When any server was last heard; null before the first. */
  get lastHeardAt(): number | null {
    return this.#lastHeardAt;
  }

  /**
   * The status to use: a recent one of the newest generation, best from a server that knows a leader and has a quorum, then the
   * one with the highest epoch. Among equal ones the same server as before, since two servers may differ for a moment.
   */
  latest(now: number): ServerMessage | null {
    const last = this.#lastVoter === null ? undefined : this.#messages.get(this.#lastVoter);
    let best: ServerMessage | null = last !== undefined && this.#counts(last, now) ? last : null;
    for (const message of this.#messages.values()) {
      if (this.#counts(message, now) && (best === null || compareMessages(message, best) > 0)) best = message;
    }
    if (best !== null) this.#lastVoter = best.voter;
    return best;
  }

  #counts({ at, epoch }: ServerMessage, now: number): boolean {
    return now - at <= staleMs && epoch.generation === this.#generation;
  }

  /** The list of the server whose status is used; without one, the list that was used last. */
  members(now: number): ReadonlyMap<string, KnownMember> {
    this.latest(now);
    return (this.#lastVoter === null ? undefined : this.#members.get(this.#lastVoter)) ?? new Map();
  }
}

function compareMessages(a: ServerMessage, b: ServerMessage): number {
  return (
    Number(a.status.leaderVoter !== null) - Number(b.status.leaderVoter !== null) ||
    Number(a.status.quorum.held) - Number(b.status.quorum.held) ||
    compareEpochs(a.epoch, b.epoch)
  );
}
