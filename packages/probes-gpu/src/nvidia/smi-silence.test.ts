import { expect, it } from "vitest";
import { driverHungSeconds, SmiSilence } from "./smi-silence.ts";

/**
 * Asks as the check does, from an answer at second 0 on, until the driver counts as hung or answers.
 *
 * @param takes How long a call would take; it is cut at its limit. Null: it returns at once, without an answer.
 */
function ask(firstAt: number, takes: (call: number) => number | null) {
  const silence = new SmiSilence(20);
  silence.note({ askedAt: 0, endedAt: 0, limitSeconds: 20, hasAnswered: true });
  for (let askedAt = firstAt, calls = 1; ; calls += 1) {
    const limitSeconds = silence.limitSeconds(askedAt);
    const needs = takes(calls);
    const endedAt = askedAt + Math.min(needs ?? 0, limitSeconds);
    const hasAnswered = needs !== null && needs <= limitSeconds;
    silence.note({ askedAt, endedAt, limitSeconds, hasAnswered });
    if (hasAnswered || silence.seconds >= driverHungSeconds) return { endedAt, calls, hasAnswered, silence };
    askedAt = endedAt + Math.min(30, silence.lookAgainSeconds ?? 30);
  }
}

it.each([0, 5, 15, 30, 45])(
  "A hang is known 2 minutes after the last answer, when first asked after %i s",
  (at) => {
    const { endedAt, calls } = ask(at, () => Number.POSITIVE_INFINITY);
    expect(calls).toBe(2);
    expect(endedAt).toBeGreaterThanOrEqual(120);
    expect(endedAt).toBeLessThanOrEqual(125);
  },
);

it("A call that cannot be killed makes it no later, and is not repeated every second", () => {
  const { endedAt, calls } = ask(30, (call) => (call === 1 ? Number.POSITIVE_INFINITY : null));
  expect(endedAt).toBe(122);
  expect(calls).toBeLessThanOrEqual(5);
});

it("Eight GPUs that need 40 s to start are slow and not hung, also after one call that took far longer", () => {
  const { hasAnswered, silence } = ask(45, () => 40);
  expect([hasAnswered, silence.seconds, silence.limitSeconds(200)]).toEqual([true, 0, 80]);
  silence.note({ askedAt: 200, endedAt: 280, limitSeconds: 80, hasAnswered: false });
  expect(silence.seconds).toBe(0);
  expect(silence.limitSeconds(281)).toBeGreaterThan(40);
});

it("Time in which the whole machine stood still is no silence", () => {
  const silence = new SmiSilence(20);
  silence.note({ askedAt: 0, endedAt: 1, limitSeconds: 20, hasAnswered: true });
  silence.note({ askedAt: 1000, endedAt: 2000, limitSeconds: 20, hasAnswered: false });
  silence.note({ askedAt: 2001, endedAt: 2001, limitSeconds: 56, hasAnswered: false });
  expect(silence.seconds).toBe(66);
});

it("A driver that hangs gets its longest time, so that it can come back slowly", () => {
  const { silence, endedAt } = ask(30, () => Number.POSITIVE_INFINITY);
  expect([silence.limitSeconds(endedAt + 15), silence.lookAgainSeconds]).toEqual([80, undefined]);
});
