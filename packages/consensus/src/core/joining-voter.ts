import type { AgreedCopy, ElectionMessage, ServerList } from "@ringrift/protocol";
import { noCopy } from "./agreed-copy.ts";
import { gather } from "./agreed-value.ts";
import type { ElectionEffect, PersistedVote } from "./election-state.ts";
import { clockDriftAllowance, type ElectionTiming } from "./election-timing.ts";
import { majority } from "./quorum.ts";
import { difference, isLed, isNewer, isOneCluster, names, votersOf } from "./server-list.ts";

// A voter without a saved vote may be new, or may have lost its disk after a vote. It must not vote twice in one term. So it
// waits until every election is over in which a lost vote could count. Then it asks so many others for their terms that one of
// them has voted in each election that was won, and starts at the highest. Where those may have lost their disks too, as in a
// new cluster, the wall clock gives a term above all earlier ones. Its start command only says where to ask: the others that
// count are those of the newest list that it hears of.

/** 2026-01-01 in seconds since 1970: first terms count from here, so that they stay short. */
const firstTermZero = 1_767_225_600;

/** A term above all that were used before, as long as clocks are right and elections are seconds apart. */
export function firstTermAt(wallMs: number): number {
  return Math.max(1, Math.floor(wallMs / 1_000) - firstTermZero);
}

/** One voter that neither votes nor follows yet; only `stepJoiningVoter` changes it. */
export interface JoiningVoter {
  readonly self: string;
  /** That of its start command, until another server has a better one. */
  list?: ServerList | undefined;
  /** A server with a vote has this list too. */
  isListKnown: boolean;
  /** Those of the list. */
  voters: readonly string[];
  /** Those of its start command: it begins a new cluster with no others. */
  readonly firstVoters: readonly string[];
  /** Servers with a link. It asks them too. */
  readonly linked: Set<string>;
  readonly timing: ElectionTiming;
  /** What `firstTermAt` gave when it started. */
  readonly firstTerm: number;
  readonly bornAt: number;
  /** The highest term that each other voter has sent. */
  readonly terms: Map<string, number>;
  /** The terms in answers after the wait. Those that answered before may have voted since. */
  readonly lateTerms: Map<string, number>;
  /** Others that had no term when this voter first heard them, and others that this voter has answered. */
  readonly fresh: Set<string>;
  readonly answered: Set<string>;
  /** Until when no new cluster begins without the answer of another voter: it may lead one already. */
  readonly awaited: Map<string, number>;
  askDueAt: number;
  /** The newest copy of the agreed value among the answers to the last question. */
  newest: AgreedCopy;
}

// Questions are polls of terms in which no voter votes any more. The answer repeats the term, which shows the question.
export const firstQuestion = 0;
export const lastQuestion = 1;

export type JoiningVoterInput =
  | { readonly type: "tick" }
  | { readonly type: "link"; readonly peer: string; readonly up: boolean }
  /** From now on the peer's answer is awaited for this long. */
  | { readonly type: "await"; readonly peer: string; readonly forMs: number }
  | { readonly type: "message"; readonly from: string; readonly message: ElectionMessage };

export type JoiningVoterOptions = Pick<JoiningVoter, "self" | "list" | "voters" | "timing" | "firstTerm">;

export function createJoiningVoter(options: JoiningVoterOptions, now: number): JoiningVoter {
  const heard = { terms: new Map(), lateTerms: new Map(), fresh: new Set<string>() };
  return {
    ...options,
    ...heard,
    isListKnown: false,
    firstVoters: options.voters,
    linked: new Set(),
    bornAt: now,
    answered: new Set(),
    awaited: new Map(),
    askDueAt: now,
    newest: noCopy,
  };
}

/**
 * Takes one input. A `persist` among the effects is the vote with which it becomes an ordinary voter.
 *
 * A vote that was lost with a disk may be given again where it made no leader, since no majority knows of
 * it.
 */
export function stepJoiningVoter(
  joiningVoter: JoiningVoter,
  input: JoiningVoterInput,
  now: number,
): ElectionEffect[] {
  if (input.type === "await") {
    joiningVoter.awaited.set(input.peer, now + input.forMs);
    return [];
  }
  if (input.type === "link") {
    if (!input.up) joiningVoter.linked.delete(input.peer);
    else if (joiningVoter.list !== undefined) joiningVoter.linked.add(input.peer);
    return [];
  }
  const effects =
    input.type === "message" ? hear(joiningVoter, input.from, input.message) : ask(joiningVoter, now);
  const vote = firstVote(joiningVoter, now);
  if (vote === null) return effects;
  const { newest, list } = joiningVoter;
  const kept = { ...(newest.term === 0 ? {} : { copy: newest }), ...(list && { list }) };
  return [...effects, { type: "persist", ...vote, ...kept }];
}

/** How many other voters must still answer before it may vote; 0 when it only has to wait. */
export function missing(joiningVoter: JoiningVoter): number {
  const { terms } = joiningVoter;
  const others = othersOf(joiningVoter);
  const knowing = others.filter((id) => (terms.get(id) ?? 0) > 0).length;
  const silent = others.filter((id) => !terms.has(id)).length;
  return Math.max(0, Math.min(silent, needed(joiningVoter) - knowing));
}

function othersOf({ voters, self }: JoiningVoter): string[] {
  return voters.filter((id) => id !== self);
}

/** So many others have a member in every majority, also in those of a list with one server more or less. */
function needed(joiningVoter: JoiningVoter): number {
  return Math.min(majority(joiningVoter.voters.length), othersOf(joiningVoter).length);
}

/** Takes the sender's list where it is the better one. False for a server of another cluster. */
function learn(joiningVoter: JoiningVoter, other: ServerList, message: ElectionMessage): boolean {
  const { list, self } = joiningVoter;
  if (list === undefined) return true;
  const hasVote = (termOfSender(message) ?? 0) > 0;
  const isKnown = hasVote || isLed(other);
  const isOwn = isOneCluster(list, other);
  const isGuess = !isLed(list) && !joiningVoter.isListKnown;
  const isWanted = names(other, self) || (message.type === "lead" && message.invites === true);
  // A sender without a vote may only repeat the list that this voter has just given up.
  const isBetter = isGuess || (hasVote && isLed(other) && isWanted && !(isLed(list) && names(list, self)));
  if (isOwn ? isNewer(other, list) : isKnown && isBetter) {
    if (!isOwn) {
      for (const heard of [joiningVoter.terms, joiningVoter.lateTerms]) heard.clear();
      joiningVoter.newest = noCopy;
    }
    joiningVoter.list = other;
    joiningVoter.voters = votersOf(other);
  } else if (!isOwn) return false;
  joiningVoter.isListKnown ||= isKnown;
  return true;
}

function hear(joiningVoter: JoiningVoter, from: string, message: ElectionMessage): ElectionEffect[] {
  const { self, answered, awaited } = joiningVoter;
  if (from === self) return [];
  const term = termOfSender(message);
  const { list } = message;
  const isOwn = list === undefined || learn(joiningVoter, list, message);
  const counts = isOwn && joiningVoter.voters.includes(from);
  if (message.type === "pre_vote") {
    if (counts) answered.add(from);
    const answer = { type: "pre_vote_reply", term: message.term, granted: false, voterTerm: 0 } as const;
    return counts || list !== undefined ? [send(joiningVoter, from, answer)] : [];
  }
  if (term === null) return [];
  awaited.delete(from);
  if (counts) note(joiningVoter, from, term, message);
  // Also of a server that is not in the list: it may have the only copy that is left.
  if (message.type === "pre_vote_reply" && (list === undefined ? counts : isOwn))
    gather(joiningVoter, message.copy);
  return [];
}

function note(joiningVoter: JoiningVoter, from: string, term: number, message: ElectionMessage): void {
  const { terms, lateTerms, fresh } = joiningVoter;
  if (term === 0 && !terms.has(from)) fresh.add(from);
  terms.set(from, Math.max(term, terms.get(from) ?? 0));
  if (message.type === "pre_vote_reply" && message.term === lastQuestion)
    lateTerms.set(from, Math.max(term, lateTerms.get(from) ?? 0));
}

/** 0 for a sender without a vote; null where the message does not say. */
function termOfSender(message: ElectionMessage): number | null {
  if (message.type === "pre_vote_reply") return message.voterTerm;
  return message.type === "vote" || message.type === "lead" ? message.term : null;
}

function send({ list }: JoiningVoter, to: string, message: ElectionMessage): ElectionEffect {
  return { type: "send", to, message: { ...message, ...(list && { list }) } };
}

/** The longest election is over, even on the slowest clock. Answers to later questions know its outcome. */
function isWaitOver({ timing, bornAt }: JoiningVoter, now: number): boolean {
  return now - bornAt >= timing.electionTimeoutMaxMs * clockDriftAllowance;
}

function ask(joiningVoter: JoiningVoter, now: number): ElectionEffect[] {
  if (now < joiningVoter.askDueAt) return [];
  joiningVoter.askDueAt = now + joiningVoter.timing.heartbeatMs;
  const term = isWaitOver(joiningVoter, now) ? lastQuestion : firstQuestion;
  const asked = new Set([...othersOf(joiningVoter), ...joiningVoter.linked]);
  return [...asked].map((to) => send(joiningVoter, to, { type: "pre_vote", term }));
}

function firstVote(joiningVoter: JoiningVoter, now: number): PersistedVote | null {
  const { self, terms, lateTerms, firstTerm, bornAt, list, newest } = joiningVoter;
  const term = Math.max(list?.term ?? 0, newest.term, ...terms.values());
  if (isNewCluster(joiningVoter, now))
    return { term: Math.max(term, firstTerm + Math.floor((now - bornAt) / 1_000)), votedFor: self };
  if (term === 0 || !isWaitOver(joiningVoter, now)) return null;
  const others = othersOf(joiningVoter);
  const knowing = others.filter((id) => (lateTerms.get(id) ?? 0) > 0).length;
  if (knowing > 0 && knowing >= needed(joiningVoter)) return { term, votedFor: self };
  // Others have lost their disks too. Whoever is left may be the only one with the decisions.
  if (!others.every((id) => lateTerms.has(id)) || !joiningVoter.voters.includes(self)) return null;
  return { term: Math.max(term, firstTerm), votedFor: self };
}

/**
 * Whether a majority started with the same list, and without any saved vote. Each of the others must know this of this voter
 * too. Otherwise they would take it for an old voter once it has joined, and wait for the rest.
 */
function isNewCluster(joiningVoter: JoiningVoter, now: number): boolean {
  const { self, voters, terms, fresh, answered, awaited, firstVoters, list } = joiningVoter;
  if (!voters.includes(self) || difference(voters, firstVoters) > 0) return false;
  if (list !== undefined && isLed(list)) return false;
  if ([...awaited].some(([id, until]) => now < until && !terms.has(id))) return false;
  const alike = [...fresh].filter((id) => answered.has(id)).length;
  return terms.size === fresh.size && alike >= majority(voters.length) - 1;
}
