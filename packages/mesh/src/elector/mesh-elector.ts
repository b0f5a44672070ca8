import { type AgreedStamp, type ElectionMessage, errorText, RingRiftError } from "@ringrift/protocol";
import { type AgreedView, noAgreedValue } from "../agreed.ts";
import {
  createElection,
  type ElectionEffect,
  type ElectionInput,
  type ElectionState,
  leaseHeld,
  mayWrite,
  type PersistedVote,
  step,
} from "../core/election.ts";
import type { ElectionTiming } from "../core/election-timing.ts";
import type { ElectorKind, Epoch } from "../core/epoch.ts";
import {
  createJoiningVoter,
  firstTermAt,
  type JoiningVoter,
  missing,
  stepJoiningVoter,
} from "../core/joining-voter.ts";
import { countQuorum, majority, type Quorum } from "../core/quorum.ts";
import type { Elector, ElectorView } from "../elector.ts";
import { refusalLastsMs } from "../link/client/back-off.ts";
import type { MeshLog } from "../mesh.ts";
import { MeshError } from "../mesh-error.ts";
import { type Generation, openGeneration } from "./generation.ts";
import { openVoteFile, type VoteFile } from "./vote-file.ts";
import { openVotersFile, type VotersFile } from "./voters-file.ts";

/** How often a server that cannot save its vote tries again. */
const retryMs = 2_000;
const mostDamagedFiles = 3;
/** Longest wait at a stop for another server to take the lead. */
const handOverMs = 300;

export interface MeshElectorOptions {
  readonly self: string;
  readonly voters: readonly string[];
  readonly dataDir: string;
  readonly timing: ElectionTiming;
  readonly now: () => number;
  /** Milliseconds since 1970. */
  readonly wallMs: () => number;
  readonly random: () => number;
  readonly send: (to: string, message: ElectionMessage) => void;
  readonly log: MeshLog;
}

/**
 * Votes over the mesh, and leads alone where there is one voter. It saves the vote before it sends
 * it, and neither votes nor leads while it cannot save. Once it can, it goes on from the disk, as
 * after a restart.
 */
export class MeshElector implements Elector {
  readonly kind: ElectorKind;
  readonly #options: MeshElectorOptions;
  readonly #linked = new Set<string>();
  readonly #refusing = new Set<string>();
  readonly #withSameList = new Set<string>();
  #voting: Voting | null = null;
  #write: PendingWrite | null = null;
  /** Why this server may not vote, and when it last tried; null while the disk holds its vote. */
  #refusal: { readonly why: string; readonly at: number } | null = null;
  #damagedFiles: readonly string[] = [];
  #onChange: () => void = () => undefined;

  constructor(options: MeshElectorOptions) {
    this.#options = options;
    this.kind = options.voters.length === 1 ? "standalone" : "mesh";
  }

  /**
   * @throws MeshError `VOTERS_CHANGED` when the list must not be used; VotersError when it is not a
   *   list.
   */
  async start(onChange: () => void): Promise<void> {
    this.#onChange = onChange;
    try {
      this.#open();
    } catch (error) {
      if (error instanceof RingRiftError) throw error;
      this.#refuse(error);
    }
  }

  /** Takes up the vote from the disk. @throws when the disk refuses, and as `start` */
  #open(): void {
    const { self, voters, dataDir, timing, now, wallMs, log } = this.#options;
    const onDamage = (problem: string): void => {
      this.#damagedFiles = [...this.#damagedFiles, problem].slice(-mostDamagedFiles);
      log("error", problem);
    };
    const voteFile = openVoteFile(dataDir, self, onDamage);
    const vote = voteFile.read();
    const votersFile = openVotersFile(dataDir, voters, onDamage);
    const voting = { voteFile, votersFile, generation: openGeneration(dataDir, this.kind, onDamage) };
    // Shows before the next election whether the disk can hold a vote.
    if (vote !== null) voteFile.write(vote);
    if (vote === null) {
      const firstTerm = firstTermAt(wallMs());
      const joiningVoter = createJoiningVoter({ self, voters, timing, firstTerm }, now());
      this.#voting = { ...voting, state: null, joiningVoter };
      for (const voter of voters) if (voter !== self) this.#await(voter, timing.electionTimeoutMaxMs);
    } else this.#voting = { ...voting, state: this.#election(vote, now()), joiningVoter: null };
  }

  #election(vote: PersistedVote, startedAt: number): ElectionState {
    const { self, voters, timing, random } = this.#options;
    return createElection({ self, voters, timing, random }, vote, startedAt);
  }

  tick(): void {
    if (this.#refusal !== null && this.#options.now() - this.#refusal.at >= retryMs) this.#retry();
    this.#step({ type: "tick" });
  }

  #retry(): void {
    try {
      this.#open();
      this.#refusal = null;
      this.#options.log("info", "the disk holds this server's vote again");
      this.#onChange();
    } catch (error) {
      this.#refusal = { why: reasonOf(error, this.#options.dataDir), at: this.#options.now() };
    }
  }

  receive(from: string, message: ElectionMessage): void {
    this.#step({ type: "message", from, message });
  }

  linkUp(peer: string): void {
    this.#linked.add(peer);
    this.#refusing.delete(peer);
    this.#await(peer, this.#options.timing.electionTimeoutMaxMs);
    this.#step({ type: "link", peer, up: true });
  }

  /** `refused`: the peer's host answered a reconnection with "connection refused". */
  linkDown(peer: string, refused: boolean): void {
    this.#linked.delete(peer);
    // One that refused this server a moment ago is being restarted with the new list.
    if (refused && !this.#refusing.has(peer)) this.#await(peer, 0);
    this.#step({ type: "link", peer, up: false, refused });
  }

  /** The peer runs, and refuses this server. It may lead with another list, so no new cluster begins beside it. */
  refusedBy(peer: string): void {
    if (this.#withSameList.has(peer)) return;
    this.#refusing.add(peer);
    this.#await(peer, refusalLastsMs);
  }

  /** The peer was refused for something else than its list. So it leads no cluster without this server. */
  hasSameList(peer: string): void {
    if (!this.#options.voters.includes(peer)) return;
    this.#withSameList.add(peer);
    this.#await(peer, 0);
  }

  #await(peer: string, forMs: number): void {
    const joiningVoter = this.#voting?.joiningVoter ?? null;
    if (joiningVoter !== null)
      stepJoiningVoter(joiningVoter, { type: "await", peer, forMs }, this.#options.now());
  }

  view(): ElectorView {
    const state = this.#able()?.state ?? null;
    const leader = state?.leaderId ?? null;
    const { self, voters } = this.#options;
    const quorum = countQuorum(voters, [self, ...this.#linked]);
    // A follower expects its leader to step down without a majority. A leader sees at once that its
    // connections ended.
    const known = leader !== null && (leader === self ? quorum.held : this.#linked.has(leader));
    return {
      leader: known ? leader : null,
      epoch: {
        generation: this.#voting?.generation.value ?? 0,
        term: this.#voting?.state?.term ?? 0,
      },
      quorum,
      leaseAgeMs: state === null ? null : leaseAgeMs(state, this.#options.now()),
      detail: this.#detail(quorum),
      cannotSave: this.#refusal !== null,
      damagedFiles: this.#damagedFiles,
    };
  }

  leaseHeld(): boolean {
    const state = this.#able()?.state ?? null;
    return state !== null && this.view().quorum.held && leaseHeld(state, this.#options.now());
  }

  agreed(): AgreedView {
    const state = this.#voting?.state ?? null;
    if (state === null) return noAgreedValue;
    const { copy, confirmed } = state;
    // A leader sends its copy with its first heartbeat, so a follower without a copy knows that
    // there is none.
    const known = this.view().leader !== null && (confirmed || copy.term === 0);
    return { value: copy.value, stamp: stampText(copy), confirmed: known };
  }

  async agree(value: string, over: string): Promise<AgreedView> {
    const state = this.#able()?.state ?? null;
    const now = this.#options.now();
    if (state === null || !this.leaseHeld() || !mayWrite(state, now))
      throw new MeshError("This server does not hold the leader's lease; nothing was changed.", {
        code: "NO_LEADER",
        nextStep: "Try again in a moment.",
      });
    if (stampText(state.copy) !== over)
      throw new MeshError(
        `The agreed value is that of ${stampText(state.copy)} by now; nothing was changed.`,
        {
          code: "AGREED_MOVED",
          nextStep: "Look at the newer value first.",
        },
      );
    const { term } = state;
    const outcome = new Promise<AgreedView>((resolve, reject) => {
      this.#write = { term, version: state.copy.version + 1, resolve, reject };
    });
    this.#step({ type: "write", value });
    return outcome;
  }

  hearEpoch({ generation }: Epoch): void {
    const own = this.#voting?.generation;
    if (own === undefined || this.#refusal !== null) return;
    try {
      if (!own.hear(generation)) return;
    } catch (error) {
      this.#refuse(error);
      return;
    }
    const { overtakenBy } = own;
    if (overtakenBy !== null) {
      this.#options.log("error", "other servers use another elector; this one neither votes nor leads", {
        elector: this.kind,
        others: overtakenBy,
        nextStep: "Set the same RINGRIFT_ELECTOR on every server and restart this one.",
      });
    }
    this.#onChange();
  }

  async resign(): Promise<void> {
    const { self, now } = this.#options;
    const leads = (): boolean => this.#able()?.state?.leaderId === self;
    if (!leads() || this.#linked.size === 0) return;
    this.#step({ type: "transfer" });
    const deadline = now() + handOverMs;
    // The successor needs this server's vote, so this server must still run.
    const succeeded = (): boolean => !leads() && (this.#able()?.state?.leaderId ?? null) !== null;
    while (!succeeded() && now() < deadline) await pause(5);
  }

  async stop(): Promise<void> {
    this.#voting = null;
    this.#settleWrite();
  }

  /** The state of the election; null before the start and when this server may not vote. */
  #able(): Voting | null {
    if (this.#voting === null || this.#refusal !== null) return null;
    return this.#voting.generation.overtakenBy === null ? this.#voting : null;
  }

  #step(input: ElectionInput): void {
    const voting = this.#able();
    if (voting === null) return;
    const now = this.#options.now();
    if (voting.joiningVoter === null) {
      this.#carryOut(step(voting.state, input, now), voting);
      this.#settleWrite();
    } else if (input.type === "tick" || input.type === "message")
      this.#carryOut(stepJoiningVoter(voting.joiningVoter, input, now), voting);
  }

  #carryOut(effects: readonly ElectionEffect[], voting: Voting): void {
    for (const effect of effects) {
      try {
        if (effect.type === "persist") voting.voteFile.write(withoutType(effect));
        if (effect.type === "role" && effect.leaderId !== null) voting.votersFile.noteInForce();
      } catch (error) {
        this.#refuse(error);
        return;
      }
      if (effect.type === "send") this.#options.send(effect.to, effect.message);
      else if (effect.type !== "persist") this.#onChange();
      else if (voting.joiningVoter !== null) this.#join(withoutType(effect));
    }
  }

  /** Resolves or rejects the pending write as soon as its outcome is known. */
  #settleWrite(): void {
    if (this.#write === null) return;
    const { term, version, resolve, reject } = this.#write;
    const state = this.#able()?.state ?? null;
    const leads = state !== null && state.role === "leader" && state.term === term;
    if (leads && !state.confirmed && state.copy.version === version) return;
    this.#write = null;
    if (leads && state.confirmed && state.copy.version === version)
      resolve({ ...this.agreed(), confirmed: true });
    else
      reject(
        new MeshError(
          "The servers did not confirm the change: this server lost the lead before a majority had answered.",
          {
            code: "NOT_AGREED",
            nextStep: "Check with `ringrift nodes`, then try again.",
          },
        ),
      );
  }

  /** A joining voter becomes an ordinary voter. */
  #join(vote: PersistedVote): void {
    if (this.#voting === null || this.#voting.joiningVoter === null) return;
    const { joiningVoter, ...files } = this.#voting;
    // Its first campaign is due as if it had been a voter since its start.
    const state = this.#election(vote, joiningVoter.bornAt);
    // Voters that were there before know the cluster, so one of them should lead.
    if (joiningVoter.terms.size > joiningVoter.fresh.size)
      state.electionDueAt +=
        this.#options.now() - joiningVoter.bornAt + this.#options.timing.electionTimeoutMinMs;
    this.#voting = { ...files, state, joiningVoter: null };
    this.#options.log("info", "this server votes from now on", { term: vote.term });
    // A single voter leads at once.
    this.tick();
  }

  /** The disk refuses the vote: this server promises nothing more until it takes it. */
  #refuse(error: unknown): void {
    const { dataDir, log, now } = this.#options;
    this.#refusal = { why: reasonOf(error, dataDir), at: now() };
    log("error", this.#refusal.why, {
      dataDir,
      error: errorText(error),
      nextStep: "Make room on the disk of the data directory, or make it writable.",
    });
    this.#settleWrite();
    this.#onChange();
  }

  #detail({ have, need }: Quorum): string {
    if (this.#refusal !== null) return this.#refusal.why;
    const overtakenBy = this.#voting?.generation.overtakenBy ?? null;
    if (overtakenBy !== null) return `other servers have moved on to the elector ${overtakenBy}`;
    const unheard = this.#voting?.joiningVoter ? missing(this.#voting.joiningVoter) : 0;
    if (unheard > 0) return `This server has no saved vote. It votes after ${unheard} more servers answer.`;
    return `${have} of ${this.#options.voters.length} voters reachable, ${need} needed`;
  }
}

/** The list of servers may be wrong too, and that shows only once its file can be read. */
function reasonOf(error: unknown, dataDir: string): string {
  if (error instanceof RingRiftError) return error.message;
  // After the comma, Node names the system call and the path again.
  return `This server cannot save its vote to disk in ${dataDir} (${errorText(error).split(",")[0]}).`;
}

interface PendingWrite extends AgreedStamp {
  readonly resolve: (agreed: AgreedView) => void;
  readonly reject: (error: MeshError) => void;
}

function withoutType({ type: _, ...vote }: PersistedVote & { readonly type: "persist" }): PersistedVote {
  return vote;
}

function stampText({ term, version }: AgreedStamp): string {
  return `${term}.${version}`;
}

type Voting = {
  readonly voteFile: VoteFile;
  readonly votersFile: VotersFile;
  readonly generation: Generation;
} & (
  | { readonly state: ElectionState; readonly joiningVoter: null }
  | { readonly state: null; readonly joiningVoter: JoiningVoter }
);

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

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
}
