import { createFault, type Fault, type FaultSeverity } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { distinctFaults, noResult, reasonOfFaults, stateOfFaults, withWholeText } from "./check-faults.ts";

const fault = (summary: string, severity: FaultSeverity, subject = summary): Fault =>
  createFault("disk_full", `mount:${subject}`, summary, { severity, action: "" });
const info = fault("info", "info");
const warning = fault("warning", "warning");
const critical = fault("critical", "critical");
const unread = noResult("mount:/b", "unread");

describe("the state of a check", () => {
  it("follows from its worst fault", () => {
    expect([[], [info], [info, warning], [warning, critical, info]].map(stateOfFaults)).toEqual([
      "healthy",
      "healthy",
      "degraded",
      "unhealthy",
    ]);
  });

  it("is unknown where something gave no result, unless a fault is worse", () => {
    expect([[unread], [info, unread], [unread, warning], [critical, unread]].map(stateOfFaults)).toEqual([
      "unknown",
      "unknown",
      "degraded",
      "unhealthy",
    ]);
  });
});

describe("the reason of a check", () => {
  it("names the first three faults and counts the others", () => {
    const faults = ["a", "b", "c", "d", "e"].map((name) => fault(name, "warning"));
    expect(reasonOfFaults(faults.slice(0, 3))).toBe("a; b; c");
    expect(reasonOfFaults(faults)).toBe("a; b; c; and 2 more");
  });

  it("names a fault of severity info only where there is no other", () => {
    expect(reasonOfFaults([info])).toBe("info");
    expect(reasonOfFaults([warning, info])).toBe("warning");
  });
});

describe("the faults of a check", () => {
  it("are sorted, the worst first", () => {
    expect(distinctFaults([info, warning, critical])).toEqual([critical, warning, info]);
  });

  it("are one for each kind and subject: another one is evidence of the worst", () => {
    const faults = [
      fault("12 % free", "warning", "/"),
      fault("0 free", "critical", "/"),
      fault("13 % free", "info", "/"),
      fault("full", "critical", "/b"),
    ];
    expect(distinctFaults(faults)).toMatchObject([
      { subject: "mount:/", summary: "0 free", severity: "critical", evidence: "12 % free; 13 % free" },
      { subject: "mount:/b", summary: "full" },
    ]);
  });

  it("keep a text that is too long for a summary as evidence", () => {
    const text = `a${"b".repeat(600)}`;
    const long = noResult("check:gpu", text, [advise.task("Look at it.")]);
    expect(long).toMatchObject({ kind: "check_gave_no_result", subject: "check:gpu", action: "Look at it." });
    expect([long.summary.length, long.evidence]).toEqual([80, text.slice(0, 500)]);
    expect(withWholeText(warning, "warning")).toBe(warning);
    expect(unread.evidence).toBeUndefined();
    expect(unread.action).toContain("ringrift scan");
  });
});
