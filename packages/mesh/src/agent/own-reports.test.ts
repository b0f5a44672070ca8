import type { CheckReport, NodeReport } from "@ringrift/protocol";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { emptyReport, eventually, LocalCluster, type LocalNode } from "../../test/local-cluster.ts";

let cluster: LocalCluster;
beforeEach(() => {
  cluster = new LocalCluster();
});
afterEach(() => cluster.close());

/** A check whose report weighs about so many KiB. */
const check = (name: string, kib: number): CheckReport => ({
  check: name,
  state: "healthy",
  reason: "",
  details: { text: "x".repeat(kib * 1024) },
  readings: [],
  observedAt: 1000,
  durationSeconds: 0,
});
const reportsAt = ({ events }: LocalNode): NodeReport[] =>
  events.flatMap((event) => (event.type === "report" ? [event.report] : []));
const cutsOf = ({ events }: LocalNode): (readonly string[])[] =>
  events.flatMap((event) => (event.type === "report_cut" ? [event.names] : []));

describe("the report of a large host", () => {
  it("arrives whole, on connect and later, in numbers that rise", async () => {
    await cluster.reserve(1);
    const server = await cluster.server(1);
    const checks = [check("gpu", 200), check("disks", 200), check("network", 200)];
    const full = { ...emptyReport(1, true), state: "healthy", checks } as const;
    const agent = await cluster.agent(1, { fullReport: () => full });
    const arrived = (): string[] =>
      reportsAt(server).flatMap((each) => each.checks.map(({ check: name }) => name));
    await eventually("the full report is there", () => arrived().length === 3);
    agent.mesh.sendReport({ ...full, seq: 2, full: false });
    agent.mesh.sendReport({ ...emptyReport(3, false), checks: [check("cpu", 1)] });
    await eventually("what changed is there", () => arrived().length === 7);
    expect(arrived()).toEqual(["gpu", "disks", "network", "gpu", "disks", "network", "cpu"]);
    const numbers = reportsAt(server).map(({ seq }) => seq);
    expect(numbers).toEqual([...new Set(numbers)].sort((a, b) => a - b));
    expect(reportsAt(server).filter((each) => each.full)).toHaveLength(1);
    expect(cutsOf(agent)).toEqual([]);
  });

  it("is cut where a check fits into no frame, and the agent hears of it until the check fits again", async () => {
    await cluster.reserve(1);
    const server = await cluster.server(1);
    const full = { ...emptyReport(1, true), checks: [check("gpu", 2500), check("cpu", 1)] };
    const agent = await cluster.agent(1, { fullReport: () => full });
    await eventually("the full report is there", () => reportsAt(server).length === 1);
    agent.mesh.sendReport({ ...emptyReport(2, false), checks: [check("cpu", 1)] });
    agent.mesh.sendReport({ ...emptyReport(3, false), checks: [check("gpu", 1)] });
    await eventually("all reports are there", () => reportsAt(server).length === 3);
    expect(reportsAt(server)[0]?.checks).toEqual([{ ...check("gpu", 0), details: {} }, check("cpu", 1)]);
    expect(cutsOf(agent)).toEqual([["gpu"], []]);
    expect(agent.logged.filter((line) => line.includes("oversized"))).toHaveLength(1);
  });
});
