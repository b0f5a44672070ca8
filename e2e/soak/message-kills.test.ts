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

describe("a leader that is killed between a fault and its end", () => {
  it("loses no message, opens no second incident, and causes at most one repeat, which says so", async () => {
    const random = seeded(20_261_221);
    const runs: KilledMessages[] = [];
    for (let run = 0; run < 200; run += 1) runs.push(await killDuringMessages(random));
    for (const run of runs)
      for (const isEnd of [false, true]) {
        const shown = run.chat.filter((message) => message.isEnd === isEnd);
        expect(shown.length, JSON.stringify(run)).toBeGreaterThanOrEqual(1);
        expect(shown.length, JSON.stringify(run)).toBeLessThanOrEqual(2);
        if (shown.length === 2) expect(shown[1]?.isMarked, JSON.stringify(run)).toBe(true);
      }
    expect(runs.map(({ incidents, isClosed }) => `${incidents} ${isClosed}`)).toEqual(
      runs.map(() => "1 true"),
    );
    // Else the test would show nothing.
    expect(runs.filter(({ wasSending }) => wasSending).length).toBeGreaterThan(3);
    expect(runs.filter(({ chat }) => chat.length > 2).length).toBeGreaterThan(1);
  });
});
