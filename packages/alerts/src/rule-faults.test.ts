import { member, setUp, start } from "@ringrift/node-state/test-kit";
import type { CheckReport, NodeReport } from "@ringrift/protocol";
import { parseRulesFile } from "@ringrift/rules/internal";
import { complete } from "@ringrift/rules/test-kit";
import { describe, expect, it } from "vitest";
import { timeline } from "./alerts.test.kit.ts";

type Values = Readonly<Record<string, number | null>>;

/** One run of the GPU check: the temperature of each GPU by its number. */
function temperatures(values: Values, state: CheckReport["state"] = "healthy"): CheckReport {
  const readings = Object.entries(values).map(([gpu, value]) => ({
    name: "gpu_temperature_celsius",
    labels: { gpu, uuid: `GPU-${gpu}` },
    source: "nvidia-smi",
    observedAt: start,
    value,
  }));
  return { check: "gpu", state, reason: "", details: {}, readings, observedAt: start, durationSeconds: 0 };
}

/** A cluster of `gpu-1` and `cpu-1`, with these rules. */
function withRules(text: string) {
  const kit = setUp();
  const { orchestrator } = kit;
  const rules = (file: string): void => orchestrator.setRules(parseRulesFile(file, "rules.yaml", complete));
  const at = (second: number): void => {
    kit.members(second, member("alive"), member("alive", "cpu-1"));
    for (const id of ["gpu-1", "cpu-1"]) kit.report(second, "healthy", {}, id);
  };
  at(0);
  rules(text);
  return {
    ...kit,
    at,
    rules,
    hot: (second: number, values: Values, fields: Partial<NodeReport> = {}, id = "gpu-1") =>
      kit.report(second, "healthy", { checks: [temperatures(values)], ...fields }, id),
    faults: (id = "gpu-1") => orchestrator.getNodeHealth(id)?.faults ?? [],
  };
}

const hotGpu = `rules:
  hot_gpu:
    when: gpu_temperature_celsius > 85 for 10m
    severity: critical
    summary: GPU {gpu} is at {value} °C, limit {limit}
`;

describe("a rule on a reading", () => {
  it("raises a fault for each series beyond the threshold, and clears it on recovery", () => {
    const { hot, faults } = withRules(hotGpu);
    hot(1, { 0: 60, 3: 86 });
    expect(faults()).toEqual([
      {
        kind: "custom:hot_gpu",
        subject: "gpu:3",
        severity: "critical",
        summary: "GPU 3 is at 86 °C, limit 85",
        action: "",
        evidence: "gpu_temperature_celsius > 85 for 10m",
        alertAfterSeconds: 600,
        ageSeconds: 0,
      },
    ]);
    hot(31, { 0: 60, 3: 88 });
    expect(faults()).toMatchObject([{ ageSeconds: 30, summary: "GPU 3 is at 88 °C, limit 85" }]);
    hot(61, { 0: 60, 3: 85 });
    expect(faults()).toEqual([]);
  });

  it("keeps its fault while the value is unknown, and raises none for an unknown value", () => {
    const { hot, report, faults } = withRules(hotGpu);
    hot(1, { 0: null, 3: 86 });
    hot(11, { 0: null, 3: null });
    report(700, "healthy", { checks: [temperatures({}, "unknown")] });
    expect(faults()).toMatchObject([{ subject: "gpu:3", ageSeconds: 699 }]);
  });

  it("drops a series that has been missing for 10 minutes, or whose check was removed", () => {
    const { hot, report, faults } = withRules(hotGpu);
    hot(1, { 3: 86 });
    hot(500, { 0: 60 });
    expect(faults()).toHaveLength(1);
    hot(602, { 0: 60 });
    expect(faults()).toEqual([]);
    hot(610, { 3: 86 });
    // An agent that has just started has not run the check yet.
    report(620, "degraded", { full: true, faults: [], pendingChecks: ["gpu"] });
    expect(faults()).toHaveLength(1);
    report(630, "healthy", { full: true });
    expect(faults()).toEqual([]);
  });

  it("does not affect the node's state, whatever its severity", () => {
    const { hot, orchestrator } = withRules(hotGpu);
    hot(1, { 3: 86 });
    expect(orchestrator.getNodeHealth("gpu-1")?.state).toBe("degraded");
  });

  it("applies only to the selected nodes", () => {
    const { hot, rules, faults } = withRules(`${hotGpu}    nodes: gpu-*\n`);
    hot(1, { 3: 86 });
    hot(1, { 3: 86 }, { labels: { rack: "r12" } }, "cpu-1");
    expect([faults("gpu-1").length, faults("cpu-1").length]).toEqual([1, 0]);
    rules(`${hotGpu}    label: rack=r12\n`);
    expect([faults("gpu-1").length, faults("cpu-1").length]).toEqual([0, 1]);
  });

  it("applies immediately to earlier reports, and keeps its age across a reload", () => {
    const { hot, rules, faults, at } = withRules("rules: {}");
    hot(1, { 3: 86 });
    rules(hotGpu);
    at(61);
    rules(hotGpu.replace("critical", "warning"));
    expect(faults()).toMatchObject([{ severity: "warning", ageSeconds: 60 }]);
    rules("");
    expect(faults()).toEqual([]);
  });

  it("raises at most 16 faults per node and 2,000 in total, and counts the dropped ones", () => {
    const { report, members, orchestrator, faults } = withRules(hotGpu);
    const values = Object.fromEntries(Array.from({ length: 17 }, (_, gpu) => [gpu, 90]));
    const names = Array.from({ length: 126 }, (_, index) => `gpu-${index + 1}`);
    members(1, ...["cpu-1", ...names].map((name) => member("alive", name)));
    for (const name of names) report(1, "healthy", { checks: [temperatures(values)] }, name);
    expect(faults("gpu-1")).toHaveLength(16);
    expect(orchestrator.getNodes().flatMap((node) => node.faults)).toHaveLength(2000);
    expect(orchestrator.rules.dropped).toBe(126 * 17 - 2000);
    // A place that is free again is used.
    report(2, "healthy", { checks: [temperatures({ 0: 50 })] });
    report(2, "healthy", { checks: [temperatures({ 1: 90 })] }, "gpu-126");
    expect(faults("gpu-126").map(({ subject }) => subject)).toContain("gpu:1");
  });
});

describe("a rule on events", () => {
  const gpuErrors = "rules:\n  errors: GPU_ERROR 3 times within 1h\n";
  const errorsAt = (...seconds: readonly number[]) =>
    seconds.map((second) => ({ name: "GPU_ERROR", node: "gpu-1", time: start + second }));

  it("raises a fault while the window contains enough events", () => {
    const { orchestrator, at, faults } = withRules(gpuErrors);
    orchestrator.rules.replayEvents([...errorsAt(0, 100), { name: "NODE_UP", node: "gpu-1", time: start }]);
    expect(faults()).toEqual([]);
    orchestrator.rules.replayEvents([
      ...errorsAt(200),
      { name: "GPU_ERROR", node: "cpu-1", time: start + 200 },
    ]);
    at(260);
    expect(faults()).toMatchObject([
      { kind: "custom:errors", summary: "GPU_ERROR 3 times within 1h", ageSeconds: 60, alertAfterSeconds: 0 },
    ]);
    at(3601);
    expect(faults()).toEqual([]);
    // One that happened earlier, and comes late.
    orchestrator.rules.replayEvents(errorsAt(3500, 50));
    at(3700);
    expect(faults()).toHaveLength(1);
    at(3750);
    expect(faults()).toEqual([]);
  });

  it("requests the past events of each rule, and none without event rules", () => {
    expect(withRules(hotGpu).orchestrator.rules.requiredEvents).toBeNull();
    expect(withRules(gpuErrors).orchestrator.rules.requiredEvents).toEqual({
      names: ["GPU_ERROR"],
      withinSeconds: 3600,
    });
    const { rules } = withRules(`${gpuErrors}  downs: NODE_DOWN 2 times within 2h\n`).orchestrator;
    expect(rules.requiredEvents).toEqual({ names: ["GPU_ERROR", "NODE_DOWN"], withinSeconds: 7200 });
    expect(["custom:errors", "custom:downs", "gpu_lost"].map((kind) => rules.isKnown(kind))).toEqual([
      false,
      false,
      true,
    ]);
  });

  it("keeps the count of a node that the mesh does not list for a while", () => {
    const { orchestrator, members, at, faults } = withRules(gpuErrors);
    orchestrator.rules.replayEvents(errorsAt(0, 1, 2));
    members(3, member("alive", "cpu-1"));
    at(4);
    expect(faults()).toMatchObject([{ kind: "custom:errors" }]);
  });

  it("neither fires nor resolves an alert before past events are loaded", () => {
    const { orchestrator, at, rules } = withRules(gpuErrors);
    const alerts = timeline();
    const step = (): void => alerts.run(1, () => orchestrator.getNodes(), { rules: orchestrator.rules });
    orchestrator.rules.replayEvents(errorsAt(0, 1, 2));
    at(3);
    step();
    rules(gpuErrors);
    step();
    expect(alerts.told).toEqual(["ALERT_FIRING custom:errors"]);
    orchestrator.rules.replayEvents([]);
    step();
    expect(alerts.told).toEqual(["ALERT_FIRING custom:errors", "ALERT_RESOLVED custom:errors"]);
  });
});

describe("a fault override", () => {
  it("changes the severity and the alert delay", () => {
    const { report, faults } = withRules("faults:\n  disk_full: { severity: warning, after: 1h }\n");
    report(1, "degraded");
    expect(faults()).toMatchObject([{ kind: "disk_full", severity: "warning", alertAfterSeconds: 3600 }]);
  });

  it("also applies to faults that the servers detect", () => {
    const { members, faults, orchestrator } = withRules(
      "faults:\n  node_down: info\n  nodes_down_together: info\n",
    );
    members(1, member("down"));
    expect(faults()).toMatchObject([{ kind: "node_down", severity: "info" }]);
    expect(orchestrator.getNodeHealth("gpu-1")?.state).toBe("offline");
  });
});
