import { describe, expect, it } from "vitest";
import { down, fault, heard, timeline } from "./alerts.test.kit.ts";
import { countNewAlerts } from "./new-alerts.ts";

const lost = fault("gpu_lost", { subject: "gpu:1", alertAfterSeconds: 10 });

describe("the count of new critical alerts", () => {
  it("counts a rack outage once", () => {
    const time = timeline();
    time.run(30, (second) => [
      ...Array.from({ length: 20 }, (_, index) => down(`gpu-${index}`, second + 8)),
      heard("gpu-20", [lost, fault("disk_errors")]),
      heard("gpu-21"),
    ]);
    expect(countNewAlerts(time.alerts, 300)).toEqual({ count: 2, nodes: 1 });
  });

  it("counts a node once, however many of its components fail", () => {
    const time = timeline();
    const broken = [lost, fault("disk_full"), fault("filesystem_read_only")];
    time.run(90, () => [heard("gpu-1", broken), heard("gpu-2", broken)]);
    expect(countNewAlerts(time.alerts, 300)).toEqual({ count: 2, nodes: 2 });
  });

  it("excludes pending, resolved, warning and older alerts", () => {
    const time = timeline();
    time.run(5, () => [heard("gpu-1", [lost])]);
    expect(countNewAlerts(time.alerts, 300).count).toBe(0);
    time.run(70, () => [heard("gpu-1", [lost, fault("disk_errors")])]);
    expect(countNewAlerts(time.alerts, 300)).toEqual({ count: 1, nodes: 1 });
    expect(countNewAlerts(time.alerts, 60).count).toBe(0);
    time.run(1, () => [heard("gpu-1")]);
    expect(countNewAlerts(time.alerts, 300)).toEqual({ count: 0, nodes: 0 });
  });

  it("excludes hung jobs, which any user can cause", () => {
    const time = timeline();
    time.run(30, () => [heard("gpu-1", [lost])]);
    const hung = time.alerts.map((alert) => ({
      ...alert,
      kind: "job_stuck",
      subject: "job:slurm:7",
      node: null,
    }));
    expect(countNewAlerts([...time.alerts, ...hung], 300)).toEqual({ count: 1, nodes: 1 });
  });

  it("excludes drills, user checks and user rules, which must not pause training", () => {
    const time = timeline();
    const own = { ...lost, kind: "custom:hot_gpu" };
    time.run(30, () => [heard("gpu-1", [own, lost]), heard("gpu-2", [own, fault("drill")])]);
    expect(countNewAlerts(time.alerts, 300)).toEqual({ count: 1, nodes: 1 });
  });
});
