import type { OpenFault } from "@ringrift/protocol";
import { checkEventData, joinGpuFaults } from "@ringrift/protocol/internal";
import { alertSchema } from "@ringrift/protocol/test-kit";
import { describe, expect, it } from "vitest";
import { maxAlerts } from "./alert-limit.ts";
import { down, fault, heard, timeline, unheard } from "./alerts.test.kit.ts";
import { stepAlerts } from "./step-alerts.ts";

const lost = fault("gpu_lost", { subject: "gpu:0000:3b:00.0", alertAfterSeconds: 10 });
const slow = fault("gpu_pcie_lanes_missing", { subject: "gpu:0000:5e:00.0" });
const broken =
  (...faults: readonly OpenFault[]) =>
  () => [heard("gpu-1", faults)];
const well = () => [heard("gpu-1")];

describe("an alert", () => {
  it("is pending for 10 s if critical, and for 1 minute if a warning", () => {
    const time = timeline();
    time.run(10, broken(lost, slow));
    expect(time.alerts.map(({ state }) => state)).toEqual(["pending", "pending"]);
    time.run(1, broken(lost, slow));
    expect(time.told).toEqual(["ALERT_FIRING gpu_lost"]);
    time.run(50, broken(lost, slow));
    expect(time.told).toEqual(["ALERT_FIRING gpu_lost", "ALERT_FIRING gpu_pcie_lanes_missing"]);
    for (const alert of time.alerts) expect(alertSchema.parse(alert)).toEqual(alert);
    for (const event of time.events) checkEventData(event);
  });

  it("uses its fault's delay, even if this version does not know the kind", () => {
    const time = timeline();
    time.run(200, broken({ ...lost, kind: "made_tomorrow", alertAfterSeconds: 150 }));
    expect(time.alerts).toMatchObject([{ state: "firing", ageSeconds: 199 }]);
    const early = timeline();
    early.run(150, broken({ ...lost, kind: "made_tomorrow", alertAfterSeconds: 150 }));
    expect(early.told).toEqual([]);
  });

  it("fires at the fault's third occurrence within 10 minutes, however brief each is", () => {
    const time = timeline();
    for (const _ of [1, 2, 3]) {
      expect(time.told).toEqual([]);
      time.run(5, broken(lost));
      time.run(100, well);
    }
    expect(time.told).toEqual(["ALERT_FIRING gpu_lost"]);
    const seldom = timeline();
    for (const _ of [1, 2, 3, 4, 5, 6]) {
      seldom.run(5, broken(lost));
      seldom.run(400, well);
    }
    expect(seldom.told).toEqual([]);
  });

  it("fires at once for a fault that is older than its delay when the first server starts", () => {
    const time = timeline();
    time.run(1, broken({ ...lost, ageSeconds: 3600 }));
    expect(time.alerts).toMatchObject([{ state: "firing", ageSeconds: 3600 }]);
  });

  it("is not raised for a fault of severity info", () => {
    const time = timeline();
    time.run(100, broken(fault("gpu_program_error")));
    expect(time.alerts).toEqual([]);
  });

  it("updates its text and severity, and keeps its ID", () => {
    const time = timeline();
    time.run(61, broken({ ...slow, evidence: "x8" }));
    const [before] = time.alerts;
    time.run(1, broken({ ...slow, severity: "critical", summary: "GPU 5 uses 4 of 16 lanes" }));
    const [after] = time.alerts;
    expect(after).toMatchObject({
      id: before?.id,
      severity: "critical",
      summary: "GPU 5 uses 4 of 16 lanes",
    });
    expect(after).not.toHaveProperty("evidence");
    expect(time.told).toHaveLength(1);
  });
});

describe("the alert of several GPUs of one node", () => {
  const gpus = (...names: readonly number[]): readonly OpenFault[] => {
    const each = names.map((name) =>
      fault("gpu_lost", { subject: `gpu:${name}`, summary: `GPU ${name} fell off the bus` }),
    );
    return joinGpuFaults(each, 8);
  };

  it("is a single alert that keeps its ID and subject while the GPU count changes", () => {
    const time = timeline();
    time.run(70, broken(...gpus(3)));
    time.run(20, broken(...gpus(1, 3)));
    time.run(70, broken(...gpus(0, 1)));
    time.run(20, broken(...gpus(0)));
    expect(time.alerts).toMatchObject([
      { subject: "gpu:3", summary: "GPU 0 fell off the bus", ageSeconds: 179 },
    ]);
    time.run(1, well);
    expect(time.told).toEqual(["ALERT_FIRING gpu_lost", "ALERT_RESOLVED gpu_lost"]);
  });

  it("is replaced by a new alert once the fault spreads beyond the acknowledged GPUs", () => {
    const time = timeline();
    time.run(70, broken(...gpus(0, 1)));
    const [first] = time.alerts;
    const handled = () => new Set([first?.id ?? ""]);
    time.run(20, broken(...gpus(0, 1)), { handled });
    expect(time.told).toHaveLength(1);
    time.run(70, broken(...gpus(0, 1, 2)), { handled });
    const second = time.alerts.find(({ id }) => id !== first?.id);
    expect(time.alerts).toHaveLength(2);
    expect(second).toMatchObject({ summary: "3 of 8 GPUs are lost", explainedBy: null, told: true });
    expect(time.alerts).toContainEqual(
      expect.objectContaining({
        id: first?.id,
        summary: "2 of 8 GPUs are lost",
        explainedBy: second?.id,
      }),
    );
    time.run(1, well);
    expect(time.alerts.map(({ state }) => state)).toEqual(["resolved", "resolved"]);
  });
});

describe("the resolution of an alert", () => {
  it("follows the fault's recovery, so that one outage is two events", () => {
    const time = timeline();
    time.run(120, broken(lost));
    time.run(2, well);
    expect(time.told).toEqual(["ALERT_FIRING gpu_lost", "ALERT_RESOLVED gpu_lost"]);
    expect(time.events[1]?.data).toMatchObject({ nodeId: "gpu-1", durationSeconds: 120, returns: 0 });
    time.run(598, well);
    expect(time.alerts).toMatchObject([{ state: "resolved" }]);
    time.run(2, well);
    expect(time.alerts).toEqual([]);
    expect(time.told).toHaveLength(2);
  });

  it("emits no event if the alert never fired", () => {
    const time = timeline();
    time.run(5, broken(lost));
    time.run(700, well);
    expect(time.alerts).toEqual([]);
    expect(time.told).toEqual([]);
  });

  it("is final: a recurrence fires a new alert with its own start time", () => {
    const time = timeline();
    time.run(100, broken(lost));
    const [before] = time.alerts;
    time.run(19, well);
    time.run(10, broken(lost));
    expect(time.alerts).toMatchObject([{ state: "pending", ageSeconds: 9, returns: 1, notification: null }]);
    expect(time.alerts[0]?.id).not.toBe(before?.id);
    expect(time.alerts[0]?.since).toBe((before?.since ?? 0) + 119);
    time.run(1, broken(lost));
    expect(time.told).toEqual(["ALERT_FIRING gpu_lost", "ALERT_RESOLVED gpu_lost", "ALERT_FIRING gpu_lost"]);
  });

  it("is followed by a new alert if the fault returns later", () => {
    const time = timeline();
    time.run(100, broken(lost));
    const [before] = time.alerts;
    time.run(602, well);
    time.run(20, broken(lost));
    expect(time.alerts).toHaveLength(1);
    expect(time.alerts[0]?.id).not.toBe(before?.id);
  });

  it("follows the node's retirement, with that reason", () => {
    const time = timeline();
    time.run(100, broken(lost));
    time.run(1, () => [heard("gpu-1", [], { state: "retired" })]);
    expect(time.alerts).toMatchObject([{ state: "resolved" }]);
    expect(time.events.at(-1)?.data).toMatchObject({ reason: "The node was retired." });
  });

  it("follows the node's removal, but not while a new server is waiting for its agents", () => {
    const time = timeline();
    time.run(100, broken(lost));
    time.run(60, () => [], { isSettled: false });
    expect(time.told).toHaveLength(1);
    time.run(1, () => []);
    expect(time.events.at(-1)?.data).toMatchObject({ reason: "The node is no longer part of the cluster." });
  });
});

describe("a flapping fault", () => {
  const traces: readonly [string, number, number][] = [
    ["every second step", 1, 1],
    ["3 steps of 6", 3, 3],
    ["4 steps of 8", 4, 4],
    ["1 step of 10", 1, 9],
  ];
  it.each(traces)("tells a few times and not dozens: there in %s", (_name, bad, good) => {
    const time = timeline();
    const stepSeconds = 15;
    time.run(120 * stepSeconds, (second) => {
      const isBad = Math.floor(second / stepSeconds) % (bad + good) < bad;
      return [heard("gpu-1", isBad ? [{ ...slow, ageSeconds: second % stepSeconds }] : [])];
    });
    time.run(1300, well);
    expect(time.told.filter((text) => text.startsWith("ALERT_FIRING")).length).toBeGreaterThan(0);
    expect(time.told.length).toBeLessThanOrEqual(4);
    expect(time.told.length % 2).toBe(0);
  });

  it("stays one alert after it has recurred, and resolves after 10 quiet minutes", () => {
    const time = timeline();
    time.run(20, broken(lost));
    time.run(20, well);
    time.run(20, broken(lost));
    const [second] = time.alerts;
    time.run(300, well);
    time.run(5, broken(lost));
    expect(time.alerts).toMatchObject([{ id: second?.id, state: "firing", returns: 2 }]);
    time.run(600, well);
    expect(time.told).toHaveLength(3);
    time.run(1, well);
    expect(time.told).toHaveLength(4);
    expect(time.events.at(-1)?.data).toMatchObject({ durationSeconds: 325, returns: 2 });
  });

  it("gets a new, unacknowledged alert if it recurs after more than 10 minutes", () => {
    const time = timeline();
    time.run(20, broken(lost));
    time.run(20, well);
    time.run(20, broken(lost));
    const before = time.alerts[0]?.id;
    time.run(610, well);
    time.run(20, broken(lost));
    expect(time.alerts).toHaveLength(1);
    expect(time.alerts[0]).toMatchObject({ state: "firing", returns: 0 });
    expect(time.alerts[0]?.id).not.toBe(before);
  });
});

describe("the alerts of an unreachable node", () => {
  it("neither fire nor resolve, and keep their ID and age when the node returns", () => {
    const time = timeline();
    time.run(30, broken(lost, slow));
    const before = time.alerts;
    time.run(300, () => [unheard("gpu-1")]);
    expect(time.told).toEqual(["ALERT_FIRING gpu_lost"]);
    time.run(1, broken(lost, slow));
    expect(time.alerts.map(({ id, ageSeconds }) => [id, ageSeconds])).toEqual(
      before.map(({ id, ageSeconds }) => [id, ageSeconds + 301]),
    );
    expect(time.alerts[1]).toMatchObject({ state: "pending", returns: 0 });
  });

  it("are inhibited by the alert of the node, unless they are critical and firing", () => {
    const time = timeline();
    time.run(30, broken(lost, slow));
    time.run(60, (second) => [down("gpu-1", second + 8)]);
    expect(time.told).toEqual(["ALERT_FIRING gpu_lost", "ALERT_FIRING node_down"]);
    const ofNode = time.alerts.find(({ kind }) => kind === "node_down");
    expect(time.alerts.filter(({ explainedBy }) => explainedBy === ofNode?.id)).toHaveLength(1);
    expect(time.alerts.find(({ kind }) => kind === "gpu_lost")?.explainedBy).toBeNull();
    // It answers again, and its checks have not run yet.
    time.run(5, () => [heard("gpu-1", [], { state: "unknown", pendingChecks: ["gpu"] })]);
    expect(time.told.slice(2)).toEqual(["ALERT_RESOLVED node_down"]);
    time.run(5, broken(lost));
    expect(time.told).toHaveLength(3);
    expect(time.alerts.find(({ kind }) => kind === "gpu_lost")).toMatchObject({
      explainedBy: null,
      returns: 0,
    });
  });

  it("resolve with the node's alert once its host responds and only its agent is stopped", () => {
    const time = timeline();
    time.run(30, (second) => [down("gpu-1", second + 8)]);
    time.run(5, () => [heard("gpu-1", [fault("agent_stopped")], { link: "down", state: "unknown" })]);
    expect(time.told).toEqual(["ALERT_FIRING node_down", "ALERT_RESOLVED node_down"]);
  });

  it("stay while the first checks of a restarted agent run, though another fault is reported already", () => {
    const time = timeline();
    time.run(70, broken(lost, slow));
    time.run(5, () => [heard("gpu-1", [slow], { state: "degraded", pendingChecks: ["gpu"] })]);
    expect(time.told).toHaveLength(2);
  });

  it("stay open for a server that responds but has not reported yet", () => {
    const time = timeline();
    const unsaved = fault("server_cannot_save");
    time.run(70, () => [heard("coord-1", [unsaved], { role: "server" })]);
    time.run(5, () => [heard("coord-1", [], { role: "server", reportAgeSeconds: null })]);
    expect(time.told).toEqual(["ALERT_FIRING server_cannot_save"]);
  });
});

describe("a new leader", () => {
  it("repeats no event, and reports a resolution that occurred while no server was running", () => {
    const time = timeline();
    time.run(100, broken(lost));
    const [before] = time.alerts;
    time.changeLeader(30);
    time.run(40, () => [], { isSettled: false });
    time.run(10, broken(lost));
    expect(time.told).toHaveLength(1);
    expect(time.alerts).toMatchObject([{ id: before?.id, ageSeconds: 99 + 30 + 49 }]);
    time.changeLeader(3600);
    time.run(1, well);
    expect(time.told).toEqual(["ALERT_FIRING gpu_lost", "ALERT_RESOLVED gpu_lost"]);
  });
});

describe("a clock that is set back", () => {
  it("does not reduce the age of an alert", () => {
    const time = timeline();
    time.run(100, broken(lost));
    time.changeLeader(-5000);
    time.run(2, broken(lost));
    expect(time.alerts).toMatchObject([{ state: "firing", ageSeconds: 100, presentSeconds: 100 }]);
  });
});

describe("20 leader changes", () => {
  it("preserve the ID and start of 500 alerts, even if some nodes connect late", () => {
    const time = timeline();
    const nodes = (isHeard: (index: number) => boolean) =>
      Array.from({ length: 250 }, (_, index) =>
        isHeard(index) ? heard(`gpu-${index}`, [lost, slow]) : unheard(`gpu-${index}`),
      );
    time.run(100, () => nodes(() => true));
    const before = time.alerts;
    for (let change = 1; change <= 20; change += 1) {
      time.changeLeader(change);
      time.run(5, (second) => nodes((index) => index % 5 <= second));
    }
    const elapsedSeconds = 20 * 4 + (20 * 21) / 2;
    expect(time.alerts.map(({ id, ageSeconds }) => [id, ageSeconds])).toEqual(
      before.map(({ id, ageSeconds }) => [id, ageSeconds + elapsedSeconds]),
    );
    expect(time.told).toHaveLength(500);
  });
});

describe("the list of alerts", () => {
  it("keeps the most urgent ones, and counts the others without emitting events", () => {
    const nodes = Array.from({ length: 110 }, (_, node) =>
      heard(
        `gpu-${node}`,
        Array.from({ length: 100 }, (_, part) => ({
          ...(part === 0 ? lost : slow),
          subject: part === 0 ? lost.subject : `slot:${part}`,
          ageSeconds: 1000,
        })),
      ),
    );
    const facts = { nodes, clusterFaults: [], isSettled: true, wallMs: 1 };
    const first = stepAlerts([], facts, 1);
    expect(first).toMatchObject({
      dropped: 1000,
      alerts: { length: maxAlerts },
      events: { length: maxAlerts },
    });
    expect(first.alerts.filter(({ severity }) => severity === "critical")).toHaveLength(110);
    expect(new Set(first.alerts.map(({ id }) => id)).size).toBe(maxAlerts);
    expect(stepAlerts(first.alerts, { ...facts, wallMs: 2 }, 1)).toMatchObject({ dropped: 1000, events: [] });
  });
});
