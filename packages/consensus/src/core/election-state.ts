import { type AgreedCopy, type ElectionMessage, RingRiftError, type ServerList } from "@ringrift/protocol";
import { noCopy } from "./agreed-copy.ts";
import { type ElectionTiming, validateTiming } from "./election-timing.ts";
import { votersOf } from "./server-list.ts";

type ElectionRole = "follower" | "pre_candidate" | "candidate" | "leader";

/** What a voter must have on disk after a restart. Without it the voter could vote twice in one term, or lose an agreed value. */
export interface PersistedVote {
  readonly term: number;
  readonly votedFor: string | null;
  /** Its copy of the value that the voters agree on; absent before the first. */
  readonly copy?: AgreedCopy | undefined;
  /** The list of servers. A voter without one counts by its start command. */
  readonly list?: ServerList | undefined;
}

export interface ElectionOptions {
  readonly self: string;
  /** Those of its start command. They are the voters while it has no list, and `self` must be among them then. */
  readonly voters: readonly string[];
  readonly timing: ElectionTiming;
  /** In [0, 1). */
  readonly random: () => number;
}

/** Carried out strictly in order; nothing after a `persist` may start before it is on disk. */
export type ElectionEffect =
  | ({ readonly type: "persist" } & PersistedVote)
  | { readonly type: "send"; readonly to: string; readonly message: ElectionMessage }
  /** A majority is known to hold this copy: no later leader begins with less. */
  | { readonly type: "agreed"; readonly copy: AgreedCopy }
  /** Its vote is no part of the history of this list. It is stepped no more, and joins as a new voter. */
  | { readonly type: "rejoin"; readonly list: ServerList }
  | {
      readonly type: "role";
      readonly role: ElectionRole;
      readonly leaderId: string | null;
      readonly term: number;
    };

/** One voter. Only `step` changes it; everyone else reads. Instants are on this voter's clock. */
export interface ElectionState extends ElectionOptions {
  readonly started: readonly string[];
  list: ServerList | undefined;
  /** Those of the list. A server that is not among them follows and votes, and never campaigns. */
  voters: readonly string[];
  term: number;
  votedFor: string | null;
  role: ElectionRole;
  leaderId: string | null;
  /** When this voter last acknowledged a leader. Its start counts too, since it may have done so just before. */
  heardLeaderAt: number;
  /** The leader's process is gone, so a recent heartbeat is no reason to wait. */
  leaderRefused: boolean;
  /** It has followed or led since its start. */
  knewLeader: boolean;
  /** A leader has stalled, so this voter does not poll early before this instant. */
  waryUntil: number;
  electionDueAt: number;
  heartbeatDueAt: number;
  /** Who granted the current round, and since when that voter had acknowledged no leader. */
  votes: Map<string, number>;
  /** Leader: send time of the newest heartbeat that each voter acknowledged. */
  acked: Map<string, number>;
  ledSince: number;
  lastSentAt: number;
  /** Leader: before this an earlier leader's lease may still run. */
  leaseFrom: number;
  /** The term that a leader has handed to this voter, with no lease left. */
  handedTerm: number;
  downLinks: Set<string>;
  /** Servers with a link, in the list or not, and whether each is about to be added. A leader sends them all its heartbeats. */
  linked: Map<string, boolean>;
  /** It is set otherwise than the majority, and does not campaign. */
  isAside: boolean;
  /** On disk, or on its way there before anything else leaves. */
  copy: AgreedCopy;
  /** A majority is known to hold the copy. */
  confirmed: boolean;
  /** Candidate: the newest copy among those that came with votes. */
  newest: AgreedCopy;
  /** Leader: voters that hold the copy, with the send time of the newest heartbeat that they answered so. */
  holders: Map<string, number>;
  /** Leader: the same for its list. */
  listHolders: Map<string, number>;
  /** Leader: a majority holds all that earlier leaders may have agreed on. */
  restored: boolean;
}

/** The voters are not a configuration that this server can vote in. */
export class VotersError extends RingRiftError {}

/**
 * A voter as it starts: a follower with what it had persisted. Without a vote on disk it is a joining voter first.
 *
 * @throws {VotersError} when `voters` is empty, repeats an id or lacks `self`
 * @throws {ElectionTimingError}
 */
export function createElection(
  options: ElectionOptions,
  persisted: PersistedVote,
  now: number,
): ElectionState {
  const { self, random } = options;
  const { list } = persisted;
  const voters = list === undefined ? options.voters : votersOf(list);
  const timing = validateTiming(options.timing);
  if (list === undefined) checkVoters(self, voters);
  const alone = voters.length === 1 && voters[0] === self;
  const { electionTimeoutMinMs: min, electionTimeoutMaxMs: max } = timing;
  return {
    self,
    started: options.voters,
    list,
    voters: [...voters],
    timing,
    random,
    term: persisted.term,
    votedFor: persisted.votedFor,
    role: "follower",
    leaderId: null,
    // Finite, since its votes carry it once the list has grown.
    heardLeaderAt: alone ? now - max : now,
    leaderRefused: false,
    knewLeader: false,
    waryUntil: now,
    electionDueAt: alone ? now : now + min + random() * (max - min),
    heartbeatDueAt: now,
    votes: new Map(),
    acked: new Map(),
    ledSince: now,
    lastSentAt: now,
    leaseFrom: now,
    handedTerm: 0,
    downLinks: new Set(),
    linked: new Map(),
    isAside: false,
    copy: persisted.copy ?? noCopy,
    confirmed: false,
    newest: noCopy,
    holders: new Map(),
    listHolders: new Map(),
    restored: false,
  };
}

/** Returns a function that undoes later steps. That is safe only if none of their effects has been carried out. */
export function checkpoint(state: ElectionState): () => void {
  // Lists and copies are immutable, and callers compare them by identity.
  const saved = Object.entries(state).map(([key, value]) => [
    key,
    value instanceof Map || value instanceof Set ? structuredClone(value) : value,
  ]);
  return () => void Object.assign(state, Object.fromEntries(saved));
}

function checkVoters(self: string, voters: readonly string[]): void {
  const list = voters.join(", ") || "none";
  if (!voters.includes(self)) {
    throw new VotersError(`Server "${self}" is not among the configured voters (${list}).`, {
      code: "VOTERS_WITHOUT_SELF",
      nextStep: "Add this server to the server list, and use the same list on every server.",
    });
  }
  if (new Set(voters).size !== voters.length) {
    throw new VotersError(`The configured voters (${list}) contain a duplicate.`, {
      code: "VOTERS_REPEATED",
      nextStep: "List each server only once.",
    });
  }
}
