import { expect, it } from "vitest";
import { Arrivals } from "./joined-nodes.ts";

const node = (id: string, fields: object = {}) => ({
  id,
  role: "agent",
  link: "alive",
  state: "healthy",
  gpus: { total: 8 },
  faults: [],
  ...fields,
});

it("tells once of each node that is new or back, with what is wrong", () => {
  const before = [node("head"), node("head-server", { role: "server" }), node("gpu-2", { link: "down" })];
  const arrivals = new Arrivals(before);
  expect(arrivals.lines(before, 0)).toEqual([]);
  const faults = [
    { severity: "info", summary: "A note." },
    { severity: "critical", summary: "GPU 5 is lost." },
  ];
  const after = [
    node("head"),
    node("gpu-1"),
    node("gpu-2", { state: "unhealthy", faults }),
    node("cpu", { gpus: { total: 0 } }),
  ];
  expect(arrivals.lines(after, 1)).toEqual([
    "gpu-1 has joined: 8 GPUs, healthy (2 connected)",
    "gpu-2 has joined: 8 GPUs, GPU 5 is lost (3 connected)",
    "cpu has joined: no GPUs, healthy (4 connected)",
  ]);
  expect(arrivals.lines(after, 2)).toEqual([]);
});

it("waits for the first checks, but not for ever", () => {
  const arrivals = new Arrivals([]);
  const nodes = [node("gpu-1", { state: "unknown", gpus: null })];
  for (const nowMs of [5000, 24_999]) expect(arrivals.lines(nodes, nowMs)).toEqual([]);
  expect(arrivals.lines(nodes, 25_000)).toEqual(["gpu-1 has joined: GPUs unknown, unknown (1 connected)"]);
});
