import { expect, it } from "vitest";
import { Standstill } from "./standstill.ts";

/** For how many milliseconds a server is waking after it stood still, when leader and members are back at these times. */
function wakingMs(stoodMs: number, leaderAtMs: number, membersAtMs: number, viewAtMs = 0): number {
  let passed = 0;
  const standstill = new Standstill({
    isLeaderSure: () => passed >= leaderAtMs,
    missesMembers: () => passed < membersAtMs,
    missesView: (since) => (passed < viewAtMs ? 1_000 : 1_000 + stoodMs + viewAtMs) < since,
  });
  standstill.tick(1_000);
  for (; standstill.isWaking(1_000 + stoodMs + passed); standstill.tick(1_000 + stoodMs + passed))
    passed += 50;
  return passed;
}
const never = Number.POSITIVE_INFINITY;

it.each([
  ["a tick that is a little late is no standstill", 400, never, never, 0],
  ["a short one changes nothing for who still holds the lease", 3_000, 0, never, 0],
  ["after a short one the lease must be renewed", 800, 150, never, 150],
  ["after a long one, what it knew at once counts only a second later", 30_000, 0, 0, 1_000],
  ["it waits for the leader", 30_000, 2_000, 0, 2_000],
  ["a leader waits for its agents", 30_000, 0, 12_000, 12_000],
  ["it waits no longer than it stood still", 6_000, never, never, 6_000],
  ["it waits half a minute at most", 3_600_000, 0, never, 30_000],
])("%s", (_, stoodMs, leaderAtMs, membersAtMs, waits) => {
  expect(wakingMs(stoodMs, leaderAtMs, membersAtMs)).toBe(waits);
});

it("a follower that knows the leader still waits for the leader's view", () => {
  expect(wakingMs(30_000, 2_000, 0, 3_000)).toBe(3_000);
  expect(wakingMs(6_000, 2_000, 0, never)).toBe(6_000);
});

it("the time before the first tick is no standstill", () => {
  const standstill = new Standstill({
    isLeaderSure: () => false,
    missesMembers: () => true,
    missesView: () => false,
  });
  expect([standstill.isWaking(0), standstill.isWaking(60_000)]).toEqual([false, false]);
});

it("a busy server that wakes comes to an end", () => {
  const standstill = new Standstill({
    isLeaderSure: () => false,
    missesMembers: () => true,
    missesView: () => false,
  });
  standstill.tick(0);
  expect([5, 7, 9, 11].map((second) => standstill.isWaking(second * 1000))).toEqual([
    true,
    true,
    true,
    false,
  ]);
});

it("a leader waits for members that it heard just before it stood still, not for those that were gone before", () => {
  const isWaking = (lastHeardAt: number): boolean => {
    const standstill = new Standstill({
      isLeaderSure: () => true,
      missesMembers: (since) => lastHeardAt >= since,
      missesView: () => false,
    });
    for (const now of [60_000, 90_000, 91_000]) standstill.tick(now);
    return standstill.isWaking(91_000);
  };
  expect([isWaking(59_000), isWaking(50_000)]).toEqual([true, false]);
});
