import { describe, expect, it } from "vitest";
import { defaultElectionTiming } from "./election-timing.ts";
import {
  createJoiningVoter,
  firstTermAt,
  type JoiningVoter,
  missing,
  stepJoiningVoter,
} from "./joining-voter.ts";

const timing = defaultElectionTiming;
const over = timing.electionTimeoutMaxMs * 1.25;

function joiningVoter(voters = ["a", "b", "c"]): JoiningVoter {
  return createJoiningVoter({ self: "a", voters, timing, firstTerm: 1_000 }, 0);
}

/** Answers to the first question and, after the wait, to the last one. */
function answer(by: string, voterTerm: number, question: 0 | 1 = 0) {
  const message = { type: "pre_vote_reply", term: question, granted: false, voterTerm } as const;
  return { type: "message", from: by, message } as const;
}

function asked(by: string) {
  return { type: "message", from: by, message: { type: "pre_vote", term: 0 } } as const;
}

describe("a voter without a vote on disk", () => {
  it("asks the others for their terms at once and with each heartbeat, and changes nothing at them", () => {
    const state = joiningVoter();
    const asked = ["b", "c"].map((to) => ({ type: "send", to, message: { type: "pre_vote", term: 0 } }));
    expect(stepJoiningVoter(state, { type: "tick" }, 0)).toEqual(asked);
    expect(stepJoiningVoter(state, { type: "tick" }, timing.heartbeatMs - 1)).toEqual([]);
    expect(stepJoiningVoter(state, { type: "tick" }, timing.heartbeatMs)).toEqual(asked);
  });

  it("grants no poll, answers no vote and follows no leader", () => {
    const state = joiningVoter();
    const message = (sent: Parameters<typeof stepJoiningVoter>[1] & { type: "message" }) =>
      stepJoiningVoter(state, sent, 1);
    expect(message({ type: "message", from: "b", message: { type: "pre_vote", term: 8 } })).toEqual([
      {
        type: "send",
        to: "b",
        message: { type: "pre_vote_reply", term: 8, granted: false, voterTerm: 0 },
      },
    ]);
    const vote = { type: "vote", term: 8, transfer: false } as const;
    expect(message({ type: "message", from: "b", message: vote })).toEqual([]);
    const lead = { type: "lead", term: 8, sentAt: 1 } as const;
    expect(message({ type: "message", from: "b", message: lead })).toEqual([]);
  });

  it("votes above the wall clock's term as soon as a majority, itself counted, knows of no term: the cluster is new", () => {
    const three = joiningVoter();
    stepJoiningVoter(three, asked("b"), 4);
    expect(stepJoiningVoter(three, answer("b", 0), 5)).toEqual([
      { type: "persist", term: 1_000, votedFor: "a" },
    ]);
    const five = joiningVoter(["a", "b", "c", "d", "e"]);
    for (const id of ["b", "e"]) stepJoiningVoter(five, asked(id), 4);
    expect(stepJoiningVoter(five, answer("b", 0), 5)).toEqual([]);
    expect(stepJoiningVoter(five, answer("e", 0), 6)).toEqual([
      { type: "persist", term: 1_000, votedFor: "a" },
    ]);
  });

  it("goes by the wall clock too where those that know a term may be too few to know the last", () => {
    const state = joiningVoter();
    stepJoiningVoter(state, answer("b", 0), 5);
    stepJoiningVoter(state, answer("c", 9), 6);
    stepJoiningVoter(state, answer("b", 0, 1), over);
    expect(stepJoiningVoter(state, answer("c", 9, 1), over)).toContainEqual({
      type: "persist",
      term: 1_000,
      votedFor: "a",
    });
  });

  it("begins a new cluster in the term of that moment, however long it was alone", () => {
    const state = joiningVoter();
    stepJoiningVoter(state, asked("b"), 30_000);
    expect(stepJoiningVoter(state, answer("b", 0), 30_000)).toEqual([
      { type: "persist", term: 1_030, votedFor: "a" },
    ]);
  });

  it("joins no sooner than the others know that it is new too, and also after they have joined", () => {
    const state = joiningVoter(["a", "b", "c", "d", "e"]);
    expect(stepJoiningVoter(state, answer("b", 0), 5)).toEqual([]);
    stepJoiningVoter(state, asked("b"), 6);
    expect(stepJoiningVoter(state, answer("b", 1_002), 7)).toEqual([]);
    stepJoiningVoter(state, asked("c"), 8);
    expect(stepJoiningVoter(state, answer("c", 0), 9)).toEqual([
      { type: "persist", term: 1_002, votedFor: "a" },
    ]);
  });

  it("waits for those that may know the last term as long as enough of them are left", () => {
    const state = joiningVoter(["a", "b", "c", "d", "e"]);
    for (const [by, term] of [
      ["b", 0],
      ["c", 7],
      ["d", 8],
    ] as const)
      stepJoiningVoter(state, answer(by, term), 5);
    expect(missing(state)).toBe(1);
    const waiting = stepJoiningVoter(state, { type: "tick" }, 10 * over);
    expect(waiting.map(({ type }) => type)).not.toContain("persist");
    stepJoiningVoter(state, answer("c", 7, 1), 10 * over);
    stepJoiningVoter(state, answer("d", 8, 1), 10 * over);
    expect(stepJoiningVoter(state, answer("e", 8, 1), 10 * over)).toEqual([
      { type: "persist", term: 8, votedFor: "a" },
    ]);
  });

  it("keeps the highest term of each voter, in whatever order they come", () => {
    const state = joiningVoter();
    stepJoiningVoter(state, answer("b", 7), 5);
    stepJoiningVoter(state, answer("b", 3), 6);
    stepJoiningVoter(state, answer("c", 2), 7);
    stepJoiningVoter(state, answer("c", 2, 1), over);
    expect(stepJoiningVoter(state, answer("b", 6, 1), over)).toEqual([
      { type: "persist", term: 7, votedFor: "a" },
    ]);
  });

  it("takes its first term from the wall clock: seconds since 2026, 1 where the clock is far behind", () => {
    expect(firstTermAt(Date.UTC(2026, 0, 1, 0, 1))).toBe(60);
    expect(firstTermAt(0)).toBe(1);
  });

  it("begins in the highest term that it heard with its vote there spent, once no majority can hide a higher one", () => {
    const state = joiningVoter();
    expect(stepJoiningVoter(state, answer("b", 7), 5)).toEqual([]);
    expect(missing(state)).toBe(1);
    expect(stepJoiningVoter(state, answer("c", 9), 6)).toEqual([]);
    expect(missing(state)).toBe(0);
    stepJoiningVoter(state, answer("b", 7, 1), over);
    expect(stepJoiningVoter(state, answer("c", 9, 1), over)).toEqual([
      { type: "persist", term: 9, votedFor: "a" },
    ]);
  });

  it("asks again after every election in which it may have voted: voters that answered before may have voted since", () => {
    const state = joiningVoter();
    for (const by of ["b", "c"]) stepJoiningVoter(state, answer(by, 7), 5);
    const asked = ["b", "c"].map((to) => ({ type: "send", to, message: { type: "pre_vote", term: 1 } }));
    expect(stepJoiningVoter(state, { type: "tick" }, over)).toEqual(asked);
    // A late answer to the first question.
    expect(stepJoiningVoter(state, answer("b", 7), over + 1)).toEqual([]);
    expect(stepJoiningVoter(state, answer("c", 7, 1), over + 2)).toEqual([]);
    expect(stepJoiningVoter(state, answer("b", 8, 1), over + 3)).toEqual([
      { type: "persist", term: 8, votedFor: "a" },
    ]);
  });

  it("waits for ever while one of three is missing, since it may have voted for that one", () => {
    const state = joiningVoter();
    stepJoiningVoter(state, answer("b", 7), 5);
    for (let now = 10; now < 600_000; now += 1_000)
      expect(stepJoiningVoter(state, { type: "tick" }, now).some(({ type }) => type === "persist")).toBe(
        false,
      );
  });

  it("ignores messages of unknown voters", () => {
    const state = joiningVoter();
    expect(stepJoiningVoter(state, answer("x", 0), 5)).toEqual([]);
    expect(stepJoiningVoter(state, answer("a", 0), 5)).toEqual([]);
    expect(missing(state)).toBe(2);
  });
});
