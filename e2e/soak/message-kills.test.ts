import { describe, expect, it } from "vitest";
import { type KilledMessages, killDuringMessages } from "../harness/alerts/message-kills.ts";

/** Numbers from 0 to 1 that are the same at each run. */
function seeded(seed: number): () => number {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}

describe("a leader that is killed between a fault and its resolution", () => {
  it("loses no notification, opens no second incident, and causes at most one duplicate, which is marked", async () => {
    const random = seeded(20_261_221);
    const runs: KilledMessages[] = [];
    // Slow receivers put more kills inside a request.
    for (let run = 0; run < 48; run += 1) runs.push(await killDuringMessages(random, 0.7));
    for (const run of runs)
      for (const isResolved of [false, true]) {
        const shown = run.notifications.filter((each) => each.isResolved === isResolved);
        expect(shown.length, JSON.stringify(run)).toBeGreaterThanOrEqual(1);
        expect(shown.length, JSON.stringify(run)).toBeLessThanOrEqual(2);
        if (shown.length === 2) expect(shown[1]?.isMarkedDuplicate, JSON.stringify(run)).toBe(true);
      }
    expect(runs.map(({ incidents, isClosed }) => `${incidents} ${isClosed}`)).toEqual(
      runs.map(() => "1 true"),
    );
    // Otherwise the test would prove nothing.
    expect(runs.filter(({ wasSending }) => wasSending).length).toBeGreaterThan(8);
    expect(runs.filter(({ notifications }) => notifications.length > 2).length).toBeGreaterThan(1);
  });
});
