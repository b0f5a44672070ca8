import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Reading } from "./check-report.ts";
import { decodeFrame, encodeFrame } from "./frame-codec.ts";
import type { Frame } from "./frames.ts";
import type { NodeReport } from "./node-report.ts";
import { packReport, unpackReport } from "./packed-readings.ts";

const series = fc.record({
  name: fc.constantFrom("load1", "disk_free_bytes"),
  labels: fc.dictionary(fc.constantFrom("mount", "gpu"), fc.string({ maxLength: 5 })),
  source: fc.constantFrom("/proc/loadavg", "statfs"),
  observedAt: fc.integer({ min: 0, max: 3 }),
});
const reading: fc.Arbitrary<Reading> = fc
  .tuple(
    series,
    fc.oneof(
      fc.record({ value: fc.integer() }),
      fc.record({ value: fc.constant(null), absence: fc.constantFrom("unknown", "not_applicable") }),
    ),
  )
  .map(([which, what]) => ({ ...which, ...what }));

const reportOf = (lists: readonly (readonly Reading[])[]): NodeReport => ({
  full: true,
  seq: 1,
  sentAt: 1,
  version: "1",
  startedAt: 1,
  state: "healthy",
  checks: lists.map((readings, index) => ({
    check: `check-${index}`,
    state: "healthy",
    reason: "",
    details: { seen: index },
    readings,
    observedAt: 1,
    durationSeconds: 0,
  })),
});

describe("a packed report", () => {
  it("is the same report again, whatever its checks read", async () => {
    await fc.assert(
      fc.property(fc.array(fc.array(reading, { maxLength: 20 }), { maxLength: 4 }), (lists) => {
        const report = reportOf(lists);
        const frame = decodeFrame(encodeFrame(packReport("gpu-1", report)));
        expect(unpackReport(frame as Extract<Frame, { type: "packed_report" }>)).toEqual(report);
      }),
    );
  });

  it("says once what its readings repeat", () => {
    const readings = Array.from({ length: 1000 }, (_, value): Reading => {
      const labels = { uuid: `GPU-${value % 8}` };
      return { name: "gpu_power_watts", labels, source: "nvidia-smi", observedAt: 5, value };
    });
    const text = encodeFrame(packReport("gpu-1", reportOf([readings])));
    expect(text.split("nvidia-smi")).toHaveLength(2);
    expect(text.split("GPU-7")).toHaveLength(2);
  });

  it("leaves out a reading whose name is missing, and keeps the others", () => {
    const good: Reading = { name: "load1", labels: {}, source: "/proc/loadavg", observedAt: 1, value: 2 };
    const { readings, ...frame } = packReport("gpu-1", reportOf([[good, { ...good, value: 3 }]]));
    const broken = readings.map((each) => ({ ...each, name: [0, 9] }));
    expect(unpackReport({ ...frame, readings: broken }).checks[0]?.readings).toEqual([good]);
  });
});
