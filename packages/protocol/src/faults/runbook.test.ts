import { describe, expect, it } from "vitest";
import { type FaultKind, faultCatalog } from "./fault-catalog.ts";
import { alertName, runbookOf } from "./runbook.ts";

const kinds = Object.keys(faultCatalog) as FaultKind[];

describe("a runbook", () => {
  it("says what a fault means, how to confirm it, what to do and how urgent it is", () => {
    const { title, parts } = runbookOf("gpus_missing");
    expect(title).toBe("GPUs missing");
    expect(parts.map(({ heading }) => heading)).toEqual([
      "Meaning",
      "Diagnosis",
      "Recommended action",
      "Severity",
    ]);
    expect(parts.at(-1)?.text).toBe(
      "Critical: needs immediate attention. The fault is confirmed after 2 consecutive check runs, at most 5 s apart. The alert fires after the fault has persisted for 60 s. The node is marked unhealthy as soon as the fault is confirmed. A scheduler can still start jobs on it until it is drained.",
    );
  });

  it("states both alert delays of a lost GPU", () => {
    expect(runbookOf("gpu_lost").parts.at(-1)?.text).toMatch(/for 60 s\. .*\(Xid 79\).* after 10 s\./);
  });

  it("says so when a fault is never an alert, and when other alerts follow from it", () => {
    expect(runbookOf("gpu_program_error").parts.at(-1)?.text).toContain("never raises an alert");
    expect(runbookOf("node_down").parts.at(-1)?.text).toContain("inhibits all other alerts");
  });

  it("says how to drain a node without an end to running work, and never tells people to end a job", () => {
    const advice = kinds.map((kind) => {
      const text = runbookOf(kind)
        .parts.slice(2)
        .map((part) => part.text)
        .join(" ");
      const { drainAdvice, needsInspection } = faultCatalog[kind];
      if (drainAdvice === "drain") expect(text).toMatch(/ringrift drain.*kubectl cordon.*ringrift bundle/);
      if (needsInspection) expect(text).not.toContain("ringrift repair");
      return text;
    });
    expect(advice.filter((text) => /kubectl drain|scancel|\bkill\b|restart the jobs?\b/i.test(text))).toEqual(
      [],
    );
  });

  it("is there for every kind, with no open quote and no empty part", () => {
    for (const kind of kinds)
      for (const { heading, text } of runbookOf(kind).parts) {
        expect(text, `${kind}: ${heading}`).not.toBe("");
        expect(text.split("`").length % 2, `${kind}: ${heading}`).toBe(1);
      }
  });
});

describe("the name of an alert", () => {
  it("is the kind in the spelling of Prometheus, and different for each kind", () => {
    expect(alertName("gpu_lost")).toBe("GpuLost");
    expect(alertName("custom:scratch-quota")).toBe("CustomScratchQuota");
    expect(new Set(kinds.map(alertName)).size).toBe(kinds.length);
  });
});
