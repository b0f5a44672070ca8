import { setTimeout as sleep } from "node:timers/promises";
import { type ElectionState, leaseHeld } from "@ringrift/consensus";
import {
  compareStamps,
  countQuorum,
  type Epoch,
  kindOf,
  majority,
  mayWrite,
  missing,
  noCopy,
  type Quorum,
  votersOf,
} from "@ringrift/consensus/internal";
import { MeshError } from "@ringrift/mesh-link";
import type { ElectionMessage } from "@ringrift/protocol";
import type { AgreedView } from "../agreed.ts";
import type { Elector, ElectorView } from "../elector.ts";
import { followersCannotStore, leaderCannotStore } from "./disk-errors.ts";
import { DurableVoter } from "./durable-voter.ts";
import { lagging, PendingWrite, stampText } from "./pending-write.ts";

/** Longest wait at a stop for another server to take the lead. */
const handOverMs = 300;

/** Votes over the mesh, and leads alone where there is one voter. */
export class MeshElector extends DurableVoter implements Elector {
  /** The latest write. */
  #write: PendingWrite | null = null;
  /** Null once its outcome has been reported. */
  #settle: ((outcome: AgreedView | MeshError) => void) | null = null;

  view(): ElectorView {
    const state = this.able()?.state ?? null;
    const leader = state?.leaderId ?? null;
    const { self, mayVote } = this.options;
    const quorum = countQuorum(votersOf(this.list), [self, ...[...this.linked].filter(mayVote)]);
    // A follower expects its leader to step down without a majority. A leader sees at once that its
    // connections ended.
    const known = leader !== null && (leader === self ? quorum.held : this.linked.has(leader));
    return {
      leader: known ? leader : null,
      epoch:
        this.voting === null
          ? this.readOnlyEpoch
          : { generation: this.voting.files.generation.value, term: this.voting.state?.term ?? 0 },
      quorum,
      leaseAgeMs: state === null ? null : leaseAgeMs(state, this.options.now()),
      detail: this.#detail(quorum),
      cannotSave: this.refusal !== null,
      damagedFiles: this.damagedFiles,
    };
  }

  leaseHeld(): boolean {
    const state = this.able()?.state ?? null;
    return state !== null && this.view().quorum.held && leaseHeld(state, this.options.now());
  }

  agreed(): AgreedView {
    const state = this.voting?.state ?? null;
    const own = state?.copy ?? noCopy;
    const copy = this.readOnlyCopy && compareStamps(this.readOnlyCopy, own) > 0 ? this.readOnlyCopy : own;
    // A retraction repeats the value that a majority has confirmed.
    const confirmed = state !== null && (state.confirmed || copy !== own || this.#isRetracting(state));
    // A leader sends its copy with its first heartbeat, so a follower without a copy knows that
    // there is none.
    const known = this.view().leader !== null && (confirmed || copy.term === 0);
    return { value: copy.value, stamp: stampText(copy), confirmed: known };
  }

  async agree(value: string, over: string): Promise<AgreedView> {
    const state = this.able()?.state ?? null;
    const now = this.options.now();
    if (state !== null && this.#isRetracting(state)) throw followersCannotStore(lagging(state, now), true);
    if (state === null || !this.leaseHeld() || !mayWrite(state, now))
      throw new MeshError("This server does not hold the leader lease; nothing was changed.", {
        code: "NO_LEADER",
        nextStep: "Try again in a moment.",
      });
    if (stampText(state.copy) !== over)
      throw new MeshError(
        `The replicated state has advanced to version ${stampText(state.copy)}; nothing was changed.`,
        {
          code: "AGREED_MOVED",
          nextStep: "Read the current state before retrying.",
        },
      );
    this.#write = new PendingWrite(state, now);
    const outcome = new Promise<AgreedView>((resolve, reject) => {
      this.#settle = (result) => (result instanceof MeshError ? reject(result) : resolve(result));
    });
    this.step({ type: "write", value });
    return outcome;
  }

  override tick(graceMs = 0): void {
    super.tick(graceMs);
    const state = this.able()?.state ?? null;
    if (state !== null && this.#settle !== null && this.#write?.isStalled(state, this.options.now()))
      this.step({ type: "retract", value: this.#write.previous });
  }

  override receive(from: string, message: ElectionMessage): void {
    this.#write?.receive(from, message);
    super.receive(from, message);
  }

  #isRetracting(state: ElectionState): boolean {
    return !state.confirmed && this.#write?.isRetracted(state) === true;
  }

  hearEpoch({ generation }: Epoch): void {
    const own = this.voting?.files.generation;
    if (own === undefined || this.refusal !== null) return;
    // One server or several: the list decides that, and a change of it reaches them one after the other.
    if (kindOf(generation) !== "etcd" && kindOf(generation) !== own.kind) return;
    let isNew = false;
    this.onDisk(() => {
      isNew = own.hear(generation);
    });
    if (!isNew) return;
    const { overtakenBy } = own;
    if (overtakenBy !== null) {
      this.options.log(
        "error",
        "other servers use a different elector; this server is excluded from elections",
        {
          elector: this.kind,
          others: overtakenBy,
          nextStep: "Set the same RINGRIFT_ELECTOR on every server and restart this one.",
        },
      );
    }
    this.onChange();
  }

  async resign(): Promise<void> {
    const { self, now } = this.options;
    const leads = (): boolean => this.able()?.state?.leaderId === self;
    if (!leads() || this.linked.size === 0) return;
    this.step({ type: "transfer", unwanted: this.options.unwanted() });
    const deadline = now() + handOverMs;
    // The successor needs this server's vote, so this server must still run.
    const succeeded = (): boolean => !leads() && (this.able()?.state?.leaderId ?? null) !== null;
    while (!succeeded() && now() < deadline) await sleep(5);
  }

  /** Does nothing unless this server leads and that voter responds. */
  transferTo(voter: string): void {
    this.step({ type: "transfer", unwanted: votersOf(this.list).filter((id) => id !== voter) });
  }

  protected onStep(): void {
    const [write, settle, state] = [this.#write, this.#settle, this.able()?.state ?? null];
    if (write === null || settle === null) return;
    const { dataDir, now } = this.options;
    const outcome =
      state !== null && this.declined !== null && !write.isWritten(state)
        ? leaderCannotStore(dataDir, this.declined.error)
        : write.outcome(state, this.linked, this.refusal?.why, now());
    if (outcome === null) return;
    this.#settle = null;
    settle(outcome);
    if (outcome instanceof MeshError) this.onChange();
  }

  #detail({ have, need }: Quorum): string {
    if (this.refusal !== null) return this.refusal.why;
    const overtakenBy = this.voting?.files.generation.overtakenBy ?? null;
    if (overtakenBy !== null) return `other servers have switched to the ${overtakenBy} elector`;
    const unheard = this.voting?.joiningVoter ? missing(this.voting.joiningVoter) : 0;
    if (unheard > 0)
      return `This server has no saved vote. It can vote once ${unheard} more of the servers respond.`;
    return `${have} of ${this.list.servers.length} voters reachable, ${need} needed`;
  }
}

/**
 * Leader: age of the newest heartbeat that a majority acknowledged. Null for others and before the
 * first one.
 */
function leaseAgeMs({ role, self, voters, acked }: ElectionState, now: number): number | null {
  if (role !== "leader") return null;
  const newestFirst = voters
    .map((id) => (id === self ? now : (acked.get(id) ?? Number.NEGATIVE_INFINITY)))
    .sort((a, b) => b - a);
  const at = newestFirst[majority(voters.length) - 1] ?? Number.NEGATIVE_INFINITY;
  return Number.isFinite(at) ? now - at : null;
}
