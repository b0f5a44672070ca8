import { beforeEach, expect, test } from "vitest";
import { clock, follower, give, leader, receive, sent, startMs } from "../../test/lone-voter.ts";
import type { ElectionState } from "./election-state.ts";
import { defaultElectionTiming } from "./election-timing.ts";
import { nextTickAt } from "./next-tick.test.kit.ts";

const { heartbeatMs, electionTimeoutMinMs: minMs, electionTimeoutMaxMs: maxMs } = defaultElectionTiming;
/** The random time-out of these voters. */
const timeoutMs = (minMs + maxMs) / 2;

beforeEach(() => {
  clock.now = startMs;
});

function hear(state: ElectionState, afterMs: number, from = "a", term = 1): void {
  clock.now += afterMs;
  receive(state, from, { type: "lead", term, sentAt: 77 });
}

/** Lets the leader be silent until the voter polls. */
function pollsAfterMs(state: ElectionState): number {
  const from = clock.now;
  while (sent(give(state, { type: "tick" }), "pre_vote").length === 0) clock.now += 10;
  return clock.now - from;
}

test("a follower of a punctual leader polls as soon as its promise ends, and campaigns when it is granted", () => {
  const state = follower();
  hear(state, 2 * heartbeatMs);
  expect(nextTickAt(state)).toBe(clock.now + minMs);
  expect(pollsAfterMs(state)).toBe(minMs);
  receive(state, "c", { type: "pre_vote_reply", term: 2, granted: true, voterTerm: 1 });
  expect(state).toMatchObject({ role: "candidate", term: 2 });
});

test("after an early poll that fails, it names its leader until its time-out", () => {
  const state = follower();
  pollsAfterMs(state);
  receive(state, "c", { type: "pre_vote_reply", term: 2, granted: false, voterTerm: 1 });
  expect(state.leaderId).toBe("a");
  expect(pollsAfterMs(state)).toBe(timeoutMs - minMs);
  expect(state.leaderId).toBeNull();
});

test("a heartbeat that comes before the answers ends an early poll", () => {
  const state = follower();
  pollsAfterMs(state);
  hear(state, 1);
  receive(state, "c", { type: "pre_vote_reply", term: 2, granted: true, voterTerm: 1 });
  expect(state).toMatchObject({ role: "follower", leaderId: "a", term: 1 });
});

test("during an early poll it still takes over from its leader, and hurries when that one is gone", () => {
  const heir = follower();
  pollsAfterMs(heir);
  expect(sent(receive(heir, "a", { type: "timeout_now", term: 1 }), "vote")).toHaveLength(2);
  clock.now = startMs;
  const state = follower();
  pollsAfterMs(state);
  give(state, { type: "link", peer: "a", up: false, refused: true });
  expect(pollsAfterMs(state)).toBeLessThan(heartbeatMs);
});

test.each([
  [599_000, timeoutMs],
  [600_000, minMs],
])("%i ms after a late heartbeat, it polls after a silence of %i ms", (laterMs, silenceMs) => {
  const state = follower();
  hear(state, 2 * heartbeatMs + 1);
  for (let ms = 0; ms < laterMs; ms += heartbeatMs) hear(state, heartbeatMs);
  expect(pollsAfterMs(state)).toBe(silenceMs);
});

test("the leader after a silent one gets the whole time-out, also from the one that it replaced", () => {
  const state = follower();
  hear(state, minMs, "c", 2);
  expect(pollsAfterMs(state)).toBe(timeoutMs);
  clock.now = startMs;
  const replaced = leader();
  hear(replaced, minMs, "c", 2);
  expect(pollsAfterMs(replaced)).toBe(timeoutMs);
});

test("a leader whose process ended has not stalled", () => {
  const state = follower();
  give(state, { type: "link", peer: "a", up: false, refused: true });
  hear(state, minMs, "c", 2);
  expect(pollsAfterMs(state)).toBe(minMs);
});

test("a voter that may not lead does not poll early", () => {
  const state = follower();
  give(state, { type: "aside", isAside: true });
  expect(pollsAfterMs(state)).toBe(timeoutMs);
});
