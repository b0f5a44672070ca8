import { member, meshStatus } from "@ringrift/cluster-state/test-kit";
import { type GpuError, HealthThresholds, type StageReport } from "@ringrift/protocol";
import { node } from "@ringrift/protocol/test-kit";
import { expect, it } from "vitest";
import { nodesInUse, statusCluster, statusNode, statusPipeline } from "./status.ts";

const identity = {
  id: "server-1",
  role: "server",
  version: "1",
  startedAtSeconds: 0,
  clusterId: "lab",
  elector: "mesh",
} as const;

it("rounds a node's ages to 3 decimals, and reports null if it was never seen", () => {
  const nodes = [
    node({ lastSeenSeconds: 1.23456, reportAgeSeconds: 20.0004 }),
    node({ lastSeenSeconds: null, reportAgeSeconds: null }),
  ];
  expect(nodes.map(statusNode)).toMatchObject([
    { lastSeenSeconds: 1.235, reportAgeSeconds: 20 },
    { lastSeenSeconds: null, reportAgeSeconds: null },
  ]);
});

it("shows a node's last 8 GPU errors", () => {
  const gpuErrors = Array.from({ length: 10 }, (_, index) => ({ id: `boot/${index}` }) as GpuError);
  const shown = statusNode(node({ gpuErrors })).gpuErrors.map(({ id }) => id);
  expect(shown).toEqual(gpuErrors.slice(2).map(({ id }) => id));
});

it("counts members by connection state", () => {
  const members = [member("a"), member("b"), member("c", { link: "down" }), member("d", { link: "left" })];
  const { counts } = statusCluster(identity, meshStatus({ members }), null);
  expect(counts).toEqual({ alive: 2, suspect: 0, down: 1, left: 1 });
});

it("shows a stage's newest signal, and an unknown state if its node is unreachable", () => {
  const stage: StageReport = {
    stage: "training",
    state: "healthy",
    reason: "",
    progressAgeSeconds: 90,
    successAgeSeconds: 7.00004,
    dataAgeSeconds: null,
    limitSeconds: 3600,
  };
  const circuits = [{ name: "training", state: "open", critical: false }] as const;
  const gate = { state: "running", known: true, reasons: [], ageSeconds: 0, since: 0 } as never;
  const nodes = [
    node({ id: "a", stages: [stage] }),
    node({ id: "b", stages: [stage], circuits }),
    node({ id: "c", stages: [stage], link: "down" }),
  ];
  expect(statusPipeline(gate, nodes, HealthThresholds).stages).toMatchObject([
    { node: "a", state: "healthy", ageSeconds: 7, limitSeconds: 3600 },
    { node: "b", state: "degraded" },
    { node: "c", state: "unknown", reason: "node unreachable" },
  ]);
});

it("omits a retired node everywhere except in its own responses", () => {
  const retired = { reason: "returned", at: 1 };
  const nodes = [node({ id: "gpu-1" }), node({ id: "gpu-2", retired })];
  expect(nodesInUse(nodes, "server-1").map(({ id }) => id)).toEqual(["gpu-1"]);
  expect(nodesInUse(nodes, "gpu-2").map(({ id }) => id)).toEqual(["gpu-1", "gpu-2"]);
});
