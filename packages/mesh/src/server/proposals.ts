import { setTimeout as sleep } from "node:timers/promises";
import { MeshError } from "@ringrift/mesh-link";
import {
  type Counts,
  type Link,
  limits,
  readSentError,
  TokenBucket,
  tickMs,
  toSentError,
} from "@ringrift/mesh-link/internal";
import { RingRiftError } from "@ringrift/protocol";
import { errorText, type ProposedFrame, type ProposeFrame } from "@ringrift/protocol/internal";
import { type AgreedView, checkAgreed, checkProposal } from "../agreed.ts";
import type { Elector } from "../elector.ts";
import type { MeshOptions } from "../mesh.ts";
import type { ServerLinks } from "./server-links.ts";

/** How often a proposal is tried, since another change may come first. */
const attempts = 3;
/** The end of a proposal's time is reserved for replication and the reply. */
const replyMarginMs = 2_000;

export interface ProposalsOptions {
  readonly mesh: Pick<MeshOptions, "nodeId" | "applyProposal" | "log">;
  readonly voter: string;
  readonly elector: Elector;
  readonly links: Pick<ServerLinks, "of">;
  readonly dropped: Counts;
  /** @throws MeshError `NOT_LEADER` */
  readonly assertLeader: () => void;
  /** Monotonic milliseconds. */
  readonly now: () => number;
}

interface Pending {
  /** The link to the leader, on which the answer comes; null when this server leads. */
  readonly link: Link | null;
  readonly deadline: number;
  readonly resolve: (agreed: AgreedView) => void;
  readonly reject: (error: RingRiftError) => void;
}

/** Sends proposals to the leader. On the leader, applies them one after another. */
export class Proposals {
  readonly #options: ProposalsOptions;
  readonly #pending = new Map<number, Pending>();
  readonly #rate: TokenBucket;
  #nextId = 0;
  #queued = 0;
  /** The end of the newest proposal in the leader's queue. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: ProposalsOptions) {
    this.#options = options;
    this.#rate = new TokenBucket(limits.proposals, options.now());
  }

  propose(proposal: string): Promise<AgreedView> {
    checkProposal(proposal);
    const { elector, voter, links, now } = this.#options;
    const { leader, waiting, etcd, cannotSave, detail } = elector.view();
    const problem = waiting ?? etcd?.problem;
    if (leader === null && cannotSave === true)
      throw noLeader(
        `${detail} It has no leader`,
        "Free up disk space for the data directory, or fix its permissions.",
      );
    if (leader === null) throw noLeader(problem?.summary ?? "The cluster has no leader", problem?.action);
    if (this.#pending.size >= limits.proposalsPending)
      throw full(`${this.#pending.size} proposals are already pending`);
    // Checked here, since a frame that the leader drops would leave the outcome unknown.
    if (!this.#rate.take(now()))
      throw full(`This server exceeded the limit of ${limits.proposals.perSecond} proposals per second`);
    const id = this.#nextId;
    this.#nextId += 1;
    const link =
      leader === voter ? null : links.of(leader).find((each) => each.send({ type: "propose", id, proposal }));
    if (link === undefined) throw noLeader(`Leader ${leader} is unreachable from this server`);
    const outcome = new Promise<AgreedView>((resolve, reject) => {
      this.#pending.set(id, { link, deadline: now() + limits.proposalMs, resolve, reject });
    });
    if (link === null)
      this.#enqueue(proposal).then(
        (agreed) => this.#settle(id, agreed),
        (error: unknown) => this.#settle(id, typed(error)),
      );
    return outcome;
  }

  receive(link: Link, frame: ProposeFrame | ProposedFrame): void {
    if (frame.type === "propose") {
      const { id, proposal } = frame;
      // The answer goes back on this connection only: after a restart the peer uses the same ids
      // for other proposals.
      this.#enqueue(proposal).then(
        ({ value, stamp }) => void link.send({ type: "proposed", id, ok: true, value, stamp }),
        (error: unknown) => void link.send({ type: "proposed", id, ...toSentError(typed(error)) }),
      );
    } else if (this.#pending.get(frame.id)?.link !== link) this.#options.dropped.add("late_outcome");
    else if (frame.ok) this.#settle(frame.id, { value: frame.value, stamp: frame.stamp, confirmed: true });
    else this.#settle(frame.id, readSentError(frame));
  }

  /** Ends proposals that wait for too long, or whose link to the leader is closed. */
  tick(): void {
    const now = this.#options.now();
    for (const [id, { link, deadline }] of this.#pending) {
      if (link?.isOpen === false)
        this.#settle(id, unknownOutcome(`the connection to leader ${link.peer.nodeId} was lost`));
      else if (now >= deadline)
        this.#settle(id, unknownOutcome(`timed out after ${limits.proposalMs / 1000} s`));
    }
  }

  stop(): void {
    for (const id of [...this.#pending.keys()])
      this.#settle(id, unknownOutcome(`${this.#options.mesh.nodeId} was stopped`));
  }

  #settle(id: number, outcome: AgreedView | RingRiftError): void {
    const pending = this.#pending.get(id);
    this.#pending.delete(id);
    if (outcome instanceof RingRiftError) pending?.reject(outcome);
    else pending?.resolve(outcome);
  }

  /** The leader's queue: each proposal is applied to the result of the one before it. */
  async #enqueue(proposal: string): Promise<AgreedView> {
    if (this.#queued >= limits.proposalsQueued) throw full(`${this.#queued} proposals are already pending`);
    const deadline = this.#options.now() + limits.proposalMs;
    this.#queued += 1;
    const turn = this.#last.then(() => this.#carryOut(proposal, deadline));
    this.#last = turn.catch(() => undefined);
    try {
      return await turn;
    } finally {
      this.#queued -= 1;
    }
  }

  async #carryOut(proposal: string, deadline: number): Promise<AgreedView> {
    const { elector, now } = this.#options;
    const { nodeId } = this.#options.mesh;
    for (let attempt = 1; ; attempt += 1) {
      await this.#awaitLease(deadline - replyMarginMs);
      // The sender has given up by now, and may have proposed the opposite since.
      if (now() >= deadline) throw full("The proposal timed out in the queue");
      this.#assertLeader();
      const current = elector.agreed();
      // On an old value the rule could refuse a correct proposal.
      if (!current.confirmed) throw noLeader(`Leader ${nodeId} has not confirmed the replicated state yet`);
      const value = this.#apply(current.value, proposal);
      checkAgreed(value);
      try {
        return await elector.agree(value, current.stamp);
      } catch (error) {
        const moved = error instanceof RingRiftError && error.code === "AGREED_MOVED";
        if (!moved || attempt === attempts) throw error;
      }
    }
  }

  /** A busy leader's lease can lapse for a moment, which is no reason to reject a change. */
  async #awaitLease(until: number): Promise<void> {
    const { elector, voter, now } = this.#options;
    while (!elector.leaseHeld() && elector.view().leader === voter && now() < until) await sleep(tickMs);
  }

  #assertLeader(): void {
    try {
      this.#options.assertLeader();
    } catch {
      throw noLeader(`${this.#options.mesh.nodeId} is not the current leader`);
    }
  }

  #apply(value: string, proposal: string): string {
    const { applyProposal, nodeId, log } = this.#options.mesh;
    if (applyProposal === undefined)
      throw new MeshError(`Leader ${nodeId} does not accept proposals.`, {
        code: "NO_PROPOSALS",
        nextStep: "Run the same version on every server.",
      });
    try {
      return applyProposal(value, proposal);
    } catch (error) {
      if (error instanceof RingRiftError) throw error;
      log("error", "failed to apply proposal", { error: errorText(error) });
      throw new MeshError(`Leader ${nodeId} failed to apply the proposal: ${errorText(error)}`, {
        code: "PROPOSAL_REFUSED",
        nextStep: "See the leader's log for details.",
        cause: error,
      });
    }
  }
}

/** After an unknown error of an elector the outcome is unknown. */
function typed(error: unknown): RingRiftError {
  return error instanceof RingRiftError ? error : unknownOutcome(errorText(error));
}

function noLeader(why: string, nextStep?: string): MeshError {
  return new MeshError(`${why}; nothing was changed.`, {
    code: "NO_LEADER",
    nextStep: nextStep ?? "Try again in a moment; `ringrift leader` shows whether the servers have a quorum.",
  });
}

function unknownOutcome(why: string): MeshError {
  return new MeshError(`The servers did not confirm the change: ${why}.`, {
    code: "NOT_AGREED",
    nextStep: "Check the current state with `ringrift nodes` before retrying.",
  });
}

function full(why: string): MeshError {
  return new MeshError(`${why}; nothing was changed.`, {
    code: "PROPOSALS_FULL",
    nextStep: "Try again in a moment.",
  });
}
