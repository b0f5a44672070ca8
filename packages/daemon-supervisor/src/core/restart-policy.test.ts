import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  backoffMs,
  defaultRestartLimits,
  type RestartLimits,
  RestartPolicy,
  unreachableLimit,
} from "./restart-policy.ts";

const limits = defaultRestartLimits(false);
const noJitter = 0.5;

/** Repeatable numbers in [0, 1): a Weyl sequence, mixed. */
function seeded(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x9e3779b9) >>> 0;
    const mixed = Math.imul(state ^ (state >>> 16), 0x21f0aaad);
    return ((mixed ^ (mixed >>> 15)) >>> 0) / 2 ** 32;
  };
}

describe("the restart policy", () => {
  it("doubles the delay from 1 s to at most 60 s", () => {
    expect([0, 1, 2, 3, 4, 5, 6, 7, 1000].map((attempt) => backoffMs(limits, attempt))).toEqual([
      1000, 2000, 4000, 8000, 16_000, 32_000, 60_000, 60_000, 60_000,
    ]);
  });

  it("restarts at once after a stable run, and only the first time", () => {
    const policy = new RestartPolicy(limits);
    expect(policy.exited(60_000, 0, noJitter)).toMatchObject({ kind: "restart", delayMs: 0 });
    expect(policy.exited(61_000, 60_500, noJitter)).toMatchObject({ kind: "restart", delayMs: 1000 });
    expect(policy.exited(63_000, null, noJitter)).toMatchObject({ kind: "restart", delayMs: 2000 });
  });

  it("restarts at once after the first crash of all, if the run was ready, and waits after the next", () => {
    const policy = new RestartPolicy(limits);
    expect(policy.exited(3_000, 0, noJitter)).toMatchObject({ kind: "restart", delayMs: 0 });
    expect(policy.exited(6_000, 3_000, noJitter)).toMatchObject({ kind: "restart", delayMs: 1000 });
    expect(new RestartPolicy(limits).exited(3_000, null, noJitter).delayMs).toBe(1000);
  });

  it("tries a program that does not start soon at first and then every minute, and counts no crash", () => {
    const policy = new RestartPolicy(limits);
    const tries = Array.from({ length: 20 }, () => policy.notStarted(noJitter));
    expect(tries.slice(0, 8)).toEqual([1000, 2000, 4000, 8000, 16_000, 32_000, 60_000, 60_000]);
    expect(tries.at(-1)).toBe(60_000);
    expect([policy.degraded, policy.memory(0).deathAgesMs]).toEqual([false, []]);
    // Once it has run, a new search begins.
    policy.exited(0, null, noJitter);
    expect(policy.notStarted(noJitter)).toBe(1000);
  });

  it("waits after a further crash one millisecond short of stable", () => {
    const policy = new RestartPolicy(limits);
    policy.exited(1, 0, noJitter);
    expect(policy.exited(60_000, 1, noJitter).delayMs).toBe(1000);
  });

  it("spreads delays by 20 % both ways", () => {
    expect(new RestartPolicy(limits).exited(0, null, 0).delayMs).toBe(800);
    expect(new RestartPolicy(limits).exited(0, null, 0.999999).delayMs).toBe(1200);
  });

  it("follows 1, 2, 4 s … with every delay in its bounds, and the same delays from the same seed", () => {
    const delays = (seed: number): number[] => {
      const random = seeded(seed);
      const policy = new RestartPolicy({ ...limits, burstDeaths: 1000, hourlyDeaths: 1000 });
      return Array.from({ length: 9 }, (_, death) => policy.exited(death, null, random()).delayMs);
    };
    const seen = new Set<number>();
    for (let seed = 0; seed < 1000; seed += 1) {
      const drawn = delays(seed);
      expect(drawn).toEqual(delays(seed));
      for (const [attempt, delayMs] of drawn.entries()) {
        expect(Math.abs(delayMs / backoffMs(limits, attempt) - 1)).toBeLessThanOrEqual(0.2);
      }
      seen.add(drawn[0] ?? 0);
    }
    expect(seen.size).toBeGreaterThan(100);
  });

  it("calls five crashes in 120 s a crash loop, and four not", () => {
    const policy = new RestartPolicy(limits);
    for (const at of [0, 30_000, 60_000, 90_000])
      expect(policy.exited(at, null, noJitter).kind).toBe("restart");
    expect(policy.exited(119_999, null, noJitter)).toMatchObject({ kind: "degraded", delayMs: 900_000 });
  });

  it("does not count a crash that is 120 s old", () => {
    const policy = new RestartPolicy(limits);
    for (const at of [0, 30_000, 60_000, 90_000, 120_000]) {
      expect(policy.exited(at, null, noJitter).kind).toBe("restart");
    }
  });

  it("calls more than ten crashes in an hour a crash loop, also after stable runs", () => {
    const policy = new RestartPolicy(limits);
    for (let death = 1; death <= 10; death += 1) {
      expect(policy.exited(death * 300_000, (death - 1) * 300_000, noJitter)).toMatchObject({ delayMs: 0 });
    }
    expect(policy.exited(3_300_000, 3_000_000, noJitter)).toMatchObject({ kind: "degraded" });
    expect(policy.degraded).toBe(true);
  });

  it("counts the crashes of an hour over an hour, also when the burst window is longer", () => {
    const policy = new RestartPolicy({ ...limits, burstDeaths: 100, burstWindowMs: 7_200_000 });
    for (let death = 1; death <= 12; death += 1) {
      expect(policy.exited(death * 400_000, (death - 1) * 400_000, noJitter).kind).toBe("restart");
    }
  });

  it("stays degraded at long intervals until a run is stable", () => {
    const policy = new RestartPolicy(defaultRestartLimits(true));
    for (let death = 0; death < 5; death += 1) policy.exited(death, null, noJitter);
    expect(policy.exited(86_400_000, 86_399_000, noJitter)).toMatchObject({
      kind: "degraded",
      delayMs: 300_000,
    });
    expect(policy.exited(90_000_000, 86_800_000, noJitter)).toMatchObject({ kind: "restart", delayMs: 0 });
  });

  it("forgets everything when an operator starts the daemon anew", () => {
    const policy = new RestartPolicy(limits);
    for (let death = 0; death < 5; death += 1) policy.exited(death, null, noJitter);
    policy.reset();
    expect(policy.degraded).toBe(false);
    expect(policy.exited(10, null, noJitter)).toMatchObject({ kind: "restart", delayMs: 1000 });
  });

  it("says why it waits, and how long", () => {
    const policy = new RestartPolicy(limits);
    const reasons = [
      policy.exited(1_000, 0, noJitter),
      policy.exited(2_000, 1_000, noJitter),
      policy.exited(70_000, 10_000, noJitter),
      policy.exited(71_000, null, 0.25),
      policy.exited(72_000, null, noJitter),
      policy.exited(900_000, null, noJitter),
    ].map(({ reason }) => reason);
    expect(reasons).toEqual([
      "first crash, restarting immediately",
      "restarting in 1 s",
      "first crash after a stable run, restarting immediately",
      "restarting in 0.9 s",
      "The daemon crashed 5 times in 120 s. Next restart in 900 s.",
      "The daemon crashed again before becoming stable. Next restart in 900 s.",
    ]);
    const hourly = new RestartPolicy({ ...limits, hourlyDeaths: 1 });
    hourly.exited(0, null, noJitter);
    expect(hourly.exited(3_599_999, null, noJitter).reason).toBe(
      "The daemon crashed 2 times in an hour. Next restart in 900 s.",
    );
  });

  it("takes a crash for the first one when the last one is an hour old", () => {
    for (const [now, delayMs] of [
      [3_599_999, 1000],
      [3_600_000, 0],
    ] as const) {
      const policy = new RestartPolicy(limits);
      policy.exited(0, 0, noJitter);
      expect(policy.exited(now, now, noJitter).delayMs).toBe(delayMs);
    }
  });

  it("goes on from what an earlier supervisor remembered", () => {
    const before = new RestartPolicy(limits);
    for (const at of [0, 1000, 2000]) before.exited(at, null, noJitter);
    const memory = before.memory(5000);
    expect(memory).toEqual({ attempt: 3, crashLooping: false, deathAgesMs: [5000, 4000, 3000] });
    const after = new RestartPolicy(limits, memory, 105_000);
    expect(after.memory(105_000)).toEqual(memory);
    expect(after.exited(105_000, null, noJitter).delayMs).toBe(8000);
    expect(after.crashLoop).toBe(null);
    expect(after.exited(106_000, null, noJitter).kind).toBe("degraded");
    expect(new RestartPolicy(limits, after.memory(106_000), 0).degraded).toBe(true);
    expect(new RestartPolicy(limits, memory).memory(0)).toEqual(memory);
  });

  it("counts the crashes of a crash loop in the burst window, and later over an hour", () => {
    const policy = new RestartPolicy(limits);
    for (const at of [0, 1000, 2000, 3000]) policy.exited(at, null, noJitter);
    expect(policy.crashLoop).toBe(null);
    policy.exited(4000, null, noJitter);
    expect(policy.crashLoop).toEqual({ crashes: 5, windowMs: 120_000 });
    policy.exited(904_000, null, noJitter);
    expect(policy.crashLoop).toEqual({ crashes: 6, windowMs: 3_600_000 });
    policy.exited(3_601_000, null, noJitter);
    expect(policy.crashLoop).toEqual({ crashes: 5, windowMs: 3_600_000 });
  });

  it("keeps no more crashes than its larger limit needs", () => {
    const kept = (burstDeaths: number, hourlyDeaths: number): number => {
      const policy = new RestartPolicy({ ...limits, burstDeaths, hourlyDeaths });
      for (let crash = 0; crash < 50; crash += 1) policy.exited(crash, null, noJitter);
      return policy.memory(50).deathAgesMs.length;
    };
    expect([kept(5, 10), kept(20, 10)]).toEqual([11, 20]);
  });

  it("is degraded exactly when a window is over its limit or no run was stable since; delays keep their bounds", async () => {
    // Often exactly where a rule changes its answer.
    const span = fc.oneof(fc.constantFrom(0, 30_000, 59_999, 60_000), fc.integer({ min: 0, max: 600_000 }));
    const life = fc.record({
      downMs: span,
      upMs: fc.option(span),
      random: fc.double({ min: 0, max: 0.999, noNaN: true }),
    });
    const anyLimits = fc.record({
      burstDeaths: fc.integer({ min: 1, max: 20 }),
      burstWindowMs: fc.integer({ min: 1000, max: 10_000_000 }),
      hourlyDeaths: fc.integer({ min: 1, max: 30 }),
    });
    await fc.assert(
      fc.property(fc.array(life, { maxLength: 60, size: "max" }), fc.option(anyLimits), (lives, chosen) => {
        const { burstDeaths, burstWindowMs, hourlyDeaths } = chosen ?? limits;
        const policy = new RestartPolicy({ ...limits, ...chosen });
        const crashes: number[] = [];
        let now = 0;
        let looping = false;
        for (const { downMs, upMs, random } of lives) {
          const readySince = upMs === null ? null : now + downMs;
          now = (readySince ?? now + downMs) + Number(upMs);
          crashes.push(now);
          const decision = policy.exited(now, readySince, random);
          const within = (windowMs: number): number => crashes.filter((at) => now - at < windowMs).length;
          looping &&= Number(upMs) < 60_000;
          looping ||= within(burstWindowMs) >= burstDeaths || within(3_600_000) > hourlyDeaths;
          expect(decision.kind).toBe(looping ? "degraded" : "restart");
          const [least, most] = looping ? [900_000, 900_000] : [0, 72_000];
          expect(decision.delayMs).toBeGreaterThanOrEqual(least);
          expect(decision.delayMs).toBeLessThanOrEqual(most);
        }
      }),
    );
  });
});

describe("limits that can never be reached", () => {
  it("are none by default", () => {
    expect(unreachableLimit(defaultRestartLimits(true))).toBe(null);
    expect(unreachableLimit(defaultRestartLimits(false))).toBe(null);
  });

  it("are refused with the arithmetic", () => {
    const slow = { ...limits, firstDelayMs: 50_000, jitterRatio: 0 };
    expect(unreachableLimit(slow)).toBe(
      "5 crashes take at least 170 s (delays 0+50+60+60 s, minus 0% jitter), which exceeds the 120 s window, so a crash loop would never be detected",
    );
    expect(unreachableLimit({ ...limits, burstDeaths: 10 })).toBe(
      "10 crashes take at least 146.4 s (delays 0+1+2+4+8+16+32+60+… s, minus 20% jitter), which exceeds the 120 s window, so a crash loop would never be detected",
    );
    expect(unreachableLimit({ ...limits, hourlyDeaths: 100 })).toBe(
      "101 crashes take at least 4514.4 s (delays 0+1+2+4+8+16+32+60+… s, minus 20% jitter), which exceeds 1 hour, so the hourly limit would never be reached",
    );
  });

  it("are refused when more crashes are needed in the burst window than in an hour", () => {
    const fast = { ...limits, firstDelayMs: 1, maxDelayMs: 1 };
    expect(unreachableLimit({ ...fast, burstDeaths: 11 })).toBe(null);
    expect(unreachableLimit({ ...fast, burstDeaths: 12 })).toBe(
      "12 crashes in 120 s can never be reached: crash 11 already exceeds the hourly limit of 10",
    );
    expect(unreachableLimit({ ...fast, burstDeaths: 12, burstWindowMs: 3_600_000 })).not.toBe(null);
    expect(unreachableLimit({ ...fast, burstDeaths: 12, burstWindowMs: 3_600_001 })).toBe(null);
  });

  it("are refused when the crashes of the hourly limit take exactly an hour", () => {
    const hourly = (delayMs: number): string | null =>
      unreachableLimit({
        ...limits,
        firstDelayMs: delayMs,
        maxDelayMs: delayMs,
        jitterRatio: 0,
        burstDeaths: 2,
      });
    expect(hourly(399_999)).toBe(null);
    expect(hourly(400_000)).toContain(
      "11 crashes take at least 3600 s (delays 0+400+400+400+400+400+400+400+… s",
    );
  });

  it("are refused exactly from the delay on at which an unbroken crash loop no longer reaches them", () => {
    const withDelay = (delayMs: number): RestartLimits => ({
      ...limits,
      firstDelayMs: delayMs,
      maxDelayMs: delayMs,
      jitterRatio: 0,
    });
    const loop = (delayMs: number): string[] => {
      const policy = new RestartPolicy(withDelay(delayMs));
      let now = 0;
      return [1, 2, 3, 4, 5].map(() => {
        const decision = policy.exited(now, now, noJitter);
        now += decision.delayMs;
        return decision.kind;
      });
    };
    expect(unreachableLimit(withDelay(39_999))).toBe(null);
    expect(unreachableLimit({ ...withDelay(39_999), burstWindowMs: 3 * 39_999 + 1 })).toBe(null);
    expect(loop(39_999)).toContain("degraded");
    expect(unreachableLimit(withDelay(40_000))).toContain("5 crashes take at least 120 s");
    expect(loop(40_000)).not.toContain("degraded");
  });
});
