import type { Retirement } from "@ringrift/decisions/internal";
import { describe, expect, it } from "vitest";
import { member, setUp, start } from "./orchestrator.test.kit.ts";

const retired = (nodes: Readonly<Record<string, Retirement>>): ReadonlyMap<string, Retirement> =>
  new Map(Object.entries(nodes));
const gone = retired({ "gpu-1": { reason: "sent back", at: 5 } });

describe("a retired node", () => {
  it("is excluded from all counts, and shown with the reason and time", () => {
    const { orchestrator, report, members } = setUp();
    members(0, member("alive"), member("down", "gpu-2"));
    report(0, "healthy");
    expect(orchestrator.getClusterHealthSummary().availabilityPercent).toBe(50);
    orchestrator.setRetired(retired({ "gpu-2": { reason: "sent back", at: 5 } }), null);
    expect(orchestrator.getClusterHealthSummary()).toMatchObject({
      byState: { retired: 1, offline: 0 },
      availabilityPercent: 100,
    });
    expect(orchestrator.getNodeHealth("gpu-2")).toMatchObject({
      state: "retired",
      status: "unknown",
      retired: { reason: "sent back", at: 5 },
      faults: [],
      reasons: ["retired by an operator: sent back", "connection down: test"],
    });
  });

  it("emits one event when retired, and one when unretired", () => {
    const { orchestrator, events } = setUp();
    orchestrator.setRetired(gone, null);
    orchestrator.setRetired(gone, null);
    orchestrator.setRetired(retired({}), null);
    const data = { nodeId: "gpu-1", reason: "sent back" };
    expect(events).toEqual([
      { name: "NODE_RETIRED", data },
      { name: "NODE_UNRETIRED", data },
    ]);
  });

  it("emits no event at process start, unlike later retirements", () => {
    const { orchestrator, events } = setUp();
    orchestrator.setRetired(gone, 10);
    orchestrator.setRetired(retired({ "gpu-2": { reason: "", at: 11 } }), 10);
    expect(orchestrator.getNodeHealth("gpu-2")?.state).toBe("retired");
    expect(events).toEqual([{ name: "NODE_RETIRED", data: { nodeId: "gpu-2", reason: "" } }]);
  });

  it("emits no event when it fails or leaves, and shows no stale data", () => {
    const { orchestrator, report, members, names } = setUp();
    members(0, member("alive"));
    report(0, "healthy", { gpus: [] });
    orchestrator.setRetired(gone, null);
    for (const second of [1, 2, 3, 4]) report(second, "unhealthy");
    members(5, member("suspect"));
    orchestrator.applyMember(member("down"), start + 6);
    members(7, member("down"));
    expect(names()).toEqual(["NODE_UP", "HEALTH_CHECK_PASSED", "NODE_RETIRED"]);
    expect(orchestrator.getNodeHealth("gpu-1")).toMatchObject({ score: null, gpus: null });
  });

  it("stays listed, whether it is running or absent", () => {
    const { orchestrator, report, members } = setUp();
    orchestrator.setRetired(gone, null);
    expect(orchestrator.getNodes()).toMatchObject([{ id: "gpu-1", state: "retired", lastSeenSeconds: null }]);
    members(0, member("alive"));
    report(0, "degraded");
    expect(orchestrator.getNodes()).toMatchObject([
      { state: "retired", reasons: ["retired by an operator: sent back"] },
    ]);
  });

  it("is unknown after being unretired, until it reports", () => {
    const { orchestrator, report, members, names } = setUp();
    members(0, member("alive"));
    orchestrator.setRetired(gone, null);
    report(3, "unhealthy");
    orchestrator.setRetired(retired({}), null);
    expect(orchestrator.getNodeHealth("gpu-1")?.state).toBe("unknown");
    report(4, "unhealthy");
    expect(orchestrator.getNodeHealth("gpu-1")?.state).toBe("unhealthy");
    expect(names().slice(1)).toEqual(["NODE_RETIRED", "NODE_UNRETIRED", "HEALTH_CHECK_FAILED"]);
  });

  it("that is down emits an event when it is unretired", () => {
    const { orchestrator, members, names } = setUp();
    orchestrator.setRetired(gone, null);
    members(1, member("down"));
    orchestrator.setRetired(retired({}), null);
    members(2, member("down"));
    expect(names()).toEqual(["NODE_RETIRED", "NODE_UNRETIRED", "NODE_DOWN"]);
  });
});
