import type { SearchOptions } from "./search/search.ts";

/** A bug put into a core on purpose, to prove that the simulator would see one like it. */
export interface Mutant {
  readonly name: string;
  /** Seen from `src/core`; a file of another package only where its sources are what the simulator loads. */
  readonly file: string;
  /** Each text occurs exactly once in the file and is replaced by the other. An edit may name another file. */
  readonly edits: readonly (readonly [before: string, after: string, file?: string])[];
  /** It shows only where the list of servers changes. */
  readonly changes?: true;
  /** The smallest search of every order of events that sees it; none for bugs in times, in progress and beside the vote. */
  readonly search?: SearchOptions;
  /** How often random schedules see it: in dozens when absent. */
  readonly schedules?: "hundreds" | "never";
  /** Where the hunt begins, to spare it seeds that are known to miss the bug; 1 when absent. */
  readonly firstSeed?: number;
}

export const mutants: readonly Mutant[] = [
  {
    name: "no fsync before the vote leaves",
    search: { nodes: 3, maxTerm: 1 },
    file: "election.ts",
    edits: [
      [
        "return already ? [granted] : [persisted(state), granted];",
        "return already ? [granted] : [granted, persisted(state)];",
      ],
    ],
  },
  {
    name: "a candidate asks for votes before its own is on disk",
    search: { nodes: 3, maxTerm: 1 },
    schedules: "never",
    file: "campaign.ts",
    edits: [["return [persist, ...requests,", "return [...requests, persist,"]],
  },
  {
    name: "the vote is forgotten in a restart",
    search: { nodes: 3, maxTerm: 1 },
    schedules: "never",
    file: "election-state.ts",
    edits: [["votedFor: persisted.votedFor,", "votedFor: null,"]],
  },
  {
    name: "an adopted term is not persisted",
    search: { nodes: 3, maxTerm: 1 },
    schedules: "never",
    file: "election.ts",
    edits: [["state.leaderId = null;\n  return [persisted(state)];", "state.leaderId = null;\n  return [];"]],
  },
  {
    name: "two votes in one term",
    search: { nodes: 3, maxTerm: 1 },
    schedules: "never",
    file: "election.ts",
    edits: [
      ["if (state.votedFor !== null && state.votedFor !== from) {", "if (state.votedFor === state.self) {"],
    ],
  },
  {
    name: "a quorum of the living",
    search: { nodes: 3, maxTerm: 1 },
    file: "campaign.ts",
    edits: [
      [
        "state.votes.size >= majority(state.voters.length)",
        "state.votes.size >= majority(state.voters.length - state.downLinks.size)",
      ],
    ],
  },
  {
    name: "half is a majority",
    search: { nodes: 4, maxTerm: 1 },
    file: "quorum.ts",
    edits: [["Math.floor(voters / 2) + 1", "Math.ceil(voters / 2)"]],
  },
  {
    name: "a vote repeated counts twice",
    search: { nodes: 4, maxTerm: 1 },
    file: "campaign.ts",
    edits: [
      ["if (state.votes.has(from) || now >= state.electionDueAt) return [];", ""],
      ["state.votes.set(from, now - quietMs);", `state.votes.set(from + state.votes.size, now - quietMs);`],
    ],
  },
  {
    name: "a vote of an earlier term counts",
    search: { nodes: 3, maxTerm: 2 },
    file: "election.ts",
    edits: [
      [
        `state.role !== "candidate" || message.term < state.term || !message.granted`,
        `state.role !== "candidate" || !message.granted`,
      ],
    ],
  },
  {
    name: "an answer to the poll counts as a vote",
    search: { nodes: 3, maxTerm: 1 },
    file: "election.ts",
    edits: [
      [
        `if (state.role !== "pre_candidate") return [];`,
        `if (state.role === "candidate" && message.granted) return countVote(state, from, { quietMs: 9_000 }, now);\n  if (state.role !== "pre_candidate") return [];`,
      ],
    ],
  },
  {
    name: "a refused vote counts",
    search: { nodes: 3, maxTerm: 1 },
    schedules: "never",
    file: "election.ts",
    edits: [["message.term < state.term || !message.granted", "message.term < state.term"]],
  },
  {
    name: "unknown voters may vote and lead",
    search: { nodes: 3, maxTerm: 1 },
    file: "election.ts",
    edits: [
      ["if (from === state.self || !state.voters.includes(from)) return [];", ""],
      [
        "if (!state.voters.includes(from)) return [];\n  if (state.votes.has",
        "if (state.votes.has",
        "campaign.ts",
      ],
    ],
  },
  {
    name: "no check-quorum",
    file: "leadership.ts",
    edits: [
      ["if (unansweredMs >= state.timing.electionTimeoutMinMs + graceMs) {", "if (unansweredMs < 0) {"],
    ],
  },
  {
    name: "no stickiness: the poll is granted although the leader is heard",
    file: "election.ts",
    edits: [["term > state.term && !followsLiveLeader(state, now)", "term > state.term"]],
  },
  {
    name: "no poll before the campaign",
    file: "campaign.ts",
    edits: [
      ["if (state.voters.length === 1) return campaign", "if (state.voters.length > 0) return campaign"],
    ],
  },
  {
    name: "a lease counted from the answer's arrival",
    file: "election.ts",
    edits: [
      [
        "acknowledge(state, from, message, now)",
        "acknowledge(state, from, { ...message, sentAt: now }, now)",
      ],
    ],
  },
  {
    name: "a lease longer than the election time-out",
    file: "election-timing.ts",
    edits: [
      ["leaseMs: 800,", "leaseMs: 2_400,"],
      ["leaseMs * clockDriftAllowance <= electionTimeoutMinMs,\n", "true,\n"],
    ],
  },
  {
    name: "a lease that does not wait for the earlier leader's",
    schedules: "hundreds",
    file: "leadership.ts",
    edits: [["Math.max(...state.votes.values()) + state.timing.electionTimeoutMinMs", "now"]],
  },
  {
    name: "a lease that one answer renews",
    file: "leadership.ts",
    edits: [["newestFirst[majority(state.voters.length) - 1]", "newestFirst[1]"]],
  },
  {
    name: "a heartbeat of an earlier term is acknowledged",
    search: { nodes: 3, maxTerm: 2 },
    file: "election.ts",
    edits: [
      [
        `{ type: "lead_reply", term: state.term, sentAt })`,
        `{ type: "lead_reply", term: message.term, sentAt })`,
      ],
    ],
  },
  {
    name: "a leader ignores a higher term",
    search: { nodes: 3, maxTerm: 2 },
    file: "election.ts",
    edits: [
      [
        `if (state.role === "leader") stepDown(state, now);\n  state.role = "follower";\n  state.leaderId = null;`,
        "",
      ],
    ],
  },
  {
    name: "a voter that lost a round never tries again",
    file: "campaign.ts",
    edits: [["return min * (0.3 + 0.7 * state.random());", "return 1e9;"]],
  },
  {
    name: "a clock that stands still while the machine sleeps",
    file: "steady-clock.ts",
    edits: [["return monotonicMs + clock.sleptMs;", "return monotonicMs;"]],
  },
  {
    name: "a receiver that obeys every leader",
    file: "fence.ts",
    edits: [["accepted: order >= 0", "accepted: true"]],
  },
  {
    name: "a voter whose disk was lost votes at once",
    file: "joining-voter.ts",
    edits: [
      [
        "if (isNewCluster(joiningVoter, now))",
        "return { term, votedFor: null };\n  if (isNewCluster(joiningVoter, now))",
      ],
    ],
  },
  {
    name: "a voter whose disk was lost hears one other and votes",
    schedules: "hundreds",
    file: "joining-voter.ts",
    edits: [
      ["return Math.min(majority(joiningVoter.voters.length), othersOf(joiningVoter).length);", "return 1;"],
    ],
  },
  {
    name: "a new cluster begins in term 1, whatever it has forgotten",
    file: "joining-voter.ts",
    edits: [["return Math.max(1, Math.floor(wallMs / 1_000) - firstTermZero);", "return 1;"]],
  },
  {
    name: "a voter whose disk was lost takes the term of others that lost theirs",
    schedules: "hundreds",
    file: "joining-voter.ts",
    edits: [["{ term: Math.max(term, firstTerm), votedFor: self }", "{ term, votedFor: self }"]],
  },
  {
    name: "a copy is acknowledged before it is on disk",
    schedules: "hundreds",
    file: "election.ts",
    edits: [["return [...writes, answer,", "return [answer, ...writes,"]],
  },
  {
    name: "the copy is forgotten in a restart",
    file: "election-state.ts",
    edits: [["copy: persisted.copy ?? noCopy,", "copy: noCopy,"]],
  },
  {
    name: "a winner keeps its own copy, whatever came with its votes",
    file: "agreed-value.ts",
    edits: [["if (copy !== undefined && compareStamps(copy, state.newest) > 0) state.newest = copy;", ""]],
  },
  {
    name: "two holders agree, however many voters there are",
    file: "agreed-value.ts",
    edits: [
      ["if (1 + holding < majority(state.voters.length)) return [];", "if (1 + holding < 2) return [];"],
    ],
  },
  {
    name: "a voter whose disk was lost joins without the others' copy",
    schedules: "hundreds",
    file: "election.ts",
    edits: [["term === lastQuestion ? newerThan(state) : undefined", "undefined"]],
  },
  {
    name: "a leader that hands over forgets the lease of the leader before",
    file: "leadership.ts",
    edits: [["state.list !== undefined && now >= state.leaseFrom", "state.list !== undefined"]],
  },
  {
    name: "two servers come or go at once",
    firstSeed: 100,
    changes: true,
    schedules: "hundreds",
    file: "list-change.ts",
    edits: [["difference(state.voters, voters) > 1", "difference(state.voters, voters) > 2"]],
  },
  {
    name: "the list changes before a majority holds it",
    changes: true,
    file: "list-change.ts",
    edits: [["isHeldBy(state, state.voters, now) && ", ""]],
  },
  {
    // A heartbeat brings list and value together. So the rule matters only where a server can hold the list alone.
    name: "the list changes before a majority holds the decisions",
    firstSeed: 1700,
    changes: true,
    schedules: "hundreds",
    file: "list-change.ts",
    edits: [
      [" && (state.copy.term === 0 || isRecent(state.holders.get(id)))", ""],
      ["state.holders.has(to) ? {}", "state.holders.has(to) || state.confirmed ? {}", "agreed-value.ts"],
    ],
  },
  {
    name: "a leader changes a list that is not written in its own term",
    firstSeed: 2300,
    changes: true,
    schedules: "hundreds",
    file: "list-change.ts",
    edits: [["{ ...list, ...first, term }", "{ ...list, ...first, term: list.term || term }"]],
  },
  {
    name: "a candidate with an older list gets votes",
    changes: true,
    file: "election.ts",
    edits: [
      [
        "if (isNewer(own, other)) return answerOlder(state, from, message, now);",
        `if (/^(pre_)?vote/.test(message.type)) return receive(state, from, message, now);
  if (isNewer(own, other)) return answerOlder(state, from, message, now);`,
      ],
    ],
  },
  {
    name: "a server without a vote joins with the first list that it hears of",
    changes: true,
    file: "joining-voter.ts",
    edits: [
      [
        "if (term === 0 || !isWaitOver(joiningVoter, now)) return null;",
        "return terms.size > 0 && term > 0 ? { term, votedFor: self } : null;",
      ],
    ],
  },
  {
    name: "a first leader's unfinished list is taken for another cluster",
    firstSeed: 400,
    changes: true,
    schedules: "hundreds",
    file: "server-list.ts",
    edits: [[" || beganWith(a, b) || beganWith(b, a)", ""]],
  },
  {
    name: "an unknown kind of election message ends the link",
    file: "../../../protocol/src/messages/frame-codec.ts",
    edits: [['if (typeof unknownKind === "string")', "if (unknownKind === value)"]],
  },
];

/** The files that the bug is in. */
export function filesOf({ file, edits }: Mutant): string[] {
  return [...new Set(edits.map(([, , other = file]) => other))];
}

/**
 * The source of one of its files with the bug in it.
 *
 * @throws {RangeError} when the core has changed so that the bug no longer fits
 */
export function mutate(source: string, { name, edits, file: main }: Mutant, file: string): string {
  let changed = source;
  for (const [before, after] of edits.filter(([, , other = main]) => other === file)) {
    const found = changed.split(before).length - 1;
    if (found !== 1) throw new RangeError(`"${name}": ${found} places hold "${before}" instead of one.`);
    changed = changed.replace(before, () => after);
  }
  return changed;
}
