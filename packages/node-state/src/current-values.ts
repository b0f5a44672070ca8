// core: pure

import { stateText } from "@ringrift/presentation/internal";
import type { CheckReport, Fault, GpuStatus, NodeHealth, NodeJob } from "@ringrift/protocol";
import { cachedByIdentity, gpuIndexOf, maxReasonLength } from "@ringrift/protocol/internal";

/** The fields that contain a node's measurements. */
type NodeValues = Pick<NodeHealth, "gpus" | "jobs" | "resources" | "checks">;

/** Their readings come from nvidia-smi. Those of the kernel log count errors, also of a lost GPU. */
const smiChecks: ReadonlySet<string> = new Set(["gpu", "gpu-memory"]);

const noValues = {
  utilizationRatio: null,
  memoryUsedBytes: null,
  memoryTotalBytes: null,
  temperatureCelsius: null,
  powerWatts: null,
} as const;

/**
 * The values of a node without those of its lost GPUs. The kernel log and the PCI bus show a loss
 * before nvidia-smi runs again.
 *
 * A lost GPU keeps its name, its bus id and its counts of errors. `formerIndex` is the number that it had.
 */
export function withoutLostGpus(values: NodeValues, faults: readonly Fault[]): NodeValues {
  const losses = faults.filter(({ kind }) => kind === "gpu_lost");
  if (losses.length === 0 || values.gpus === null) return values;
  const lostUuids = new Set<string | undefined>();
  const gpus = values.gpus.map((gpu) => {
    const own = losses.filter(({ subject }) => subject === `gpu:${gpu.busId}`);
    const loss = own.find(({ severity }) => severity !== "info") ?? own[0];
    if (loss === undefined) return gpu;
    lostUuids.add(gpu.uuid);
    return asLost(gpu, loss);
  });
  return {
    gpus,
    jobs: withoutMemory(values.jobs, (busId) => losses.some(({ subject }) => subject === `gpu:${busId}`)),
    resources: values.resources && { ...values.resources, gpuUtilizationRatio: meanUtilization(gpus) },
    checks: values.checks.map((check) =>
      smiChecks.has(check.check) ? withoutGpus(check, lostUuids) : check,
    ),
  };
}

/** The readings are filtered when they are read: creating them costs more than composing 100 nodes. */
function withoutGpus(original: CheckReport, uuids: ReadonlySet<string | undefined>): CheckReport {
  const { check, state, reason, details, observedAt, durationSeconds } = original;
  return {
    ...{ check, state, reason, details, observedAt, durationSeconds },
    get readings() {
      return original.readings.filter(({ labels }) => !uuids.has(labels.uuid));
    },
  };
}

/** For a node that is not reporting: its components stay known, and their measurements do not. */
export function withoutOldValues({ gpus, jobs, resources, checks }: NodeValues): NodeValues {
  return {
    gpus: gpus?.map((gpu) => ({ ...gpu, ...noValues })) ?? null,
    jobs: jobs && oldJobs(jobs),
    resources: resources && {
      cpuCores: resources.cpuCores,
      cpuUtilizationRatio: null,
      memoryUsedRatio: null,
      gpuUtilizationRatio: null,
    },
    checks: checks.map(oldCheck),
  };
}

/** Nodes are composed every second, and thousands of them can be offline at once. */
const oldCheck = cachedByIdentity(asOld);
const oldJobs = cachedByIdentity((jobs: readonly NodeJob[]) => withoutMemory(jobs, () => true));

function asOld(check: CheckReport): CheckReport {
  if (check.state === "not_applicable") return check;
  return {
    ...check,
    state: "unknown",
    reason: `The last result was ${stateText(check.state)}: ${check.reason}`.slice(0, maxReasonLength),
    details: {},
    // The cluster's total memory includes unresponsive nodes.
    readings:
      check.check === "memory" ? check.readings.filter(({ name }) => name === "memory_total_bytes") : [],
  };
}

function withoutMemory(jobs: NodeValues["jobs"], isUnknown: (busId: string) => boolean): NodeValues["jobs"] {
  return (
    jobs?.map((job) => ({
      ...job,
      processes: job.processes.map((one) => (isUnknown(one.gpu) ? { ...one, memoryBytes: null } : one)),
    })) ?? null
  );
}

function asLost(gpu: GpuStatus, loss: Fault): GpuStatus {
  const { severity, summary } = loss;
  const formerIndex = gpu.formerIndex ?? gpu.index ?? gpuIndexOf(loss);
  const lost = { ...gpu, ...noValues, ...(formerIndex === undefined ? {} : { formerIndex }) };
  if (gpu.state === "unhealthy") return lost;
  // A loss that is not confirmed may be a reset.
  return { ...lost, state: severity === "info" ? "unknown" : "unhealthy", reason: summary };
}

function meanUtilization(gpus: readonly GpuStatus[]): number | null {
  const ratios = gpus.flatMap(({ utilizationRatio }) => utilizationRatio ?? []);
  return ratios.length === 0 ? null : ratios.reduce((sum, ratio) => sum + ratio, 0) / ratios.length;
}
