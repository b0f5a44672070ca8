import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { fault, heard, timeline } from "./alerts.test.kit.ts";
import { eventSpans, replayAlerts } from "./replay.ts";

const span = (from: number, to: number) => ({ from, to });

describe("replayed alerts", () => {
  it("fire after the delay, and stay open from the second recovery on if the fault returns within 10 minutes", () => {
    expect(replayAlerts([span(0, 500)], 600)).toEqual([]);
    expect(replayAlerts([span(0, 700)], 600)).toEqual([span(600, 700)]);
    expect(replayAlerts([span(800, 1100), span(0, 400)], 600)).toEqual([]);
    expect(replayAlerts([span(0, 700), span(1000, 1700), span(1800, 1900), span(2500, 3200)], 600)).toEqual([
      span(600, 700),
      span(1600, 1900),
      span(3100, 3200),
    ]);
  });

  it("match the number of alerts that the leader would have raised", async () => {
    // In minutes, as the history has them. A pause of exactly 10 minutes may count either way.
    const pause = fc.constantFrom(1, 5, 8, 9, 11, 12);
    const times = fc.array(fc.tuple(pause, fc.integer({ min: 1, max: 15 })), {
      maxLength: 5,
    });
    await fc.assert(
      fc.property(times, fc.integer({ min: 1, max: 15 }), (pauses, delay) => {
        const spans: { from: number; to: number }[] = [];
        const alerts = timeline();
        let at = 0;
        for (const [pause, length] of pauses) {
          alerts.run(pause * 60, () => [heard("a")]);
          alerts.run(length * 60, (second) => [
            heard("a", [fault("swap_low", { ageSeconds: second + 1, alertAfterSeconds: delay * 60 })]),
          ]);
          spans.push(span((at + pause) * 60, (at + pause + length) * 60));
          at += pause + length;
        }
        alerts.run(1500, () => [heard("a")]);
        const ids = new Set(alerts.events.map(({ data }) => ("alertId" in data ? data.alertId : "")));
        expect(replayAlerts(spans, delay * 60)).toHaveLength(ids.size);
      }),
      { numRuns: 30, seed: 7 },
    );
  });
});

it("an event condition holds from the last required event until the first leaves the window", () => {
  const three = { count: 3, withinSeconds: 100 };
  expect(eventSpans([0, 50], three)).toEqual([]);
  expect(eventSpans([90, 0, 50], three)).toEqual([span(90, 100)]);
  expect(eventSpans([0, 50, 90, 95, 500, 700], three)).toEqual([span(90, 150)]);
  expect(eventSpans([10, 300], { count: 1, withinSeconds: 100 })).toEqual([span(10, 110), span(300, 400)]);
});
