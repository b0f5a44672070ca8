import { listConcerns } from "@ringrift/presentation/internal";
import type { NodeReport } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { createDrills } from "./drills.ts";
import { createHostReport } from "./host-report.ts";

/** A healthy host with one GPU, and its drills. */
function createHost() {
  let now = 1_800_000_000;
  const events: string[] = [];
  const report = createHostReport({
    nodeId: "gpu-1",
    version: "1",
    startedAt: now,
    onEvent: ({ name }) => events.push(name),
  });
  const check = {
    check: "disks",
    reason: "",
    details: {},
    readings: [],
    observedAt: now,
    durationSeconds: 0,
  };
  report.addOutcome({ report: { ...check, state: "healthy" }, faults: [] }, now);
  const drills = createDrills({
    nodeId: "gpu-1",
    gpus: () => [{ busId: "0000:3b:00.0", index: 5, uuid: "GPU-5" }],
    nowSeconds: () => now,
    setFaults: (faults) => report.setFaults("drill", faults, now),
  });
  const after = (seconds: number): NodeReport => {
    now += seconds;
    drills.tick();
    return report.full(now);
  };
  return { drills, after, events };
}

it("A drill is a critical fault in the report, and changes nothing else about the node", () => {
  const { drills, after, events } = createHost();
  const before = after(0);
  const { subject } = drills.begin({ drill: "xid79", seconds: 60 });
  const report = after(59);
  expect(report.faults).toMatchObject([
    { kind: "drill", subject, severity: "critical", summary: "DRILL: GPU 5 fell off the bus (Xid 79)" },
  ]);
  expect({ ...report, seq: 0, sentAt: 0, faults: [] }).toEqual({ ...before, seq: 0, sentAt: 0 });
  expect(events).toEqual([]);
  const node = { id: "gpu-1", role: "agent", faults: report.faults ?? [] } as const;
  expect(listConcerns({ nodes: [node], faults: [] }, [])).toEqual([]);
});

it("A drill ends by itself, and only then another one may begin, under another name", () => {
  const { drills, after } = createHost();
  const first = drills.begin({ drill: "xid79", seconds: 60 });
  after(50);
  expect(() => drills.begin({ drill: "xid48", seconds: 60 })).toThrow("A drill is already running on gpu-1.");
  expect(after(10).faults).toEqual([]);
  expect(drills.begin({ drill: "xid48", seconds: 60 }).subject).not.toBe(first.subject);
});
