import { beforeEach, expect, test } from "vitest";
import { clock, follower, give, leader, receive, sent, startMs } from "../../test/lone-voter.ts";
import { electionGraceMs } from "./election-grace.ts";
import type { ElectionState } from "./election-state.ts";
import { leaseHeld } from "./leadership.ts";

beforeEach(() => {
  clock.now = startMs;
});

function pollsAfterMs(state: ElectionState, members: number): number {
  const from = clock.now;
  const graceMs = electionGraceMs(members);
  while (sent(give(state, { type: "tick", graceMs }), "pre_vote").length === 0) clock.now += 10;
  return clock.now - from;
}

test.each([
  [256, 1_000],
  [2_048, 3_690],
  [10_000, 4_000],
])("with %i members, a follower waits %i ms for a silent leader", (members, waitMs) => {
  expect(pollsAfterMs(follower(), members)).toBe(waitMs);
});

test("a crashed leader is replaced immediately in a large cluster too", () => {
  const state = follower();
  give(state, { type: "link", peer: "a", up: false, refused: true });
  expect(pollsAfterMs(state, 2_048)).toBeLessThanOrEqual(100);
});

test("once the leader is given up, failed polls are repeated without a grace period", () => {
  const state = follower();
  while (state.leaderId !== null) pollsAfterMs(state, 2_048);
  expect(pollsAfterMs(state, 2_048)).toBeLessThanOrEqual(1_000);
});

test("a leader without replies keeps its role during the grace period, but not its lease", () => {
  const state = leader();
  const from = clock.now;
  receive(state, "b", { type: "lead_reply", term: 1, sentAt: from, stamp: state.copy });
  const after = (ms: number): [string, boolean] => {
    for (; clock.now < from + ms; clock.now += 50) give(state, { type: "tick", graceMs: 2_000 });
    return [state.role, leaseHeld(state, clock.now)];
  };
  expect(after(750)).toEqual(["leader", true]);
  expect(after(800)).toEqual(["leader", false]);
  expect(after(3_000)).toEqual(["leader", false]);
  expect(after(3_300)).toEqual(["follower", false]);
});
