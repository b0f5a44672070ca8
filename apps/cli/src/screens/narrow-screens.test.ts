import type { AlertRow } from "@ringrift/protocol";
import { type GpuRow, toCloudEvent, unknownFacts } from "@ringrift/protocol/internal";
import { beforeEach, expect, it, vi } from "vitest";
import { drainOf, fault, node } from "../status.test.kit.ts";
import { alertsScreen } from "./alerts-screen.ts";
import { eventLine } from "./event-line.ts";
import { gpusScreen } from "./gpus-screen.ts";
import { nodeScreen } from "./node-screen.ts";
import { nodesTable } from "./screens.ts";

const name = "h100-sxm5-rack12-node-037.train.example.com";
const now = 1_800_000_000;
const summary = "GPU 5 (0000:65:00.0) is lost: nvidia-smi no longer lists it, although it did before";
const gpu: GpuRow = {
  node: name,
  index: 5,
  uuid: "GPU-1",
  busId: "0000:65:00.0",
  name: "NVIDIA H100 80GB HBM3",
  state: "unhealthy",
  reason: summary,
  utilizationRatio: 1,
  memoryUsedBytes: 80 * 1024 ** 3,
  memoryTotalBytes: 80 * 1024 ** 3,
  temperatureCelsius: 100,
  powerWatts: 700,
  jobs: [],
  ageSeconds: 1,
  lastError: { reason: summary, action: summary, at: now - 60 },
};
const worst = { ...fault("critical", summary, 2880), evidence: summary, action: summary };
const alert: AlertRow = {
  ...worst,
  id: "fbwwym3yjy",
  node: name,
  state: "firing",
  since: now - 2880,
  resolvedAt: null,
  returns: 2,
  explainedBy: null,
  acknowledged: { by: "anna", reason: summary, at: now - 60 },
  silenced: null,
};
const check = { check: "gpu", state: "unhealthy", reason: summary, details: {}, readings: [] } as const;
const event = toCloudEvent({
  emitter: "coord-1",
  start: 1,
  number: 1,
  time: now,
  epoch: null,
  name: "HEALTH_CHECK_FAILED",
  data: { nodeId: name, state: "unhealthy", previous: "healthy", reason: summary },
});
const health = {
  ...node(name, { state: "unhealthy", faults: [worst] }),
  ...unknownFacts,
  faults: [worst],
  gpus: [gpu],
  version: "1",
  checks: [{ ...check, observedAt: now, durationSeconds: 1 }],
};

const drain = drainOf(name, { reason: "both fans of the power supply are new, and it has to run for a day" });

beforeEach(() => {
  vi.stubEnv("COLUMNS", "80");
  return () => vi.unstubAllEnvs();
});

it.each([
  ["node", () => nodeScreen({ node: health, drain, advice: [] }, false)],
  ["node --all", () => nodeScreen({ node: health, drain, advice: [] }, true)],
  ["nodes", () => nodesTable([node(name, { state: "unhealthy", reasons: [summary] })], { drains: [drain] })],
  [
    "gpus",
    () =>
      gpusScreen({ schema: "ringrift.gpus/1", gpus: [gpu], unknownNodes: [name, name], timestamp: now }, ""),
  ],
  [
    "alerts",
    () =>
      alertsScreen(
        { schema: "ringrift.alerts/1", alerts: [alert], timestamp: now },
        { open: [alert], more: "" },
      ),
  ],
  ["events", () => eventLine(event)],
])("ringrift %s fits into 80 columns with long names and texts, and names the node in full", (_, show) => {
  const lines = show().split("\n");
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(lines.join("\n")).toContain(name);
  expect(lines.join(" ").replace(/ +/g, " ")).toContain("GPU 5 (0000:65:00.0) is lost");
});
