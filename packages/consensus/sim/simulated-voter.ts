import type { AgreedCopy, ElectionMessage, ServerList } from "@ringrift/protocol";
import { type ElectionInput, step } from "../src/core/election.ts";
import {
  createElection,
  type ElectionEffect,
  type ElectionOptions,
  type ElectionState,
  type PersistedVote,
} from "../src/core/election-state.ts";
import {
  createJoiningVoter,
  firstTermAt,
  type JoiningVoter,
  stepJoiningVoter,
} from "../src/core/joining-voter.ts";
import { leaseHeld } from "../src/core/leadership.ts";
import { holdsAll } from "../src/core/list-change.ts";
import { nextTickAt } from "../src/core/next-tick.test.kit.ts";
import { startList, votersOf } from "../src/core/server-list.ts";
import { createEffectLine } from "./effect-line.ts";
import type { Fact } from "./invariant.ts";
import { serversOf } from "./lists.ts";
import type { Packet } from "./packet.ts";
import type { SimulatedClock } from "./simulated-clock.ts";

export interface VoterOptions extends ElectionOptions {
  /** It has no list, and counts by its start command, as in the library's example. */
  readonly isWithoutList?: boolean;
}

/** The world that one voter lives in. */
export interface VoterWorld {
  readonly realNow: () => number;
  /** Milliseconds since 1970. */
  readonly wallMs: () => number;
  readonly at: (realAt: number, run: () => void) => void;
  /** How long the next write takes, milliseconds. */
  readonly writeMs: () => number;
  /** How much later than due the voter's next tick comes, milliseconds. */
  readonly tickLateMs: () => number;
  readonly send: (to: string, packet: Packet) => void;
  readonly see: (fact: Fact) => void;
  readonly log: (text: () => string) => void;
}

/** What a crash does to a write that is under way, or to the whole disk; `torn` leaves an unreadable file. */
type CrashOutcome = "old" | "new" | "torn" | "wiped";

/** A voter's process with its disk and its clock: it crashes, restarts, freezes and waits for its disk. */
export interface SimulatedVoter {
  readonly id: string;
  /** Whether its process exists, frozen or not. */
  readonly exists: () => boolean;
  readonly running: () => boolean;
  /** Its vote file is unreadable: it must not vote again. */
  readonly broken: () => boolean;
  /** There is no vote on its disk. */
  readonly empty: () => boolean;
  /** Null while it does not exist or has not joined the others yet. */
  readonly state: () => ElectionState | null;
  /** Null while it has no readable vote. */
  readonly disk: () => PersistedVote | null;
  /** An operator puts this vote into the data folder of a stopped voter. */
  readonly setDisk: (vote: PersistedVote) => void;
  /** The list that its process has, also while it joins. */
  readonly list: () => ServerList | undefined;
  /** Whether it leads, and the peer has said lately that it holds its list and value. */
  readonly knowsHolder: (peer: string) => boolean;
  readonly holdsLease: () => boolean;
  /** Since when it has led without a pause, real time; null when it does not lead or does not run. */
  readonly leadsSince: () => number | null;
  readonly give: (input: ElectionInput) => void;
  readonly receive: (from: string, packet: Packet) => void;
  /** Receives a message of a sender that is no voter, and returns the number of its effects. */
  readonly hearStranger: (from: string, message: ElectionMessage) => number;
  readonly crash: (outcome: CrashOutcome) => void;
  readonly start: () => void;
  readonly pause: () => void;
  readonly resume: () => void;
}

/** Frozen processes keep at most this many packets, as a socket buffer would. */
const maxInbox = 500;
/** Effects that wait for the disk. */
const maxWaiting = 2_000;
/** A server whose list is only itself waits so long for links before its first tick. */
const loneWaitMs = 300;

/** What votes, or what first finds out whether it may; `joining` while its first vote is on its way to the disk. */
type Mind =
  | { readonly kind: "voter"; readonly state: ElectionState }
  | { readonly kind: "joining_voter"; readonly joiningVoter: JoiningVoter; joining: boolean }
  /** It has given up its vote, and waits until the disk has dropped it. */
  | { readonly kind: "leaving" };

export function createSimulatedVoter(
  { isWithoutList = false, ...options }: VoterOptions,
  clock: SimulatedClock,
  world: VoterWorld,
): SimulatedVoter {
  const { self } = options;
  let voteFile: PersistedVote | "torn" | null = null;
  let mind: Mind | null = null;
  let leadsTerm: number | null = null;
  let leadsSince = 0;
  let frozen = false;
  let inbox: (() => void)[] = [];
  let tickAt = Number.POSITIVE_INFINITY;
  let firstTickAt = 0;
  let countsBy: readonly string[] = [];
  const links = new Set<string>();
  const queueName = `the disk queue of ${self}`;

  const election = createEffectLine<ElectionEffect>({
    isWrite: (effect) => effect.type === "persist" || effect.type === "rejoin",
    wait: (done) => world.at(world.realNow() + world.writeMs(), done),
    store: (effect) => {
      if (effect.type === "persist") storeVote(effect);
      if (effect.type === "rejoin") rejoin(effect.list);
    },
    act: (effect) => {
      if (effect.type === "send") world.send(effect.to, { kind: "election", message: effect.message });
      if (effect.type === "role") onRole(effect);
      if (effect.type === "agreed") onAgreed(effect.copy);
    },
  });

  const storeVote = ({ term, votedFor, copy, list }: PersistedVote): void => {
    if (list !== undefined && list.version > 0 && list !== disk()?.list)
      world.log(() => `${self} stores ${described(list)}`);
    voteFile = { term, votedFor, copy, list };
    world.see({ type: "vote_on_disk", voter: self, vote: voteFile });
    if (mind?.kind !== "joining_voter") return;
    world.log(() => `${self} joins in term ${term}`);
    become({ kind: "voter", state: createElection(options, voteFile, mind.joiningVoter.bornAt) });
  };
  const disk = (): PersistedVote | null => (voteFile === "torn" ? null : voteFile);

  const rejoin = (list: ServerList): void => {
    world.log(() => `${self} gives up its vote for ${described(list)}`);
    voteFile = null;
    world.see({ type: "wiped", voter: self });
    join(list);
  };
  const join = (list: ServerList | undefined): void => {
    const voters = list === undefined ? options.voters : votersOf(list);
    const firstTerm = firstTermAt(world.wallMs());
    const joiningVoter = createJoiningVoter({ ...options, list, voters, firstTerm }, clock.now());
    become({ kind: "joining_voter", joiningVoter, joining: false });
  };
  const become = (next: Mind): void => {
    mind = next;
    for (const peer of links) give({ type: "link", peer, up: true });
    scheduleTick();
  };

  const onRole = ({ role, term, leaderId }: Extract<ElectionEffect, { type: "role" }>): void => {
    world.log(() => `${self} is ${role} in term ${term}, leader ${leaderId ?? "unknown"}`);
    if (role === "leader") world.see({ type: "leads", voter: self, term });
    leadsTerm = role === "leader" ? term : null;
    leadsSince = world.realNow();
  };

  const onAgreed = (copy: AgreedCopy): void => {
    world.log(() => `${self} knows "${copy.value}" of ${copy.term}.${copy.version} as agreed`);
    world.see({ type: "agreed", voter: self, copy });
  };

  const stateNow = (): ElectionState | null => (mind?.kind === "voter" ? mind.state : null);
  const scheduleTick = (): void => {
    if (mind === null || mind.kind === "leaving" || frozen) return;
    const dueAt = mind.kind === "voter" ? nextTickAt(mind.state) : mind.joiningVoter.askDueAt;
    const due = Math.max(clock.realAt(dueAt), world.realNow(), firstTickAt) + world.tickLateMs();
    if (due >= tickAt) return;
    tickAt = due;
    world.at(due, () => {
      if (tickAt !== due) return;
      tickAt = Number.POSITIVE_INFINITY;
      if (!frozen) stepElection({ type: "tick" });
    });
  };
  const stepVoter = (state: ElectionState, input: ElectionInput): void => {
    const effects = step(state, input, clock.now());
    if (state.voters !== countsBy) world.see({ type: "counts_by", voter: self, voters: state.voters });
    countsBy = state.voters;
    if (effects[0]?.type === "rejoin") mind = { kind: "leaving" };
    election.push(effects);
  };
  const stepElection = (input: ElectionInput): void => {
    if (mind === null || mind.kind === "leaving") return;
    if (mind.kind === "voter") stepVoter(mind.state, input);
    else if (!mind.joining && (input.type === "tick" || input.type === "message" || input.type === "link")) {
      const effects = stepJoiningVoter(mind.joiningVoter, input, clock.now());
      mind.joining = effects.some((effect) => effect.type === "persist");
      election.push(effects);
    }
    world.see({ type: "queue", name: queueName, length: election.waiting(), limit: maxWaiting });
    scheduleTick();
  };
  const give = (input: ElectionInput): void => {
    if (mind === null) return;
    if (input.type === "link") links[input.up ? "add" : "delete"](input.peer);
    if (!frozen) stepElection(input);
    else if (inbox.length < maxInbox) inbox.push(() => stepElection(input));
  };

  return {
    id: self,
    exists: () => mind !== null,
    running: () => mind !== null && !frozen,
    broken: () => voteFile === "torn",
    empty: () => voteFile === null,
    state: stateNow,
    disk,
    setDisk: (vote) => {
      voteFile = vote;
    },
    list: () => (mind?.kind === "joining_voter" ? mind.joiningVoter.list : stateNow()?.list),
    knowsHolder: (peer) => {
      const state = stateNow();
      return state?.role === "leader" && holdsAll(state, peer, clock.now());
    },
    leadsSince: () => {
      const state = stateNow();
      return state?.role === "leader" && !frozen && leadsTerm === state.term ? leadsSince : null;
    },
    // A leader must have sent a heartbeat, which waits for its disk.
    holdsLease: () => {
      const state = stateNow();
      return state !== null && leadsTerm === state.term && leaseHeld(state, clock.now());
    },
    give,
    receive: (from, packet) => {
      if (packet.kind === "election") give({ type: "message", from, message: packet.message });
    },
    hearStranger: (from, message) => {
      const state = stateNow();
      if (state === null || frozen) return 0;
      const effects = step(state, { type: "message", from, message }, clock.now());
      election.push(effects);
      return effects.length;
    },
    crash: (outcome) => {
      const vote = election.crash();
      mind = null;
      if (vote?.type === "persist" && outcome === "new") storeVote(vote);
      if (vote?.type === "persist" && outcome === "torn") voteFile = "torn";
      if (outcome === "wiped") {
        voteFile = null;
        world.see({ type: "wiped", voter: self });
      }
      leadsTerm = null;
      frozen = false;
      inbox = [];
      links.clear();
      tickAt = Number.POSITIVE_INFINITY;
      clock.wake();
    },
    start: () => {
      if (mind !== null || voteFile === "torn") return;
      const list = isWithoutList ? undefined : (voteFile?.list ?? startList(serversOf(options.voters)));
      firstTickAt = list?.servers.length === 1 ? world.realNow() + loneWaitMs : 0;
      if (voteFile === null) join(list);
      else become({ kind: "voter", state: createElection(options, { ...voteFile, list }, clock.now()) });
    },
    pause: () => {
      frozen = true;
    },
    resume: () => {
      if (!frozen) return;
      frozen = false;
      leadsSince = world.realNow();
      const waiting = inbox;
      inbox = [];
      for (const run of waiting) run();
      scheduleTick();
    },
  };
}

function described(list: ServerList): string {
  return `the list ${votersOf(list).join(" ")} of ${list.term}.${list.version}`;
}
