import type { CheckReport, NodeReport } from "@ringrift/protocol";
import { nodeReportSchema } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { reportParts } from "./report-parts.ts";

const check = (name: string, readings = 0): CheckReport => ({
  check: name,
  state: "healthy",
  reason: "as it should be",
  details: {},
  readings: Array.from({ length: readings }, (_, index) => ({
    name: "nvlink_errors",
    labels: { gpu: String(index), uuid: "GPU-00000000-0000-0000-0000-000000000000" },
    source: "nvidia-smi",
    observedAt: 1_800_000_000,
    value: 0,
  })),
  observedAt: 1_800_000_000,
  durationSeconds: 1,
});
const report = (more: Partial<NodeReport>): NodeReport => ({
  full: true,
  seq: 7,
  sentAt: 1_800_000_000,
  version: "1",
  startedAt: 1_700_000_000,
  checks: [],
  ...more,
});

const room = { bytes: 256 * 1024, readingsPerCheck: 2000 };

describe("a report in parts", () => {
  it("has all facts in the first part, and each check once and whole", () => {
    const checks = [check("cpu", 10), check("gpu", 1000), check("disks", 800), check("network", 10)];
    const { parts, cut } = reportParts(report({ state: "healthy", checks }), room);
    expect(cut).toEqual([]);
    expect(
      parts.map(({ full, state, checks: some }) => [full, state, some.map((each) => each.check)]),
    ).toEqual([
      [true, "healthy", ["cpu", "gpu"]],
      [false, undefined, ["disks", "network"]],
    ]);
    expect(parts.flatMap((part) => part.checks)).toEqual(checks);
    for (const part of parts) {
      expect(nodeReportSchema.safeParse(part).error).toBeUndefined();
      expect(Buffer.byteLength(JSON.stringify(part))).toBeLessThan(room.bytes + 1000);
    }
  });

  it("begins nothing anew with a part of a report that was not full", () => {
    const { parts } = reportParts(
      report({ full: false, checks: [check("gpu", 1000), check("disks", 1000)] }),
      room,
    );
    expect(parts.map(({ full, seq }) => [full, seq])).toEqual([
      [false, 7],
      [false, 8],
    ]);
  });

  it("leaves out only the last readings of a check that no frame can hold, and names it", () => {
    const { parts, cut } = reportParts(report({ checks: [check("gpu", 3000), check("cpu", 1)] }), room);
    expect(cut).toEqual(["gpu"]);
    expect(parts.flatMap((part) => part.checks)).toEqual([check("gpu", 1000), check("cpu", 1)]);
    const few = { ...room, readingsPerCheck: 5 };
    expect(reportParts(report({ checks: [check("gpu", 6)] }), few)).toMatchObject({
      cut: ["gpu"],
      parts: [{ checks: [check("gpu", 5)] }],
    });
  });

  it("leaves out the details of a check only where they alone fill a frame", () => {
    const long = { ...check("custom", 3), details: { text: "x".repeat(room.bytes) } };
    const { parts, cut } = reportParts(report({ checks: [long] }), room);
    expect(cut).toEqual(["custom"]);
    expect(parts.flatMap((part) => part.checks)).toEqual([check("custom", 3)]);
  });

  it("shortens a list that no frame can hold, and names it", () => {
    const reason = "€".repeat(900);
    const circuits = Array.from(
      { length: 200 },
      () => ({ name: reason, state: "open", critical: true }) as const,
    );
    const { parts, cut } = reportParts(report({ state: "degraded", circuits }), room);
    expect(cut).toEqual(["circuits"]);
    expect(parts.flatMap((part) => part.circuits ?? [])).toHaveLength(50);
    expect(parts[0]?.state).toBe("degraded");
  });
});
