import { createHash } from "node:crypto";
import { type Alert, createFault, type LeaderView, type OpenFault } from "@ringrift/protocol";

const component = { score: 0, weight: 0.25, known: true, detail: "" };
const kinds = ["gpu_lost", "gpu_memory_errors", "gpu_overheating", "gpu_pcie_lanes_missing"] as const;

function faultOf(node: string, gpu: number): OpenFault {
  const hash = createHash("md5").update(`${node} ${gpu}`).digest();
  const [kind = "gpu_lost", count] = [kinds[hash.readUInt8() % kinds.length], hash.readUInt16BE(1)];
  const evidence = `GPU-${hash.toString("hex")} of ${node}: ${count} errors at ${60 + (count % 35)} °C`;
  const fault = createFault(kind, `gpu:0000:${16 + gpu}:00.0`, `GPU ${gpu} has ${count} errors`, {
    evidence,
  });
  return { ...fault, ageSeconds: count % 5000 };
}

/** A cluster in which each node is drained and has an alert, and no two faults have the same text. */
export function badView(count: number, faultsOfEach = 1): LeaderView {
  const ids = Array.from({ length: count }, (_, index) => `h100-${index}`);
  const components = {
    nodeAvailability: component,
    circuitHealth: component,
    errorRate: component,
    recovery: component,
  };
  return {
    gate: { state: "paused", reasons: ["nodes_down"], quietSeconds: null },
    score: { score: 0, level: "CRITICAL", partial: false, reasons: [], components },
    counts: { total: count, takeWork: 0, unknown: 0, gpus: 8 * count, usableGpus: 0 },
    faults: ids.slice(0, 150).map((id) => faultOf(id, 0)),
    nodes: ids.map((id) => ({
      ...{ id, role: "agent", state: "unhealthy", stoppedSeconds: 1234.567 },
      faults: Array.from({ length: faultsOfEach }, (_, gpu) => ({ ...faultOf(id, gpu), signs: 2 })),
    })),
    alerts: ids.map(
      (node, index): Alert => ({
        ...faultOf(node, 0),
        ...{ id: createHash("md5").update(node).digest("hex").slice(0, 10), node, state: "firing" },
        ...{ since: 1_800_000_000 + index, presentSeconds: index * 1.37, goneSeconds: null, returns: 0 },
        ...{ explainedBy: null, told: true, notification: null },
      }),
    ),
    notifications: [],
    recovery: {
      isKnown: true,
      drains: ids.map((node) => ({
        ...{ node, scheduler: "slurm", by: "anna", reason: "cooling", since: 1_800_000_000 },
        ...{ alert: null, jobs: 0, jobIds: [] },
      })),
      past: [],
      undrained: [],
    },
    returned: ids.map((id) => [id, 3600]),
    omitted: 0,
    isSettled: true,
  };
}
