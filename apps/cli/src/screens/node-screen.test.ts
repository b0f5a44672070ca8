import { planAdvice } from "@ringrift/presentation/internal";
import type { CheckReport, GpuStatus, NodeHealth, SignalState } from "@ringrift/protocol";
import { unknownFacts } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { drainOf, fault, node as listed } from "../status.test.kit.ts";
import { nodeScreen as screenOfDetail } from "./node-screen.ts";

/** With the advice that a server plans. */
function screenOf(detail: Omit<Parameters<typeof screenOfDetail>[0], "advice">, all: boolean): string {
  const { node, drain, repair, schedulable } = detail;
  const cluster = {
    drains: drain ? [drain] : [],
    repairs: repair && [repair],
    schedulable,
    node: () => node,
  };
  const advice = node.faults.map((each) => ({ ...each, steps: planAdvice(each, [node.id], cluster) }));
  return screenOfDetail({ ...detail, advice }, all);
}

const nodeScreen = (shown: NodeHealth, all = true): string => screenOf({ node: shown, drain: null }, all);
const check = (name: string, state: SignalState): CheckReport => ({
  check: name,
  state,
  reason: `${name} is ${state}`,
  details: {},
  readings: [],
  observedAt: 0,
  durationSeconds: 0,
});
const node: NodeHealth = {
  ...listed("gpu-7"),
  ...unknownFacts,
  state: "degraded",
  reportAgeSeconds: 2,
  version: "1",
  checks: [check("cpu", "healthy"), check("swap", "not_applicable"), check("xid", "degraded")],
};

const gpu: GpuStatus = {
  index: 0,
  uuid: "GPU-1",
  busId: "0000:1b:00.0",
  name: "NVIDIA H100 80GB HBM3",
  state: "healthy",
  reason: "",
  utilizationRatio: 0.984,
  memoryUsedBytes: null,
  memoryTotalBytes: null,
  temperatureCelsius: null,
  powerWatts: null,
};

describe("the screen of a node", () => {
  it("begins with its faults and what to do, and shows the worst check first", () => {
    const faults = [{ ...fault("critical", "a lost GPU", 2880), evidence: "Xid 79" }];
    const screen = nodeScreen({ ...node, faults });
    expect(screen.split("\n").slice(2, 5)).toEqual([
      "■ a lost GPU, for 48 min",
      "  Xid 79",
      "  Mend a lost GPU.",
    ]);
    const names = screen.split("\n").flatMap((line) => /^(\w+) +[●▲■○]/.exec(line)?.[1] ?? []);
    expect(names).toEqual(["xid", "cpu", "swap"]);
  });

  it("says that a node is drained, also of a healthy one", () => {
    const drain = drainOf("gpu-7", { jobs: 0, jobIds: [] });
    const [, , text] = screenOf({ node: { ...node, state: "healthy" }, drain }, false).split("\n");
    expect(text).toBe(
      "Drained by anna in Slurm at 2027-01-15 08:00 UTC: new fans. No jobs are running on it.",
    );
  });

  it("warns that the scheduler can still use an unhealthy node, only if the scheduler reported it", () => {
    const evicted = { ...node, state: "evicted" } as const;
    const schedulable = [{ node: "gpu-7", state: "evicted", scheduler: "slurm" }] as const;
    expect(screenOf({ node: evicted, drain: null, schedulable }, false)).toContain(
      "Unhealthy, not drained: Slurm can still schedule jobs here.",
    );
    expect(nodeScreen(evicted)).not.toMatch(/drain|evict|schedul/i);
  });

  it("keeps the GPU numbers when the driver renumbers after a loss", () => {
    const gpus = [
      { ...gpu, index: null, formerIndex: 1, state: "unhealthy", busId: "0000:2c:00.0" },
      gpu,
      { ...gpu, index: 1, busId: "0000:3d:00.0" },
    ] as const;
    const screen = nodeScreen({ ...node, gpus }, false);
    expect(screen.match(/^\d +\S \w+/gm)).toEqual(["1    ■ unhealthy", "0    ● healthy", "2    ● healthy"]);
    expect(screen).toContain("nvidia-smi has renumbered");
    expect(nodeScreen({ ...node, gpus: [gpu] })).not.toContain("renumbered");
  });

  it("shows serial numbers and UUIDs, also of a lost GPU", () => {
    const lost = { ...gpu, index: null, formerIndex: 1, busId: "0000:2c:00.0", serial: "1650002" };
    const screen = nodeScreen({ ...node, gpus: [{ ...gpu, uuid: "" }, lost] }, false);
    expect(screen).toMatch(/^0 +unknown +unknown$/m);
    expect(screen).toMatch(/^1 +1650002 +GPU-1$/m);
  });

  it("shows a running repair instead of the manual advice", () => {
    const lost = fault("critical", "a lost GPU", 60);
    const steps = [{ step: "reboot", state: "running", at: 0, detail: "Requested." }] as const;
    const repair = { node: "gpu-7", alert: "a1", kind: lost.kind, state: "running", steps } as const;
    const screen = screenOf({ node: { ...node, faults: [lost] }, drain: null, repair }, false);
    expect(screen).toMatch(/Reboot +running +1970.*\n +Requested.\n. Validate +pending/);
    expect(screen).not.toContain(lost.action);
  });

  it("shows the latest validation, and its progress only while the node reports", () => {
    const request = { id: "v1", by: "anna", alert: null, scheduler: null, bootId: null };
    const progress = { test: "dcgm", completed: 0, total: 2 };
    const validation = { ...request, startedAt: 0, finishedAt: null, progress, result: null };
    const result = { outcome: "failed", summary: "GPU 5 failed.", tests: [], gpus: [] } as const;
    expect(nodeScreen({ ...node, maintenance: { validation } })).toContain(
      "by anna\nRunning dcgm (test 1 of 2)",
    );
    expect(nodeScreen({ ...node, link: "down", maintenance: { validation } })).not.toContain("Running dcgm");
    expect(nodeScreen({ ...node, maintenance: { validation: { ...validation, result } } })).toContain(
      "Failed: GPU 5",
    );
  });

  it("leaves out all checks of a node that does not answer", () => {
    const screen = nodeScreen({ ...node, link: "down" }, false);
    expect(screen).not.toMatch(/^xid/m);
    expect(screen).toMatch(/ checks with no recent results hidden \(use --all to show\)$/);
  });

  it("leaves out the checks that found nothing, and says how to see them", () => {
    const screen = nodeScreen(node, false);
    expect(screen).toMatch(/^xid +▲ degraded/m);
    expect(screen).not.toContain("cpu");
    expect(screen).toMatch(/\n\n2 checks with no findings hidden \(use --all to show\)$/);
  });

  it("lists the processes on its GPUs with whose they are", () => {
    const process = { pid: 4242, gpu: "0000:3b:00.0", memoryBytes: 1024 ** 3, command: "python3 train.py" };
    const job = { kind: "slurm", id: "88121", name: "llama", user: "alice", startedAt: null } as const;
    const jobs = [{ ...job, processes: [process], omittedProcesses: 0 }];
    const gpus = [{ ...gpu, index: 5, busId: process.gpu }];
    expect(nodeScreen({ ...node, jobs })).toMatch(
      /^job 88121 +alice +0000:3b:00\.0 +4242 +1\.0 GiB +python3 train\.py$/m,
    );
    expect(nodeScreen({ ...node, jobs, gpus })).toMatch(/^job 88121 +alice +5 +4242/m);
  });

  it("joins the processes of a job unless all are asked for", () => {
    const processes = [0, 1].map((index) => ({
      pid: 70 + index,
      gpu: `0000:${index}b:00.0`,
      memoryBytes: 1024 ** 3,
      command: "python3 train.py",
    }));
    const jobs = [
      { kind: "slurm", id: "7", name: "", user: "alice", startedAt: null, processes, omittedProcesses: 0 },
    ] as const;
    const gpus = processes.map(({ gpu: busId }, index) => ({ ...gpu, index, busId }));
    expect(nodeScreen({ ...node, jobs, gpus }, false)).toMatch(
      /^job 7 +alice +0,1 +2 processes +2\.0 GiB +python3 train\.py$/m,
    );
    expect(nodeScreen({ ...node, jobs, gpus })).toMatch(
      /^job 7 +alice +1 +71 +1\.0 GiB +python3 train\.py$/m,
    );
  });

  it("says of a retired node why it is, and nothing of what is not known of it", () => {
    const reasons = ["retired by an operator: sent back"];
    const silent = { state: "retired", link: "down", reportAgeSeconds: null, reasons, checks: [] } as const;
    expect(nodeScreen({ ...node, ...silent })).toBe(
      "gpu-7  ○ retired  connection ■ down  reported never\nretired by an operator: sent back",
    );
  });

  it("shows the GPUs, and a lost one in its position", () => {
    const lost = {
      index: null,
      busId: "0000:2c:00.0",
      state: "unhealthy",
      reason: "it fell off the bus",
      utilizationRatio: null,
    } as const;
    const screen = nodeScreen({ ...node, gpus: [gpu, { ...gpu, ...lost }] });
    expect(screen).toMatch(/^0 +● healthy +98%/m);
    expect(screen).toMatch(/^1 +■ unhealthy +\? .* it fell off the bus$/m);
  });
});

it("says what a node shares with others", () => {
  expect(nodeScreen({ ...node, labels: { rack: "r12", switch: "s7" } })).toMatch(
    /\nlabels rack=r12 switch=s7\n\n/,
  );
  expect(nodeScreen(node)).not.toContain("labels");
});
