import { describe, expect, it } from "vitest";
import { limits } from "../limits.ts";
import { AdmissionLimit } from "./admission-limit.ts";

/** So many peers connect at one instant, and each again after its wait: their attempts, and when the last was admitted. */
function crowd(size: number): { readonly tries: number; readonly lastInAt: number } {
  const admission = new AdmissionLimit(0);
  let tries = 0;
  let lastInAt = 0;
  /** When each comes next, the latest first. */
  const comings = Array.from({ length: size }, () => 0);
  for (let now = comings.pop(); now !== undefined; now = comings.pop()) {
    tries += 1;
    if (admission.enter(now)) lastInAt = now;
    else {
      const next = now + (admission.retryAfterMs(now) ?? 4_000);
      comings.splice(comings.findLastIndex((other) => other >= next) + 1, 0, next);
    }
  }
  return { tries, lastInAt };
}

describe("an admission limit", () => {
  it("admits a thousand that connect at once within six seconds, each after two attempts at most", () => {
    const { tries, lastInAt } = crowd(1_000);
    expect(tries).toBe(2 * 1_000 - limits.accepts.burst);
    expect(lastInAt).toBeLessThan(6_000);
  });

  it("gives no turn beyond the longest wait, and gives turns again as time passes", () => {
    const admission = new AdmissionLimit(0);
    const most = (limits.longestRetryAfterMs / 1_000) * limits.retriesPerSecond;
    for (let index = 0; index < most; index += 1) expect(admission.retryAfterMs(0)).not.toBeNull();
    expect(admission.retryAfterMs(0)).toBeNull();
    expect(admission.retryAfterMs(1_000)).not.toBeNull();
  });

  it("has six thousand in at its pace", () => {
    expect(crowd(6_000).lastInAt).toBeLessThan((6_000 / limits.retriesPerSecond) * 1_000 + 4_000);
  });

  it("gives turns further apart while handshakes are slow", () => {
    const admission = new AdmissionLimit(0);
    for (let index = 0; index < 1_000; index += 1) admission.noteHandshake(3_200);
    const [first = 0, second = 0] = [admission.retryAfterMs(0), admission.retryAfterMs(0)].map(Number);
    expect(second - first).toBeGreaterThanOrEqual(3_200 / limits.pendingPerAddress - 1);
  });
});
