import { beforeEach, describe, expect, test } from "vitest";
import { clock, follower, give, leader, receive, sent, startMs, voter } from "../../test/lone-voter.ts";
import { defaultElectionTiming } from "./election-timing.ts";
import { leaseHeld } from "./leadership.ts";
import { nextTickAt } from "./next-tick.test.kit.ts";

const {
  electionTimeoutMinMs: minMs,
  electionTimeoutMaxMs: maxMs,
  leaseMs,
  heartbeatMs,
} = defaultElectionTiming;

beforeEach(() => {
  clock.now = startMs;
});

describe("check-quorum", () => {
  test("a leader whose heartbeats a majority leaves unanswered steps down", () => {
    const state = leader();
    const start = clock.now;
    while (state.role === "leader" && clock.now < start + 5_000) {
      clock.now += heartbeatMs;
      give(state, { type: "tick" });
    }
    expect(state).toMatchObject({ role: "follower", leaderId: null, term: 1 });
    expect(clock.now - start).toBeLessThanOrEqual(minMs + heartbeatMs);
  });

  test("one answering follower of two keeps the leader", () => {
    const state = leader();
    for (let round = 0; round < 50; round += 1) {
      clock.now += heartbeatMs;
      give(state, { type: "tick" });
      receive(state, "c", { type: "lead_reply", term: 1, sentAt: clock.now });
    }
    expect(state.role).toBe("leader");
  });

  test("a leader that was frozen asks once more before it gives up", () => {
    const state = leader();
    clock.now += 900;
    expect(sent(give(state, { type: "tick" }), "lead")).toHaveLength(2);
    receive(state, "b", { type: "lead_reply", term: 1, sentAt: clock.now });
    clock.now += heartbeatMs;
    give(state, { type: "tick" });
    expect(state.role).toBe("leader");
  });

  test("an answer in a higher term deposes the leader", () => {
    const state = leader();
    expect(receive(state, "b", { type: "lead_reply", term: 3, sentAt: clock.now })[0]).toEqual({
      type: "persist",
      term: 3,
      votedFor: null,
    });
    expect(state.role).toBe("follower");
  });
});

describe("a new leader", () => {
  test("refuses a poll, though the leader before it crashed and refused connections", () => {
    const state = follower();
    give(state, { type: "link", peer: "a", up: false, refused: true });
    clock.now = nextTickAt(state);
    give(state, { type: "tick" });
    receive(state, "c", { type: "pre_vote_reply", term: 2, granted: true, voterTerm: 1 });
    receive(state, "c", { type: "vote_reply", term: 2, granted: true, quietMs: 0 });
    expect(state).toMatchObject({ role: "leader", term: 2 });
    const answers = sent(receive(state, "c", { type: "pre_vote", term: 3 }), "pre_vote_reply");
    expect(answers).toMatchObject([{ granted: false }]);
  });

  test("counts no answer that it had as leader before", () => {
    const state = leader();
    receive(state, "b", { type: "lead_reply", term: 1, sentAt: clock.now });
    expect(leaseHeld(state, clock.now)).toBe(true);
    give(state, { type: "transfer" });
    clock.now = nextTickAt(state);
    give(state, { type: "tick" });
    receive(state, "b", { type: "pre_vote_reply", term: 2, granted: true, voterTerm: 1 });
    receive(state, "b", { type: "vote_reply", term: 2, granted: true, quietMs: 9_000 });
    expect(state).toMatchObject({ role: "leader", term: 2 });
    expect(state.acked.size).toBe(0);
  });

  test("sends a heartbeat at once, and the next one only after an interval", () => {
    const state = leader();
    expect(nextTickAt(state)).toBe(clock.now + heartbeatMs);
    clock.now += heartbeatMs - 1;
    expect(give(state, { type: "tick" })).toEqual([]);
    clock.now += 1;
    expect(sent(give(state, { type: "tick" }), "lead")).toEqual(
      Array(2).fill({ type: "lead", term: 1, sentAt: clock.now }),
    );
  });
});

describe("lease", () => {
  test("the lease counts from the sending of a heartbeat that a majority answered", () => {
    const state = leader();
    const sentAt = clock.now;
    clock.now += 500;
    expect(leaseHeld(state, clock.now)).toBe(false);
    receive(state, "b", { type: "lead_reply", term: 1, sentAt });
    expect(leaseHeld(state, sentAt + leaseMs - 1)).toBe(true);
    expect(leaseHeld(state, sentAt + leaseMs)).toBe(false);
  });

  test("an answer to another term's heartbeat, or to none that was sent, does not count", () => {
    const state = leader();
    receive(state, "b", { type: "lead_reply", term: 0, sentAt: clock.now });
    receive(state, "b", { type: "lead_reply", term: 1, sentAt: clock.now - 1 });
    receive(state, "b", { type: "lead_reply", term: 1, sentAt: clock.now + 1 });
    expect(leaseHeld(state, clock.now)).toBe(false);
  });

  test("an answer that comes late does not shorten the lease", () => {
    const state = leader();
    const first = clock.now;
    clock.now += heartbeatMs;
    give(state, { type: "tick" });
    receive(state, "b", { type: "lead_reply", term: 1, sentAt: clock.now });
    receive(state, "b", { type: "lead_reply", term: 1, sentAt: first });
    expect(leaseHeld(state, clock.now + leaseMs - 1)).toBe(true);
  });

  test("a leader whose voters heard another one lately waits until that one's lease is over", () => {
    const state = voter("a");
    clock.now = startMs + 5_000;
    give(state, { type: "tick" });
    receive(state, "b", { type: "pre_vote_reply", term: 1, granted: true, voterTerm: 0 });
    receive(state, "b", { type: "vote_reply", term: 1, granted: true, quietMs: 100 });
    clock.now += minMs - 101;
    receive(state, "b", { type: "lead_reply", term: 1, sentAt: clock.now });
    expect(leaseHeld(state, clock.now)).toBe(false);
    expect(leaseHeld(state, clock.now + 1)).toBe(true);
  });
});

describe("a leader that goes", () => {
  test("hands over to the voter that answered last, and leads no longer", () => {
    const state = leader();
    const first = clock.now;
    receive(state, "b", { type: "lead_reply", term: 1, sentAt: first });
    clock.now += heartbeatMs;
    give(state, { type: "tick" });
    receive(state, "c", { type: "lead_reply", term: 1, sentAt: clock.now });
    const effects = give(state, { type: "transfer" });
    expect(effects).toEqual([
      { type: "send", to: "c", message: { type: "timeout_now", term: 1 } },
      { type: "role", role: "follower", leaderId: null, term: 1 },
    ]);
    expect(leaseHeld(state, clock.now)).toBe(false);
  });

  test("waits a whole random time-out before it campaigns again", () => {
    const state = leader();
    receive(state, "b", { type: "lead_reply", term: 1, sentAt: clock.now });
    give(state, { type: "transfer" });
    expect(nextTickAt(state)).toBe(clock.now + (minMs + maxMs) / 2);
  });

  test("does not hand over to a voter that has not answered for the shortest time-out", () => {
    const state = leader();
    receive(state, "b", { type: "lead_reply", term: 1, sentAt: clock.now });
    clock.now += minMs;
    expect(give(state, { type: "transfer" })).toEqual([]);
    clock.now -= 1;
    expect(sent(give(state, { type: "transfer" }), "timeout_now")).toHaveLength(1);
  });

  test("does not hand over to a voter whose link is down", () => {
    const state = leader();
    receive(state, "c", { type: "lead_reply", term: 1, sentAt: clock.now });
    give(state, { type: "link", peer: "c", up: false });
    expect(give(state, { type: "transfer" })).toEqual([]);
    expect(state.role).toBe("leader");
  });

  test("the successor campaigns at once, without a poll", () => {
    const state = follower();
    const effects = receive(state, "a", { type: "timeout_now", term: 1 });
    expect(effects[0]).toEqual({ type: "persist", term: 2, votedFor: "b" });
    expect(sent(effects, "vote")).toEqual(Array(2).fill({ type: "vote", term: 2, transfer: true }));
  });

  test("only the leader can name a successor, and only in its own term", () => {
    const state = follower();
    expect(receive(state, "c", { type: "timeout_now", term: 1 })).toEqual([]);
    expect(receive(state, "a", { type: "timeout_now", term: 0 })).toEqual([]);
  });

  test("a follower whose reconnection the leader's host refuses polls within a heartbeat", () => {
    const state = follower();
    give(state, { type: "link", peer: "a", up: false, refused: true });
    expect(nextTickAt(state) - clock.now).toBeLessThanOrEqual(heartbeatMs / 2);
    clock.now = nextTickAt(state);
    expect(sent(give(state, { type: "tick" }), "pre_vote")).toHaveLength(2);
  });

  test("neither a closed link alone nor the refusal of another peer makes a voter poll early", () => {
    const state = follower();
    const due = nextTickAt(state);
    give(state, { type: "link", peer: "a", up: false });
    give(state, { type: "link", peer: "c", up: false, refused: true });
    expect(nextTickAt(state)).toBe(due);
  });

  test("a poll succeeds only at voters that were refused too", () => {
    const state = follower();
    const ask = (): unknown => sent(receive(state, "c", { type: "pre_vote", term: 2 }), "pre_vote_reply");
    expect(ask()).toMatchObject([{ granted: false }]);
    give(state, { type: "link", peer: "a", up: false, refused: true });
    expect(ask()).toMatchObject([{ granted: true }]);
    receive(state, "a", { type: "lead", term: 1, sentAt: 78 });
    expect(ask()).toMatchObject([{ granted: false }]);
  });
});
