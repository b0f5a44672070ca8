import type { AgreedCopy, ElectionMessage } from "@ringrift/protocol";
import { compareStamps, noCopy } from "./agreed-copy.ts";
import type { ElectionEffect, PersistedVote } from "./election-state.ts";
import { clockDriftAllowance, type ElectionTiming } from "./election-timing.ts";
import { majority } from "./quorum.ts";

// A voter without a saved vote may be new, or may have lost its disk after a vote. It must not vote twice in one term. So it
// waits until every election is over in which a lost vote could count. Then it asks so many others for their terms that one of
// them has voted in each election that was won, and starts at the highest. Where those may have lost their disks too, as in a
// new cluster, the wall clock gives a term above all earlier ones.

/** 2026-01-01 in seconds since 1970: first terms count from here, so that they stay short. */
const firstTermZero = 1_767_225_600;

/** A term above all that were used before, as long as clocks are right and elections are seconds apart. */
export function firstTermAt(wallMs: number): number {
  return Math.max(1, Math.floor(wallMs / 1_000) - firstTermZero);
}

/** One voter that neither votes nor follows yet; only `stepJoiningVoter` changes it. */
export interface JoiningVoter {
  readonly self: string;
  readonly voters: readonly string[];
  readonly timing: ElectionTiming;
  /** What `firstTermAt` gave when it started. */
  readonly firstTerm: number;
  readonly bornAt: number;
  /** The highest term that each other voter has sent. */
  readonly terms: Map<string, number>;
  /** Others that answered with theirs after the wait. Those that answered before may have voted since. */
  readonly answeredLate: Set<string>;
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
const firstQuestion = 0;
export const lastQuestion = 1;

export type JoiningVoterInput =
  | { readonly type: "tick" }
  /** From now on the peer's answer is awaited for this long. */
  | { readonly type: "await"; readonly peer: string; readonly forMs: number }
  | { readonly type: "message"; readonly from: string; readonly message: ElectionMessage };

export type JoiningVoterOptions = Pick<JoiningVoter, "self" | "voters" | "timing" | "firstTerm">;

export function createJoiningVoter(options: JoiningVoterOptions, now: number): JoiningVoter {
  const heard = { terms: new Map(), answeredLate: new Set<string>(), fresh: new Set<string>() };
  return {
    ...options,
    ...heard,
    bornAt: now,
    answered: new Set(),
    awaited: new Map(),
    askDueAt: now,
    newest: noCopy,
  };
}

/** Takes one input. A `persist` among the effects is the vote with which it becomes an ordinary voter. */
export function stepJoiningVoter(
  joiningVoter: JoiningVoter,
  input: JoiningVoterInput,
  now: number,
): ElectionEffect[] {
  if (input.type === "await") {
    joiningVoter.awaited.set(input.peer, now + input.forMs);
    return [];
  }
  const effects =
    input.type === "message" ? hear(joiningVoter, input.from, input.message) : ask(joiningVoter, now);
  const vote = firstVote(joiningVoter, now);
  if (vote === null) return effects;
  const { newest } = joiningVoter;
  return [...effects, { type: "persist", ...vote, ...(newest.term === 0 ? {} : { copy: newest }) }];
}

/** How many other voters must still send their term before it may vote; 0 when it only has to wait. */
export function missing({ voters, terms }: JoiningVoter): number {
  const heard = [...terms.values()];
  const knowing = heard.filter((term) => term > 0).length;
  const need = meetsEveryMajority(voters);
  // Others without a term never send one. Where too few are left, there is none to wait for.
  return voters.length - 1 - (heard.length - knowing) < need ? 0 : Math.max(0, need - knowing);
}

/** So many voters have a member in every majority. */
function meetsEveryMajority(voters: readonly string[]): number {
  return voters.length - majority(voters.length) + 1;
}

function hear(joiningVoter: JoiningVoter, from: string, message: ElectionMessage): ElectionEffect[] {
  const { self, voters, terms, answeredLate, fresh, answered } = joiningVoter;
  if (from === self || !voters.includes(from)) return [];
  const note = (term: number): void => {
    if (term === 0 && !terms.has(from)) fresh.add(from);
    terms.set(from, Math.max(term, terms.get(from) ?? 0));
  };
  switch (message.type) {
    case "pre_vote":
      answered.add(from);
      return [
        {
          type: "send",
          to: from,
          message: { type: "pre_vote_reply", term: message.term, granted: false, voterTerm: 0 },
        },
      ];
    case "pre_vote_reply":
      if (message.term === lastQuestion && message.voterTerm > 0) answeredLate.add(from);
      if (message.copy !== undefined && compareStamps(message.copy, joiningVoter.newest) > 0)
        joiningVoter.newest = message.copy;
      note(message.voterTerm);
      return [];
    case "vote":
    case "lead":
      note(message.term);
      return [];
    default:
      return [];
  }
}

/** The longest election is over, even on the slowest clock. Answers to later questions know its outcome. */
function isWaitOver({ timing, bornAt }: JoiningVoter, now: number): boolean {
  return now - bornAt >= timing.electionTimeoutMaxMs * clockDriftAllowance;
}

function ask(joiningVoter: JoiningVoter, now: number): ElectionEffect[] {
  if (now < joiningVoter.askDueAt) return [];
  joiningVoter.askDueAt = now + joiningVoter.timing.heartbeatMs;
  const term = isWaitOver(joiningVoter, now) ? lastQuestion : firstQuestion;
  return joiningVoter.voters
    .filter((id) => id !== joiningVoter.self)
    .map((to) => ({ type: "send", to, message: { type: "pre_vote", term } }));
}

function firstVote(joiningVoter: JoiningVoter, now: number): PersistedVote | null {
  const { self, voters, terms, answeredLate, firstTerm, bornAt } = joiningVoter;
  const heard = [...terms.values()];
  const term = Math.max(0, ...heard);
  if (isNewCluster(joiningVoter, now))
    return { term: Math.max(term, firstTerm + Math.floor((now - bornAt) / 1_000)), votedFor: self };
  if (term === 0 || missing(joiningVoter) > 0 || !isWaitOver(joiningVoter, now)) return null;
  const need = meetsEveryMajority(voters);
  const knowing = heard.filter((each) => each > 0).length;
  if (knowing < need) return { term: Math.max(term, firstTerm), votedFor: self };
  return answeredLate.size < need ? null : { term, votedFor: self };
}

/**
 * Whether a majority started without any saved vote. Each of the others must know this of this voter too. Otherwise they
 * would take it for an old voter once it has joined, and wait for the rest.
 */
function isNewCluster({ voters, terms, fresh, answered, awaited }: JoiningVoter, now: number): boolean {
  if ([...awaited].some(([id, until]) => now < until && !terms.has(id))) return false;
  const alike = [...fresh].filter((id) => answered.has(id)).length;
  return terms.size === fresh.size && alike >= majority(voters.length) - 1;
}
