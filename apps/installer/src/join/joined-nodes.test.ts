import { expect, it } from "vitest";
import { JoinedNodes } from "./joined-nodes.ts";

const node = (id: string, fields: object = {}) => ({
  id,
  role: "agent",
  link: "alive",
  state: "healthy",
  gpus: { total: 8 },
  faults: [],
  ...fields,
});

it("reports each new or reconnected node once, with its fault", () => {
  const before = [node("head"), node("head-server", { role: "server" }), node("gpu-2", { link: "down" })];
  const joined = new JoinedNodes(before);
  expect(joined.lines(before, 0)).toEqual([]);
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
  expect(joined.lines(after, 1)).toEqual([
    "gpu-1 has joined: 8 GPUs, healthy (2 connected)",
    "gpu-2 has joined: 8 GPUs, GPU 5 is lost (3 connected)",
    "cpu has joined: no GPUs, healthy (4 connected)",
  ]);
  expect(joined.lines(after, 2)).toEqual([]);
});

it("waits for the first checks until a timeout", () => {
  const joined = new JoinedNodes([]);
  const nodes = [node("gpu-1", { state: "unknown", gpus: null })];
  for (const nowMs of [5000, 24_999]) expect(joined.lines(nodes, nowMs)).toEqual([]);
  expect(joined.lines(nodes, 25_000)).toEqual(["gpu-1 has joined: GPUs unknown, unknown (1 connected)"]);
});
