import { createFault, type Fault, HealthThresholds, type SignalState } from "@ringrift/protocol";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { NodeCondition, savedConditionSchema } from "./node-condition.ts";

const start = 1_800_000_000;
const full = createFault("daemon_stuck", "mount:/data", "/data is full");
const hot = createFault("stage_overdue", "gpu:00", "GPU 0 is hot");

/** A node whose one check ran every 10 seconds. */
function after(...states: SignalState[]): NodeCondition {
  const condition = new NodeCondition(HealthThresholds);
  states.forEach((state, index) => {
    condition.observe({ check: "gpu", state, faults: [] }, start + index * 10);
  });
  return condition;
}
const stateAfter = (...states: SignalState[]): string => after(...states).state(start + states.length * 10);
const times = (count: number, state: SignalState): SignalState[] =>
  Array.from({ length: count }, () => state);

/** The rule in words: a pass forgives less than three failures at once, more only as the third pass in a row. */
function isEvictedByModel(history: readonly SignalState[]): boolean {
  let failures = 0;
  let passes = 0;
  for (const state of history) {
    passes = state === "healthy" ? passes + 1 : 0;
    if (state === "unhealthy") failures += 1;
    if (state === "healthy" && (failures < 3 || passes >= 3)) failures = 0;
  }
  return failures >= 5;
}

describe("a node's state", () => {
  it("is unknown before any check ran", () => {
    expect(stateAfter()).toBe("unknown");
  });

  it("is degraded after 1 or 2 consecutive failures, and healthy after 1 pass", () => {
    expect(stateAfter("unhealthy")).toBe("degraded");
    expect(stateAfter("unhealthy", "unhealthy")).toBe("degraded");
    expect(stateAfter("unhealthy", "unhealthy", "healthy")).toBe("healthy");
  });

  it("is unhealthy after 3 consecutive failures and evicted after 5, despite decay", () => {
    expect(stateAfter(...times(3, "unhealthy"))).toBe("unhealthy");
    expect(stateAfter(...times(4, "unhealthy"))).toBe("unhealthy");
    expect(stateAfter(...times(5, "unhealthy"))).toBe("evicted");
  });

  it("needs 3 consecutive passes after being unhealthy", () => {
    const failed = times(3, "unhealthy");
    expect(stateAfter(...failed, "healthy", "healthy")).toBe("unhealthy");
    expect(stateAfter(...failed, "healthy", "healthy", "unhealthy", "healthy", "healthy")).toBe("unhealthy");
    expect(stateAfter(...failed, "healthy", "healthy", "healthy")).toBe("healthy");
  });

  it("needs 1 pass after an operator has handled the faults", () => {
    const condition = after(...times(4, "unhealthy"));
    condition.forgetFailures("gpu");
    condition.observe({ check: "gpu", state: "healthy", faults: [] }, start + 50);
    expect(condition.state(start + 51)).toBe("healthy");
  });

  it("recovers from a check that no longer applies, as after hardware was removed", () => {
    const failed = times(3, "unhealthy");
    expect(stateAfter(...failed, "not_applicable", "not_applicable")).toBe("unhealthy");
    expect(stateAfter(...failed, ...times(3, "not_applicable"))).toBe("healthy");
  });

  it("is at best degraded while a check is unknown or degraded, and is never evicted by it", () => {
    expect(stateAfter(...times(20, "unknown"))).toBe("degraded");
    expect(stateAfter(...times(20, "degraded"))).toBe("degraded");
  });

  it("does not count a check that does not apply", () => {
    expect(stateAfter("not_applicable")).toBe("healthy");
  });

  it("is that of the worst check, in whatever order they ran", () => {
    const condition = new NodeCondition(HealthThresholds);
    for (let run = 0; run < 3; run += 1)
      condition.observe({ check: "disk", state: "unhealthy", faults: [] }, start);
    condition.observe({ check: "cpu", state: "healthy", faults: [] }, start);
    expect(condition.state(start)).toBe("unhealthy");
  });

  it("halves its failure count every hour without a failure", () => {
    const condition = after(...times(8, "unhealthy"));
    expect(condition.state(start + 80)).toBe("evicted");
    expect(condition.state(start + 1800)).toBe("evicted");
    expect(condition.state(start + 3700)).toBe("unhealthy");
  });

  it("forgets the failures of a check that the node no longer has", () => {
    const condition = after(...times(5, "unhealthy"));
    condition.observe({ check: "cpu", state: "healthy", faults: [] }, start + 50);
    condition.keepOnly(new Set(["cpu"]));
    expect(condition.state(start + 50)).toBe("healthy");
  });

  it("is unhealthy as soon as a lost GPU is confirmed, and not before", () => {
    const lost = createFault("gpu_lost", "gpu:00", "GPU 0 is lost");
    const condition = new NodeCondition(HealthThresholds);
    condition.observe({ check: "gpu", state: "healthy", faults: [{ ...lost, severity: "info" }] }, start);
    expect(condition.state(start)).toBe("healthy");
    condition.observe({ check: "gpu", state: "unhealthy", faults: [lost] }, start);
    expect(condition.state(start)).toBe("unhealthy");
  });

  it("is at most degraded by a daemon or a stage", () => {
    const condition = after("healthy");
    condition.setFaults("daemons", [full], start);
    expect(condition.state(start)).toBe("degraded");
    condition.setFaults("daemons", [], start);
    expect(condition.state(start)).toBe("healthy");
  });

  it("is the same during a drill", () => {
    const condition = after("healthy");
    condition.setFaults("drill", [{ ...full, kind: "drill" }], start);
    expect(condition.state(start)).toBe("healthy");
    expect(condition.faults(start)).toHaveLength(1);
  });

  // Long histories of mostly failures: without them hardly any would reach an eviction.
  const history = fc.array(
    fc.oneof(
      { weight: 3, arbitrary: fc.constant<SignalState>("unhealthy") },
      { weight: 2, arbitrary: fc.constantFrom<SignalState>("healthy", "degraded", "unknown") },
    ),
    { maxLength: 30, size: "max" },
  );

  it("is evicted exactly when a check failed five times with never three passes in a row between", async () => {
    let evictions = 0;
    await fc.assert(
      fc.property(history, (states) => {
        const isEvicted = isEvictedByModel(states);
        evictions += Number(isEvicted);
        expect(stateAfter(...states) === "evicted").toBe(isEvicted);
      }),
    );
    expect(evictions).toBeGreaterThan(10);
  });

  it("is never healthy right after a failure, and always healthy after enough passes", async () => {
    await fc.assert(
      fc.property(history, (states) => {
        expect(stateAfter(...states, "unhealthy")).not.toBe("healthy");
        expect(stateAfter(...states, ...times(3, "healthy"))).toBe("healthy");
      }),
    );
  });
});

describe("a node's faults", () => {
  const summaries = (condition: NodeCondition, now: number) =>
    condition.faults(now).map(({ summary, ageSeconds }) => [summary, ageSeconds]);
  const run = (state: SignalState, ...faults: readonly Fault[]) => ({ check: "disks", state, faults });

  it("keep their age while each run finds them, and are new again after they were gone", () => {
    const condition = new NodeCondition(HealthThresholds);
    expect(condition.observe(run("degraded", full), start)).toEqual([full]);
    expect(condition.observe(run("degraded", full, hot), start + 60)).toEqual([hot]);
    expect(summaries(condition, start + 90)).toEqual([
      ["/data is full", 90],
      ["GPU 0 is hot", 30],
    ]);
    condition.observe(run("healthy"), start + 120);
    expect(condition.faults(start + 120)).toEqual([]);
    expect(condition.observe(run("degraded", full), start + 180)).toEqual([full]);
    expect(summaries(condition, start + 200)).toEqual([["/data is full", 20]]);
  });

  it("are identified by kind and subject", () => {
    const condition = new NodeCondition(HealthThresholds);
    const other = { ...full, subject: "mount:/scratch" };
    condition.observe(run("degraded", full), start);
    expect(condition.observe(run("degraded", full, other), start + 9)).toEqual([other]);
    expect(condition.faults(start + 9).map(({ ageSeconds }) => ageSeconds)).toEqual([9, 0]);
  });

  it("are kept once, however often an unhealthy check finds them", () => {
    const condition = new NodeCondition(HealthThresholds);
    for (let second = 0; second < 9; second += 1) condition.observe(run("unhealthy", full), start + second);
    expect(condition.save().disks?.faults).toHaveLength(1);
  });

  it("stay open while their check has no result", () => {
    const condition = new NodeCondition(HealthThresholds);
    condition.observe(run("unhealthy", full), start);
    condition.observe(run("unknown", hot), start + 60);
    expect(summaries(condition, start + 60)).toEqual([
      ["GPU 0 is hot", 0],
      ["/data is full", 60],
    ]);
  });

  it("stay open until an unhealthy check has passed three times", () => {
    const condition = new NodeCondition(HealthThresholds);
    for (const second of [0, 30, 60]) condition.observe(run("unhealthy", full), start + second);
    condition.observe(run("healthy"), start + 70);
    condition.observe(run("healthy"), start + 80);
    expect(condition.faults(start + 80)).toMatchObject([{ ageSeconds: 80, severity: full.severity }]);
    condition.observe(run("healthy"), start + 90);
    expect(condition.faults(start + 90)).toEqual([]);
  });

  it("leave no history if they clear within their alert delay", () => {
    const condition = new NodeCondition(HealthThresholds);
    for (const second of [0, 10, 20]) condition.observe(run("unhealthy", full), start + second);
    expect(condition.state(start + 20)).toBe("unhealthy");
    condition.observe(run("healthy"), start + 30);
    expect([condition.state(start + 30), condition.faults(start + 30)]).toEqual(["healthy", []]);
  });

  it("are limited to the 100 most urgent", () => {
    const condition = new NodeCondition(HealthThresholds);
    const failed = Array.from({ length: 150 }, (_, index) =>
      createFault("daemon_failed", `daemon:${index}`, "failed", {
        severity: index < 149 ? "warning" : "critical",
      }),
    );
    condition.setFaults("daemons", failed, start);
    const open = condition.faults(start);
    expect(open).toHaveLength(100);
    expect(open[0]?.subject).toBe("daemon:149");
  });

  it("are merged across checks, with the higher severity and the earlier start", () => {
    const condition = new NodeCondition(HealthThresholds);
    condition.observe(run("degraded", { ...full, severity: "warning" }), start);
    const worse = { ...full, severity: "critical", summary: "/data is read-only" } as const;
    condition.observe({ check: "kernel-log", state: "unhealthy", faults: [worse] }, start + 60);
    expect(summaries(condition, start + 60)).toEqual([["/data is read-only", 60]]);
  });

  it("keep the GPU index and Xid that only one of two checks knows, also after a restart", () => {
    const condition = new NodeCondition(HealthThresholds);
    const lost = (more: Pick<Fault, "gpuIndex" | "xid">) => [createFault("gpu_lost", "gpu:00", "lost", more)];
    condition.observe({ check: "gpu", state: "unhealthy", faults: lost({ gpuIndex: 0 }) }, start);
    condition.observe({ check: "xid", state: "unhealthy", faults: lost({ xid: 79 }) }, start);
    const { checks } = savedConditionSchema.parse({ version: 1, checks: condition.save() });
    expect(new NodeCondition(HealthThresholds, checks).faults(start)).toMatchObject([
      { gpuIndex: 0, xid: 79 },
    ]);
  });

  it("use the text and delay of the check with the shorter alert delay", () => {
    const condition = new NodeCondition(HealthThresholds);
    condition.observe(run("unhealthy", { ...full, alertAfterSeconds: 60 }), start);
    const sure = { ...full, alertAfterSeconds: 10, summary: "/data is full (ENOSPC)" };
    condition.observe({ check: "kernel-log", state: "unhealthy", faults: [sure] }, start);
    expect(condition.faults(start)).toMatchObject([
      { alertAfterSeconds: 10, summary: "/data is full (ENOSPC)" },
    ]);
  });

  it("survive a restart with their ages and consecutive failures", () => {
    const before = new NodeCondition(HealthThresholds);
    for (const second of [0, 1, 2, 3]) before.observe(run("unhealthy", full), start + second);
    before.observe({ check: "cpu", state: "healthy", faults: [] }, start);
    const file = savedConditionSchema.parse(
      JSON.parse(JSON.stringify({ version: 1, checks: before.save() })),
    );
    expect(Object.keys(file.checks)).toEqual(["disks"]);
    const next = new NodeCondition(HealthThresholds, file.checks);
    expect(next.state(start + 10)).toBe("unhealthy");
    expect(summaries(next, start + 10)).toEqual([["/data is full", 10]]);
    expect(next.observe(run("unhealthy", full), start + 20)).toEqual([]);
    expect(next.state(start + 20)).toBe("evicted");
  });

  it("have an age of 0 after the clock was set back, and grow older from there", () => {
    const condition = new NodeCondition(HealthThresholds);
    condition.observe(run("degraded", full), start);
    condition.observe(run("degraded", full), start - 5000);
    expect(summaries(condition, start - 4900)).toEqual([["/data is full", 100]]);
  });
});

it("a fault that began before its detection keeps its original start", () => {
  const condition = new NodeCondition(HealthThresholds);
  const hung = createFault("gpu_driver_hung", "node", "nvidia-smi hangs");
  condition.observe({ check: "gpu", state: "unhealthy", faults: [{ ...hung, ageSeconds: 122 }] }, start);
  condition.observe({ check: "gpu", state: "unhealthy", faults: [{ ...hung, ageSeconds: 5 }] }, start + 90);
  expect(condition.faults(start + 100)).toEqual([{ ...hung, ageSeconds: 222 }]);
});

describe("a repair", () => {
  const lost = createFault("gpu_lost", "gpu:00", "GPU 0 is lost");
  const tooHot = createFault("gpu_overheating", "gpu:00", "GPU 0 is at 91 °C");
  const odd = createFault("gpu_differs", "gpu:01", "GPU 1 has another power limit");
  function broken(fault: Fault, runs = 3): NodeCondition {
    const condition = new NodeCondition(HealthThresholds);
    for (let run = runs; run > 0; run -= 1)
      condition.observe({ check: "gpu", state: "unhealthy", faults: [fault] }, start - run * 100);
    return condition;
  }
  const seen = (condition: NodeCondition, now: number): unknown => [
    condition.state(now),
    condition.faults(now).map(({ backSeconds }) => backSeconds),
    condition.lookAgainSeconds("gpu"),
  ];

  it("is checked for every 15 s while the node is unhealthy, and at the regular interval before", () => {
    expect(broken(lost, 1).lookAgainSeconds("gpu")).toBe(15);
    expect(broken(tooHot, 3).lookAgainSeconds("gpu")).toBe(15);
    expect(broken(tooHot, 2).lookAgainSeconds("gpu")).toBeUndefined();
    expect(broken(tooHot, 3).lookAgainSeconds("gpu", true)).toBeUndefined();
  });

  it("is visible from the first passing run, and confirmed within 10 s", () => {
    const condition = broken(lost);
    const steps = [0, 5, 10].map((second) => {
      condition.observe({ check: "gpu", state: "healthy", faults: [] }, start + second);
      return seen(condition, start + second + 1);
    });
    expect(steps).toEqual([
      ["unhealthy", [1], 5],
      ["unhealthy", [6], 5],
      ["healthy", [], undefined],
    ]);
  });

  it("counts the runs in which the check itself confirms it", () => {
    const condition = broken(tooHot);
    const held = { check: "gpu", state: "unhealthy", faults: [tooHot], unseenFaults: [tooHot] } as const;
    for (const second of [0, 5]) condition.observe(held, start + second);
    expect(seen(condition, start + 5)).toEqual(["unhealthy", [5], 5]);
    expect(condition.save().gpu?.faults).toEqual([{ ...tooHot, since: start - 300 }]);
    condition.observe({ check: "gpu", state: "healthy", faults: [] }, start + 10);
    expect(seen(condition, start + 10)).toEqual(["healthy", [], undefined]);
  });

  it("counts despite a remaining warning", () => {
    const condition = broken(lost);
    for (const second of [0, 5, 10])
      condition.observe({ check: "gpu", state: "degraded", faults: [odd] }, start + second);
    expect([condition.state(start + 10), condition.faults(start + 10)]).toMatchObject(["degraded", [odd]]);
  });

  it.each([
    ["the fault is there again", { state: "unhealthy", faults: [lost] }],
    ["the check gives no result", { state: "unknown", faults: [] }],
  ] as const)("is not claimed once %s", (_, run) => {
    const condition = broken(lost);
    condition.observe({ check: "gpu", state: "healthy", faults: [] }, start);
    condition.observe({ check: "gpu", ...run }, start + 5);
    expect(seen(condition, start + 5)).toEqual(["unhealthy", [undefined], 15]);
  });

  it("is not claimed while another check still finds the fault", () => {
    const condition = broken(lost);
    condition.observe({ check: "gpu-presence", state: "unhealthy", faults: [lost] }, start);
    condition.observe({ check: "gpu", state: "healthy", faults: [] }, start);
    expect(condition.faults(start)[0]?.backSeconds).toBeUndefined();
  });
});

it.each([
  ["healthy", []],
  ["unknown", [100]],
  ["unhealthy", [100]],
] as const)("restores a saved fault late unless the check has ruled it out: %s", (state, ages) => {
  const faults = [createFault("drive_missing", "drive:0", "missing")];
  const [earlier, current] = [new NodeCondition(HealthThresholds), new NodeCondition(HealthThresholds)];
  earlier.observe({ check: "parts", state: "unhealthy", faults }, 0);
  current.observe({ check: "parts", state, faults: state === "unhealthy" ? faults : [] }, 90);
  for (const entry of Object.entries(earlier.save())) current.restore(...entry);
  expect(current.faults(100).map(({ ageSeconds }) => ageSeconds)).toEqual(ages);
});
