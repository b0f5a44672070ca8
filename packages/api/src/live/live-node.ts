// core: pure

import { pendingFaultText, worstFaultText } from "@ringrift/presentation/internal";
import type { GpuStatus, NodeHealth, NodeState, SignalState } from "@ringrift/protocol";
import { isDrill, jobText, joinGpuFaults, type LiveGpu, type LiveNode } from "@ringrift/protocol/internal";

const maxJobs = 3;
const states: Readonly<Record<SignalState, LiveGpu[4]>> = {
  healthy: "ok",
  degraded: "warning",
  unhealthy: "critical",
  unknown: "unknown",
  not_applicable: "unknown",
};

const silentStates: ReadonlySet<NodeState> = new Set(["unknown", "offline", "provider_down", "retired"]);

/** Whether the node has stopped reporting, so that its last report is stale. */
export function isSilent({ state, link }: Pick<NodeHealth, "state" | "link">): boolean {
  return silentStates.has(state) || link === "down" || link === "left";
}

/**
 * A node's entry on the cluster map. Values are rounded to integers, so that most reports from a busy node
 * cause no update.
 */
export function liveNode(node: NodeHealth): LiveNode {
  const { id, state, labels, provider, jobs, gpus } = node;
  const faults = joinGpuFaults(node.faults, gpus?.length ?? null);
  const [worst] = faults.filter((fault) => fault.severity !== "info" && !isDrill(fault));
  const model = gpus?.[0]?.name.replace(/^NVIDIA /, "");
  const pending = worst === undefined ? pendingText(node) : "";
  return {
    id,
    state,
    fault: worst === undefined ? null : { severity: worst.severity, summary: worstFaultText(faults) },
    ...(pending === "" ? {} : { pending }),
    labels: {
      ...labels,
      ...(provider === null ? {} : { provider }),
      ...(model === undefined ? {} : { model }),
    },
    jobs: (jobs ?? []).slice(0, maxJobs).map(jobText),
    gpus: liveGpus(node),
  };
}

/** Omits ages, which would make the stream resend the node every second. */
function pendingText(node: NodeHealth): string {
  if (node.link === "suspect") return "no recent heartbeat (pending)";
  if (node.link === "left") return "the agent was stopped";
  return node.state === "unknown" ? "no recent check results" : pendingFaultText(node);
}

function liveGpus({ gpus, expectedGpus, state, link }: NodeHealth): LiveNode["gpus"] {
  const count = Math.max(gpus?.length ?? 0, expectedGpus ?? 0);
  if (gpus === null || isSilent({ state, link }))
    return count === 0 ? gpus && [] : Array.from({ length: count }, () => unknownGpu);
  // Reports list a lost GPU first; sorting by bus ID keeps each GPU in its slot.
  const bySlot = [...gpus].sort((a, b) => (a.busId < b.busId ? -1 : 1)).map(liveGpu);
  return [...bySlot, ...Array.from({ length: count - gpus.length }, () => missingGpu)];
}

const unknownGpu: LiveGpu = [null, null, null, null, "unknown"];
/** A GPU that the driver no longer lists. */
const missingGpu: LiveGpu = [null, null, null, null, "critical"];

function liveGpu(gpu: GpuStatus): LiveGpu {
  const { utilizationRatio, temperatureCelsius, memoryUsedBytes, memoryTotalBytes, powerWatts, state } = gpu;
  const memory =
    memoryUsedBytes === null || memoryTotalBytes === null ? null : memoryUsedBytes / memoryTotalBytes;
  return [
    percent(utilizationRatio),
    temperatureCelsius === null ? null : Math.round(temperatureCelsius),
    percent(memory),
    powerWatts === null ? null : Math.round(powerWatts),
    states[state],
  ];
}

function percent(ratio: number | null): number | null {
  return ratio === null ? null : Math.round(ratio * 100);
}
