import type { GpuStatus, LeaderView, NodeHealth } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { MinuteAverages } from "./minute-averages.ts";

const node = (id: string, fields: Partial<NodeHealth> = {}): NodeHealth =>
  ({
    id,
    role: "agent",
    state: "healthy",
    link: "alive",
    resources: null,
    gpus: null,
    ...fields,
  }) as NodeHealth;
const busy = (gpuUtilizationRatio: number): Partial<NodeHealth> => ({
  resources: { cpuCores: 8, cpuUtilizationRatio: null, memoryUsedRatio: 0.5, gpuUtilizationRatio },
});
const rates = { rate: (_: string, name: string) => (name === "diskRate" ? 2e6 : 4e9) };
const gpu = (temperatureCelsius: number | null, utilizationRatio: number | null = null): GpuStatus =>
  ({ temperatureCelsius, utilizationRatio, powerWatts: 100 }) as GpuStatus;

describe("the averages of a minute", () => {
  it("are returned with the first sample of the next minute", () => {
    const averages = new MinuteAverages(rates);
    expect(averages.sample([node("a", busy(0.2))], null, 600)).toBeNull();
    expect(averages.sample([node("a", busy(0.6))], null, 630)).toBeNull();
    const minute = averages.sample([node("a", busy(1))], null, 660);
    expect(minute).toMatchObject({ time: 600, nodes: ["a"], cluster: {} });
    expect(minute?.nodeValues.gpuUse?.[0]).toBeCloseTo(0.4);
    expect(averages.sample([], null, 720)?.nodeValues.gpuUse?.[0]).toBe(1);
  });

  it("keep missing values unknown, and do not count an unknown node as unavailable", () => {
    const averages = new MinuteAverages(rates);
    averages.sample(
      [node("a", { state: "unknown" }), node("b", { gpus: [gpu(null), gpu(70), gpu(81)] })],
      null,
      0,
    );
    const values = averages.sample([], null, 60)?.nodeValues;
    expect(values?.takesWork).toEqual(Float32Array.of(Number.NaN, 1));
    expect(values?.cpuUse).toEqual(Float32Array.of(Number.NaN, Number.NaN));
    expect(values?.gpuTemperature?.[1]).toBe(81);
    expect(values?.gpuPower?.[1]).toBe(300);
  });

  it("include disk and network rates only for nodes with fresh reports", () => {
    const averages = new MinuteAverages(rates);
    averages.sample([node("a", busy(1)), node("silent")], null, 0);
    const values = averages.sample([], null, 60)?.nodeValues;
    expect(values?.diskRate).toEqual(Float32Array.of(2e6, Number.NaN));
    expect(values?.networkRate).toEqual(Float32Array.of(4e9, Number.NaN));
  });

  it("weight every reporting GPU equally in the cluster's utilization", () => {
    const averages = new MinuteAverages(rates);
    const large = node("a", { gpus: [gpu(70, 1), gpu(70, 1), gpu(70, 1), gpu(null)] });
    averages.sample([large, node("b", { gpus: [gpu(30, 0)] })], null, 0);
    expect(averages.sample([node("c")], null, 60)?.cluster).toEqual({ gpuUse: 0.75 });
    expect(averages.sample([], null, 120)?.cluster).toEqual({});
  });

  it("use the leader's last view of that minute", () => {
    const view = (takeWork: number): LeaderView =>
      ({
        score: { score: 90 },
        counts: { total: 3, takeWork, unknown: 0, gpus: 24, usableGpus: 16 },
        alerts: [
          { state: "firing", severity: "critical", explainedBy: null },
          { state: "firing", severity: "critical", explainedBy: "x" },
          { state: "pending", severity: "warning", explainedBy: null },
        ],
      }) as unknown as LeaderView;
    const averages = new MinuteAverages(rates);
    for (const [index, takeWork] of [3, 2].entries()) averages.sample([node("a")], view(takeWork), index);
    expect(averages.sample([], null, 60)?.cluster).toMatchObject({
      score: 90,
      nodesTakingWork: 2,
      gpusUsable: 16,
      criticalAlerts: 1,
      warningAlerts: 0,
    });
  });
});
