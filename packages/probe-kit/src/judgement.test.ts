import { createFault } from "@ringrift/protocol";
import { clip, maxReadingsPerCheck } from "@ringrift/protocol/internal";
import { checkReportSchema } from "@ringrift/protocol/test-kit";
import { describe, expect, it } from "vitest";
import { byteText, conclude, type Judgement, type Measure, percent, toFinding } from "./judgement.ts";

const now = 1_800_000_000;
const full = createFault("disk_full", "mount:/", "/ is full: 0 of 7.0 TiB free");
const find = (judgement: Partial<Judgement>) =>
  toFinding(
    "disks",
    "/proc/mounts and statfs: free space",
    { faults: [], reason: "fine", ...judgement },
    now,
    now - 2,
  );

describe("a judgement", () => {
  it("without faults is healthy, with its own reason", () => {
    expect(find({ details: { mounts: 2 } })).toEqual({
      faults: [],
      report: {
        check: "disks",
        state: "healthy",
        reason: "fine",
        details: { mounts: 2 },
        readings: [],
        observedAt: now,
        durationSeconds: 2,
      },
    });
  });

  it("with faults has their state and their reason", () => {
    const { faults, report } = find({ faults: [full] });
    expect(faults).toEqual([full]);
    expect(report).toMatchObject({ state: "unhealthy", reason: "/ is full: 0 of 7.0 TiB free" });
  });

  it("that nothing could be read for is unknown, and that is a fault of the check", () => {
    const { faults, report } = find({ absence: "unknown", reason: "no response", action: "Reboot." });
    expect(report).toMatchObject({ state: "unknown", reason: "no response" });
    expect(faults).toMatchObject([
      {
        kind: "check_gave_no_result",
        subject: "check:disks",
        summary: "Check disks unavailable: no response",
        action: "Reboot.",
      },
    ]);
  });

  it("that another check explains is unknown, without a fault of its own", () => {
    const { faults, report } = find({ absence: "unknown", reason: "no response", reportedBy: "gpu" });
    expect(report).toMatchObject({ state: "unknown", reason: "no response; see the gpu check" });
    expect(faults).toEqual([]);
  });

  it("that knows only a part has its faults and the missing part", () => {
    const { faults, report } = find({ faults: [full], absence: "unknown", reason: "no response" });
    expect(report.state).toBe("unhealthy");
    expect(report.reason).toBe("/ is full: 0 of 7.0 TiB free; Check disks unavailable: no response");
    expect(faults.map(({ subject }) => subject)).toEqual(["mount:/", "check:disks"]);
  });

  it("of something that does not exist here does not apply, unless there is a fault", () => {
    const absent = { absence: "not_applicable", reason: "no disk" } as const;
    expect(conclude("disks", { faults: [], ...absent })).toEqual({
      faults: [],
      state: "not_applicable",
      reason: "no disk",
    });
    expect(conclude("disks", { faults: [full], ...absent }).state).toBe("unhealthy");
  });
});

describe("the readings of a check", () => {
  it("have the source and the time of the check, unless they are older", () => {
    const measures = [
      { name: "a", value: 1 },
      { name: "b", labels: { mount: "/" }, value: 2, observedAt: now - 60 },
    ];
    expect(find({ measures }).report.readings).toEqual([
      { name: "a", labels: {}, source: "/proc/mounts and statfs", observedAt: now, value: 1 },
      {
        name: "b",
        labels: { mount: "/" },
        source: "/proc/mounts and statfs",
        observedAt: now - 60,
        value: 2,
      },
    ]);
  });

  it("say why they have no value, and none is infinite", () => {
    const measures: Measure[] = [
      { name: "a", value: null },
      { name: "b", value: null, absence: "not_applicable" },
      { name: "c", value: Number.POSITIVE_INFINITY },
      { name: "d", value: 0, absence: "not_applicable" },
    ];
    const { readings } = find({ measures }).report;
    expect(readings.map(({ value, absence }) => [value, absence])).toEqual([
      [null, "unknown"],
      [null, "not_applicable"],
      [null, "unknown"],
      [0, undefined],
    ]);
  });

  it("are cut at the limit, so that the report is accepted, and this is a fault", () => {
    const measures = Array.from({ length: maxReadingsPerCheck + 3 }, (_, index) => ({
      name: "a",
      labels: { text: "x".repeat(250) },
      value: index,
    }));
    const { report, faults } = find({ measures, reason: "y".repeat(2000) });
    expect(faults).toMatchObject([{ kind: "report_cut", severity: "info" }]);
    expect(report.readings).toHaveLength(maxReadingsPerCheck);
    expect(report.details).toEqual({ readingsDropped: 3 });
    expect(checkReportSchema.safeParse(report).success).toBe(true);
    expect(find({ measures: measures.slice(2) }).report.details).toEqual({ readingsDropped: 1 });
    expect(find({ measures: measures.slice(3) })).toMatchObject({ faults: [], report: { details: {} } });
  });
});

it("a clock that was set back gives no negative duration", () => {
  const { report } = toFinding("disks", "x", { faults: [], reason: "" }, now - 5, now);
  expect(report.durationSeconds).toBe(0);
});

describe("amounts for people", () => {
  it.each([
    [0, "0 B"],
    [1023, "1023 B"],
    [1024, "1.0 KiB"],
    [4500, "4.4 KiB"],
    [252 * 1024 ** 3, "252.0 GiB"],
    [7.7e12, "7.0 TiB"],
    [5000 * 1024 ** 5, "5000.0 PiB"],
  ])("%d bytes are %s", (bytes, text) => expect(byteText(bytes)).toBe(text));

  it.each([
    [0, "0%"],
    [0.0173, "1.7%"],
    [0.0999, "10.0%"],
    [0.1, "10%"],
    [0.913, "91%"],
    [1, "100%"],
  ])("a ratio of %d is %s", (ratio, text) => expect(percent(ratio)).toBe(text));

  it("a text is cut only where it is too long", () => {
    expect([clip("abcd", 4), clip("abcde", 4)]).toEqual(["abcd", "abc…"]);
  });
});
