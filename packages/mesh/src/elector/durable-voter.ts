import { setTimeout as sleep } from "node:timers/promises";
import {
  createElection,
  type ElectionEffect,
  type ElectionInput,
  type ElectionState,
  type ElectionTiming,
  type PersistedVote,
  step,
} from "@ringrift/consensus";
import {
  checkpoint,
  compareStamps,
  createJoiningVoter,
  type ElectorKind,
  type Epoch,
  firstTermAt,
  holdsAll,
  isOneCluster,
  type JoiningVoter,
  lastQuestion,
  names,
  resetList,
  startList,
  stepJoiningVoter,
  votersOf,
} from "@ringrift/consensus/internal";
import { MeshError } from "@ringrift/mesh-link";
import { type MeshLog, refusalLastsMs } from "@ringrift/mesh-link/internal";
import type { AgreedCopy, ElectionMessage, ServerList } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { diskAdvice, diskText } from "./disk-errors.ts";
import { keptEpoch } from "./generation.ts";
import { openVoteFile } from "./vote-file.ts";
import { kindOfList, VoterFiles } from "./voter-files.ts";

/** How often a server that cannot save its vote tries again. */
const retryMs = 2_000;
const mostDamagedFiles = 3;
/** Linked servers have answered by then. */
const answerMs = 300;
/** The term after a reset is this far ahead of the wall clock's, and so above those of the other servers. */
const resetTerms = 60;

export interface DurableVoterOptions {
  readonly self: string;
  /** The list of the start command. */
  readonly servers: ServerList["servers"];
  readonly dataDir: string;
  readonly timing: ElectionTiming;
  readonly now: () => number;
  /** Milliseconds since 1970. */
  readonly wallMs: () => number;
  readonly random: () => number;
  readonly send: (to: string, message: ElectionMessage) => void;
  /** False for a linked server of another cluster, or with another elector. */
  readonly mayVote: (peer: string) => boolean;
  /** Servers that are set otherwise, and are not to lead. */
  readonly unwanted: () => readonly string[];
  readonly log: MeshLog;
}

/**
 * Carries out the steps of the election. It saves the vote before it sends
 * it, and neither votes nor leads while it cannot save. Once it can, it goes on from the disk, as
 * after a restart.
 *
 * A change of the replicated state that cannot be saved is only declined. The saved term and vote are still valid, so a
 * leader keeps leading, and a follower keeps acknowledging heartbeats with the stamp that it has on disk.
 */
export abstract class DurableVoter {
  protected readonly options: DurableVoterOptions;
  protected readonly linked = new Set<string>();
  readonly #refusing = new Set<string>();
  readonly #withSameList = new Set<string>();
  #list: ServerList;
  protected voting: Voting | null = null;
  #onCopy: ((copy: AgreedCopy) => void) | null = null;
  /** Why this server may not vote, and when it last tried; null while the disk holds its vote. */
  protected refusal: { readonly why: string; readonly at: number } | null = null;
  /** The error that made it decline a change, until it saves one. */
  protected declined: { readonly error: unknown; readonly at: number } | null = null;
  /** A copy to read from while the disk fails. It is never acknowledged or sent. */
  protected readOnlyCopy: AgreedCopy | undefined;
  /** The saved epoch, while the disk prevents its start as a voter. */
  protected readOnlyEpoch: Epoch = { generation: 0, term: 0 };
  /** The term whose leader it has followed with everything saved. */
  #followedTerm = -1;
  protected damagedFiles: readonly string[] = [];
  protected onChange: () => void = () => undefined;

  constructor(options: DurableVoterOptions) {
    this.options = options;
    this.#list = startList(options.servers);
  }

  get kind(): ElectorKind {
    return kindOfList(this.#list);
  }

  /** The list of servers on disk, or the best one that a voter without a vote has heard of. */
  get list(): ServerList {
    return this.#list;
  }

  /** Whether it has no vote yet. */
  get isJoining(): boolean {
    return this.voting?.joiningVoter != null;
  }

  /** Its copy of the replicated state. Null while it has no vote. */
  get copy(): AgreedCopy | null {
    return this.voting?.state?.copy ?? null;
  }

  async start(onChange: () => void): Promise<void> {
    this.onChange = onChange;
    if (!this.onDisk(() => this.#open())) this.#readCopy();
    this.#greetAll();
  }

  /** Takes up the vote from the disk. @throws when the disk refuses */
  #open(): void {
    const { self, servers, dataDir, now, log } = this.options;
    const onDamage = (problem: string): void => {
      this.damagedFiles = [...this.damagedFiles, problem].slice(-mostDamagedFiles);
      log("error", problem);
    };
    const started = startList(servers);
    const files = new VoterFiles({ self, dataDir, started, onDamage });
    if (files.vote === null) this.#beginJoining(files, files.firstList);
    else this.#beginVoting(files, files.vote, now());
  }

  /** Its receivers must learn that there is no leader, under the same ID as from the others, even if the disk takes no writes. */
  #readCopy(): void {
    const { dataDir, self } = this.options;
    try {
      const vote = openVoteFile(dataDir, self, () => undefined).read();
      this.readOnlyCopy = vote?.copy;
      if (vote !== null) this.readOnlyEpoch = { generation: keptEpoch(dataDir).generation, term: vote.term };
    } catch {
      // The failure of the disk is already reported.
    }
  }

  #beginJoining(files: VoterFiles, list: ServerList): void {
    const { self, timing, now, wallMs } = this.options;
    const voters = votersOf(list);
    const joiningVoter = createJoiningVoter(
      { self, list, voters, timing, firstTerm: firstTermAt(wallMs()) },
      now(),
    );
    this.voting = { files, state: null, joiningVoter };
    this.readOnlyCopy = undefined;
    this.#list = list;
    for (const voter of voters) if (voter !== self) this.#await(voter, timing.electionTimeoutMaxMs);
  }

  #beginVoting(files: VoterFiles, vote: PersistedVote, startedAt: number): ElectionState {
    const { self, servers, timing, random } = this.options;
    const state = createElection({ self, voters: votersOf({ servers }), timing, random }, vote, startedAt);
    this.voting = { files, state, joiningVoter: null };
    this.readOnlyCopy = undefined;
    this.#list = vote.list ?? this.#list;
    return state;
  }

  #greetAll(): void {
    for (const peer of this.linked) this.step({ type: "link", peer, up: true });
  }

  tick(graceMs = 0): void {
    if (this.refusal !== null && this.options.now() - this.refusal.at >= retryMs) this.#retry();
    this.step({ type: "tick", graceMs });
  }

  #retry(): void {
    try {
      this.#open();
      this.refusal = null;
      this.options.log("info", "vote saved to disk after earlier failures");
      this.#greetAll();
      this.onChange();
    } catch (error) {
      this.refusal = { why: reasonOf(error, this.options.dataDir), at: this.options.now() };
    }
  }

  /** Gives the election an input that is no message and no tick. */
  give(input: Extract<ElectionInput, { type: "change" | "transfer" | "invite" | "aside" }>): void {
    this.step(input);
  }

  /** Leader: whether the server has said lately that it holds the list and the decisions. */
  isReady(voter: string): boolean {
    const state = this.able()?.state ?? null;
    return state?.role === "leader" && holdsAll(state, voter, this.options.now());
  }

  /** Makes this server the whole cluster, with the newest decisions of the servers that answer. @throws when the disk refuses */
  async reset(own: ServerList["servers"][number]): Promise<void> {
    const { send, wallMs, now } = this.options;
    const copies: AgreedCopy[] = [];
    this.#onCopy = (copy) => copies.push(copy);
    for (const peer of this.linked) send(peer, { type: "pre_vote", term: lastQuestion, list: this.#list });
    if (this.linked.size > 0) await sleep(answerMs);
    this.#onCopy = null;
    const voting = this.able();
    if (voting === null)
      throw new MeshError(this.refusal?.why ?? "This server is not currently voting.", {
        code: "SERVERS_UNSAFE",
      });
    const kept = voting.state === null ? voting.joiningVoter.newest : voting.state.copy;
    const copy = copies.reduce((a, b) => (compareStamps(b, a) > 0 ? b : a), kept);
    const term = Math.max(voting.state?.term ?? 0, copy.term, firstTermAt(wallMs())) + resetTerms;
    const list = resetList(this.#list, own, term, copy.term > 0);
    const vote = { term, votedFor: own.voter, list, ...(copy.term > 0 && { copy }) };
    voting.files.save(vote);
    this.#beginVoting(voting.files, vote, now());
    this.#greetAll();
    this.tick();
  }

  receive(from: string, message: ElectionMessage): void {
    if (
      message.type === "pre_vote_reply" &&
      message.copy &&
      isOneCluster(message.list ?? this.#list, this.#list)
    )
      this.#onCopy?.(message.copy);
    this.step({ type: "message", from, message });
  }

  linkUp(peer: string): void {
    this.linked.add(peer);
    this.#refusing.delete(peer);
    this.#await(peer, this.options.timing.electionTimeoutMaxMs);
    this.step({ type: "link", peer, up: true });
  }

  /** `refused`: the peer's host answered a reconnection with "connection refused". */
  linkDown(peer: string, refused: boolean): void {
    this.linked.delete(peer);
    // One that refused this server a moment ago is being restarted with the new list.
    if (refused && !this.#refusing.has(peer)) this.#await(peer, 0);
    this.step({ type: "link", peer, up: false, refused });
  }

  /** The peer runs, and refuses this server. It may lead with another list, so no new cluster begins beside it. */
  refusedBy(peer: string): void {
    if (this.#withSameList.has(peer)) return;
    this.#refusing.add(peer);
    this.#await(peer, refusalLastsMs);
  }

  /** The peer was refused for something else than its list. So it leads no cluster without this server. */
  hasSameList(peer: string): void {
    if (!names(this.#list, peer)) return;
    this.#withSameList.add(peer);
    this.#await(peer, 0);
  }

  #await(peer: string, forMs: number): void {
    const joiningVoter = this.voting?.joiningVoter ?? null;
    if (joiningVoter !== null)
      stepJoiningVoter(joiningVoter, { type: "await", peer, forMs }, this.options.now());
  }

  /** After all that may change what it leads or has confirmed. */
  protected abstract onStep(): void;

  async stop(): Promise<void> {
    this.voting = null;
    this.onStep();
  }

  /** The state of the election; null before the start and when this server may not vote. */
  protected able(): Voting | null {
    if (this.voting === null || this.refusal !== null) return null;
    return this.voting.files.generation.overtakenBy === null ? this.voting : null;
  }

  protected step(input: ElectionInput): void {
    const voting = this.able();
    if (voting === null) return;
    const now = this.options.now();
    if (voting.joiningVoter === null) {
      this.#stepVoter(voting, voting.state, input, now);
      this.onStep();
    } else if (input.type === "tick" || input.type === "message" || input.type === "link") {
      const effects = stepJoiningVoter(voting.joiningVoter, input, now);
      this.#take(voting.joiningVoter.list);
      this.#carryOut(effects, voting);
    }
  }

  #stepVoter(voting: Voting, state: ElectionState, input: ElectionInput, now: number): void {
    const heartbeat = input.type === "message" && input.message.type === "lead" ? input.message : undefined;
    // A new leader cannot act until a majority has its copy. Following it without that copy would hide the outage.
    const isUpdate = heartbeat?.copy !== undefined && heartbeat.term === this.#followedTerm;
    if (!isUpdate && !["write", "retract", "change"].includes(input.type)) {
      this.#carryOut(step(state, input, now), voting);
      if (heartbeat?.term === state.term && state.leaderId !== null && this.refusal === null)
        this.#followedTerm = state.term;
      return;
    }
    // Heartbeats and list changes are repeated several times a second.
    const isBackingOff =
      (isUpdate || input.type === "change") && now - (this.declined?.at ?? -retryMs) < retryMs;
    if (!isBackingOff && this.#tryStep(voting, state, input, now)) return;
    if (input.type !== "message" || heartbeat === undefined) return;
    const { copy, ...message } = heartbeat;
    this.#carryOut(step(state, { ...input, message }, now), voting);
    const isAgreed = heartbeat.agreed !== undefined && state.leaderId === input.from;
    if (!isAgreed || copy === undefined || compareStamps(copy, this.readOnlyCopy ?? state.copy) <= 0) return;
    this.readOnlyCopy = copy;
    this.onChange();
  }

  /** False if the step was undone, because the disk did not take its result. */
  #tryStep(voting: Voting, state: ElectionState, input: ElectionInput, now: number): boolean {
    const { dataDir, log } = this.options;
    const undo = checkpoint(state);
    const effects = step(state, input, now);
    const [first] = effects;
    if (first?.type === "persist") {
      const vote = withoutType(first);
      try {
        voting.files.save(vote);
      } catch (error) {
        if (!voting.files.isUnchangedBy(vote, error)) {
          this.#refuse(error);
          return true;
        }
        undo();
        if (this.declined === null)
          log("error", "cannot save changes of the replicated state", {
            dataDir,
            error: errorText(error),
            nextStep: diskAdvice,
          });
        this.declined = { error, at: now };
        return false;
      }
      this.declined = null;
    }
    this.#carryOut(effects, voting, first);
    return true;
  }

  /** @param saved An effect that is already on disk. */
  #carryOut(effects: readonly ElectionEffect[], voting: Voting, saved?: ElectionEffect): void {
    const { files } = voting;
    const list = this.#list;
    for (const effect of effects) {
      const isDone = this.onDisk(() => {
        if (effect.type === "persist" && effect !== saved) files.save(withoutType(effect));
        if (effect.type === "role" && effect.leaderId !== null) files.noteInForce();
        if (effect.type === "rejoin") files.giveUp(effect.list);
      });
      if (!isDone) return;
      if (effect.type === "send") this.options.send(effect.to, effect.message);
      else if (effect.type === "rejoin") this.#rejoin(files, effect.list);
      else if (effect.type !== "persist") this.onChange();
      else if (voting.joiningVoter !== null) this.#join(withoutType(effect));
      else this.#list = effect.list ?? this.#list;
    }
    // After the messages that bring the others the list: what follows may speak of a new server.
    if (this.#list !== list) this.onChange();
  }

  #take(list: ServerList | undefined): void {
    if (list === undefined || list === this.#list) return;
    this.#list = list;
    this.onChange();
  }

  /** A joining voter becomes an ordinary voter. */
  #join(vote: PersistedVote): void {
    if (this.voting === null || this.voting.joiningVoter === null) return;
    const { joiningVoter, files } = this.voting;
    // Its first campaign is due as if it had been a voter since its start.
    const state = this.#beginVoting(files, vote, joiningVoter.bornAt);
    // Voters that were there before know the cluster, so one of them should lead.
    if (joiningVoter.terms.size > joiningVoter.fresh.size)
      state.electionDueAt +=
        this.options.now() - joiningVoter.bornAt + this.options.timing.electionTimeoutMinMs;
    this.options.log("info", "this server is now a voter", { term: vote.term });
    this.#greetAll();
    // A single voter leads at once.
    this.tick();
  }

  #rejoin(files: VoterFiles, list: ServerList): void {
    this.options.log("warn", "discarding the local server list to join the other servers", {
      own: votersOf(this.#list),
      others: votersOf(list),
    });
    this.#beginJoining(files, list);
    this.#greetAll();
    this.onChange();
  }

  /** False where the disk has refused. */
  protected onDisk(act: () => void): boolean {
    try {
      act();
      return true;
    } catch (error) {
      this.#refuse(error);
      return false;
    }
  }

  /** The disk refuses the vote: this server promises nothing more until it takes it. */
  #refuse(error: unknown): void {
    const { dataDir, log, now } = this.options;
    this.refusal = { why: reasonOf(error, dataDir), at: now() };
    log("error", this.refusal.why, {
      dataDir,
      error: errorText(error),
      nextStep: diskAdvice,
    });
    this.onStep();
    this.onChange();
  }
}

function reasonOf(error: unknown, dataDir: string): string {
  return `This server cannot save its vote to disk in ${diskText(dataDir, error)}.`;
}

function withoutType({ type: _, ...vote }: PersistedVote & { readonly type: "persist" }): PersistedVote {
  return vote;
}

type Voting = { readonly files: VoterFiles } & (
  | { readonly state: ElectionState; readonly joiningVoter: null }
  | { readonly state: null; readonly joiningVoter: JoiningVoter }
);
