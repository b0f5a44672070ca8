import type { AgreedCopy } from "@ringrift/protocol";
import { decodeFrame, encodeFrame, isRefused } from "@ringrift/protocol/internal";
import { beforeEach, describe, expect, test } from "vitest";
import { listOf, serversOf } from "../../sim/lists.ts";
import { clock, give, receive, sent, startMs } from "../../test/lone-voter.ts";
import { createElection, type ElectionState } from "./election-state.ts";
import { defaultElectionTiming } from "./election-timing.ts";
import { holdsAll } from "./list-change.ts";

beforeEach(() => {
  clock.now = startMs;
});

function server(self: string, voters: string, copy?: AgreedCopy): ElectionState {
  const options = { self, voters: [...voters], timing: defaultElectionTiming, random: () => 0.5 };
  return createElection(options, { term: 1, votedFor: null, list: listOf(voters, 1, 0), copy }, clock.now);
}

/** Server `a` has won term 2 of a, b and c. Nobody has answered it yet. */
function leader(copy?: AgreedCopy): ElectionState {
  const state = server("a", "abc", copy);
  const { list } = state;
  clock.now += 5_000;
  give(state, { type: "tick" });
  receive(state, "b", { type: "pre_vote_reply", term: 2, granted: true, voterTerm: 1, list });
  receive(state, "b", { type: "vote_reply", term: 2, granted: true, quietMs: 5_000, list });
  return state;
}

/** These servers answer a heartbeat, with the leader's list and value unless `held` says otherwise. */
function answer(state: ElectionState, ids: string, held = {}): void {
  const stamp = state.copy.term === 0 ? undefined : state.copy;
  for (const id of ids)
    receive(state, id, { type: "lead_reply", term: 2, sentAt: clock.now, list: state.list, stamp, ...held });
}

function changes(state: ElectionState, voters: string): boolean {
  return give(state, { type: "change", change: { servers: serversOf([...voters]) } }).length > 0;
}

describe("a leader changes the list", () => {
  test("on its disk first, and then tells the servers", () => {
    const state = leader();
    answer(state, "bc");
    const effects = give(state, { type: "change", change: { servers: serversOf([..."abcd"]) } });
    expect(effects[0]).toMatchObject({ type: "persist", list: listOf("abcd", 2, 1) });
    expect(sent(effects, "lead").map(({ list }) => list)).toEqual(Array(3).fill(listOf("abcd", 2, 1)));
  });

  test("by one server at a time, and never removes itself", () => {
    const state = leader();
    answer(state, "bcde");
    for (const voters of ["abcde", "abd", "a", "bc"]) expect(changes(state, voters)).toBe(false);
    expect(changes(state, "ab")).toBe(true);
  });

  test("to none that names a server twice, or more than seven", () => {
    const state = leader();
    for (const voters of ["abcd", "abcde", "abcdef", "abcdefg"]) {
      answer(state, "bcdefgh");
      expect([changes(state, `${voters}b`), changes(state, voters)]).toEqual([false, true]);
    }
    answer(state, "bcdefgh");
    expect(changes(state, "abcdefgh")).toBe(false);
  });

  test("only once a majority holds the list as written in the leader's own term", () => {
    const state = leader();
    answer(state, "bc", { list: listOf("abc", 1, 0) });
    expect(changes(state, "ab")).toBe(false);
    answer(state, "b");
    expect(changes(state, "ab")).toBe(true);
  });

  test("again only once a majority holds the last change", () => {
    const state = leader();
    answer(state, "bc");
    expect(changes(state, "abcd")).toBe(true);
    answer(state, "de");
    expect(changes(state, "abcde")).toBe(false);
    answer(state, "b");
    expect(changes(state, "abcde")).toBe(true);
  });

  test("only once a majority of the next list holds the decisions too", () => {
    const state = leader({ term: 1, version: 4, value: "kept" });
    answer(state, "b");
    answer(state, "d", { stamp: undefined });
    expect([holdsAll(state, "d", clock.now), changes(state, "abcd")]).toEqual([false, false]);
    answer(state, "d");
    expect([holdsAll(state, "d", clock.now), changes(state, "abcd")]).toEqual([true, true]);
  });

  test("not by an old answer, since that server may have lost its disk", () => {
    const state = leader();
    answer(state, "c");
    clock.now += defaultElectionTiming.electionTimeoutMinMs;
    answer(state, "b");
    expect(changes(state, "ac")).toBe(false);
  });
});

test("a candidate with an older list gets no vote, but the newer list", () => {
  const state = server("b", "abc");
  const list = listOf("abcd", 1, 1);
  receive(state, "a", { type: "pre_vote", term: 0, list });
  clock.now += 5_000;
  const effects = receive(state, "c", { type: "vote", term: 2, transfer: true, list: listOf("abc", 1, 0) });
  expect(effects).toMatchObject([{ type: "send", to: "c", message: { granted: false, list } }]);
});

test("a removed server never campaigns", () => {
  const state = server("d", "abc");
  clock.now += 5_000;
  expect(sent(give(state, { type: "tick" }), "pre_vote").map(({ term }) => term)).toEqual([0, 0, 0]);
  expect(state.role).toBe("follower");
});

test("the others can read the vote of a server that started alone", () => {
  const state = server("a", "a");
  const { list } = state;
  const votes = sent(receive(state, "b", { type: "vote", term: 2, transfer: true, list }), "vote_reply");
  const read = votes.map((message) => decodeFrame(encodeFrame({ type: "election", message })));
  expect(read.map(isRefused)).toEqual([false]);
});
