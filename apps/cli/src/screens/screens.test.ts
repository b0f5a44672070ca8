import { describe, expect, it } from "vitest";
import { drainOf, node } from "../status.test.kit.ts";
import { daemonsTable, nodesTable } from "./screens.ts";

const gone = node("gpu-2", {
  link: "down",
  state: "retired",
  status: "unknown",
  lastSeenSeconds: null,
  retired: { reason: "sent back", at: 1_800_000_000 },
});

describe("the table of nodes", () => {
  it("lists retired nodes apart: since when, how they are, and why", () => {
    const [inUse = "", apart = ""] = nodesTable([node("gpu-1"), gone], { drains: [] }).split("\n\n");
    expect(inUse).toMatch(/^NODE .*\ngpu-1 [^\n]*$/);
    expect(apart).toMatch(/^RETIRED .*\ngpu-2 +2027-01-15 08:00 UTC +down +never +sent back$/);
  });

  it("says nothing of retired nodes where there are none, and the other way round", () => {
    expect(nodesTable([node("gpu-1")], { drains: [] })).not.toContain("RETIRED");
    expect(nodesTable([gone], { drains: [] })).toMatch(/^RETIRED/);
  });

  it("says of a healthy node that it is drained, by whom, and what still runs on it", () => {
    const table = nodesTable([node("gpu-1"), node("gpu-2")], { drains: [drainOf("gpu-2")] });
    expect(table).toMatch(
      /^gpu-2 .*● healthy .*Drained by anna in Slurm at .*: new fans\. Job 88121 is still running\.$/m,
    );
    expect(table.match(/Drained/g)).toHaveLength(1);
  });

  it("shows racks, jobs and the filtered attribute", () => {
    const inventory = { driver: [{ value: "570.86.10" }] };
    const busy = { ...node("gpu-1"), rack: "r1", jobs: ["job 1", "job 2", "job 3"], inventory };
    const silent = { ...node("gpu-2"), jobs: null, inventory: { driver: [{ value: null }] } };
    expect(nodesTable([busy, silent], { drains: [] }, "driver!=580*")).toMatch(
      /RACK +JOBS +DRIVER +REASON\n.* r1 +1,2 \+1 +570\.86\.10\n.* \? +unknown$/,
    );
  });

  it("begins with the nodes that need a person", () => {
    const states = ["healthy", "unknown", "degraded", "offline", "unhealthy"] as const;
    const table = nodesTable(
      states.map((state) => node(state, { state })),
      { drains: [] },
    );
    expect(table.match(/^[a-z]+/gm)).toEqual(["offline", "unhealthy", "degraded", "unknown", "healthy"]);
  });
});

it("the table of daemons calls none running whose node does not answer", () => {
  const daemon = {
    name: "trainer",
    node: "gpu-2",
    state: "running",
    critical: true,
    ready: true,
    pid: 7,
    restarts: 0,
    errorRate: null,
    uptimeSeconds: 60,
    cpuCores: null,
    memoryBytes: null,
    lastExit: null,
    lastExitAgeSeconds: null,
    reason: "running",
  } as const;
  expect(daemonsTable([daemon])).toMatch(/● running +60 s/);
  expect(daemonsTable([{ ...daemon, stale: true }])).toMatch(/○ unknown .* Last known state: running\.$/);
});
