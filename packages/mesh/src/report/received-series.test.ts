import type { NodeReport } from "@ringrift/protocol";
import { decodeFrame, type Frame, packReport, unpackReport } from "@ringrift/protocol/internal";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { ReceivedSeries } from "./received-series.ts";
import { SentSeries } from "./sent-series.ts";

const mostly = <T>(usual: T, ...others: T[]): fc.Arbitrary<T> =>
  fc.oneof(
    { weight: 12, arbitrary: fc.constant(usual) },
    { weight: 1, arbitrary: fc.constantFrom(...others) },
  );
const reading = fc.record({
  name: mostly("power_watts", "clock_hertz"),
  labels: mostly<Record<string, string>>({ gpu: "0" }, { gpu: "1" }, {}, { gpu: "0", link: "1" }),
  source: mostly("nvml", "sysfs"),
  observedAt: mostly(1, 2),
  value: fc.option(fc.nat()),
});
const check = fc.record({
  check: fc.constantFrom("gpu", "cpu"),
  state: fc.constantFrom("healthy", "degraded"),
  reason: fc.string(),
  details: mostly<Record<string, number>>({ listed: 8 }, { listed: 7 }, {}),
  readings: mostly(2, 0, 1).chain((length) => fc.array(reading, { minLength: length, maxLength: length })),
  observedAt: fc.nat(),
  durationSeconds: fc.nat(),
});
const step = fc.record({
  checks: fc.uniqueArray(check, { maxLength: 2, selector: (each) => each.check }),
  full: mostly(false, true),
  isLost: mostly(false, true),
});

it("restores exactly what was sent, and refuses only between a lost report and the next full one (seed 1)", async () => {
  const series = new ReceivedSeries();
  const counts = { restored: 0, refused: 0 };
  function connect(): (report: NodeReport, isLost: boolean) => void {
    const link = new SentSeries();
    let hasGap = false;
    return (report, isLost) => {
      const text = link.encodeUpdate(report);
      link.record(report);
      hasGap = isLost || (hasGap && !report.full);
      if (isLost) return;
      const expected = unpackReport(packReport("a", report));
      if (text === null) return series.record(link, expected);
      const { chain, update } = decodeFrame(text) as Extract<Frame, { type: "report_update" }>;
      expect(series.restore(link, chain, update)).toEqual(hasGap ? null : expected);
      counts[hasGap ? "refused" : "restored"] += report.checks.length;
    };
  }
  await fc.assert(
    fc.property(fc.array(step, { minLength: 15, maxLength: 25 }), (steps) => {
      const send = connect();
      for (const [index, { checks, full, isLost }] of steps.entries())
        send(
          {
            full: full || index === 0,
            seq: 64 * (index + 1),
            sentAt: 1,
            version: "1",
            startedAt: 1,
            checks,
            state: "healthy",
          },
          isLost,
        );
    }),
    { seed: 1, numRuns: 200 },
  );
  expect(Math.min(counts.restored, counts.refused)).toBeGreaterThan(50);
});
