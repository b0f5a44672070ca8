// core: pure
import { isAvailable, isGpuBusy } from "@ringrift/cluster-monitor/internal";
import { jobKey } from "@ringrift/jobs";
import { stateTone, worstFaultText } from "@ringrift/presentation/internal";
import type { GpuStatus, NodeHealth, Reading } from "@ringrift/protocol";
import { gpuNumbers, joinGpuFaults, type LiveHost } from "@ringrift/protocol/internal";
import { namedChecks } from "../first-run/named-checks.ts";
import { isSilent } from "./live-node.ts";

export type HostGpu = NonNullable<LiveHost["gpus"]>[number];

/** Smaller file systems, such as /boot, hold no job data. */
const largeBytes = 10 * 2 ** 30;

/** A node's current values. Stale values from a node that is not reporting are omitted. */
export function liveHost(node: NodeHealth, wallSeconds: number): LiveHost {
  const { id, state, gpus, resources, lastSeenSeconds } = node;
  const isUp = !isSilent(node);
  const checks = namedChecks(node);
  const [total] = readingsOf(node, "memory_total_bytes");
  const silentSince = lastSeenSeconds === null ? null : Math.round(wallSeconds - lastSeenSeconds);
  return {
    id,
    state,
    takesWork: isAvailable(node),
    fault: worstFaultText(joinGpuFaults(node.faults, gpus?.length ?? null)),
    silentSince: isUp || node.link === "alive" ? null : silentSince,
    model: modelText(gpus ?? []),
    gpus: gpus && hostGpus(node, gpus, wallSeconds),
    cpu: { cores: resources?.cpuCores ?? null, use: isUp ? (resources?.cpuUtilizationRatio ?? null) : null },
    memory: { totalBytes: total?.value ?? null, use: isUp ? (resources?.memoryUsedRatio ?? null) : null },
    disk: isUp ? fullestDisk(node) : null,
    checks: {
      passed: isUp ? checks.filter((check) => check.state === "healthy").length : 0,
      all: checks.length,
    },
  };
}

export function readingsOf({ checks }: NodeHealth, name: string): readonly Reading[] {
  return checks.flatMap(({ readings }) => readings.filter((each) => each.name === name));
}

/** "8 × H100 80GB HBM3", "2 × RTX 4090, 1 × T4". */
export function modelText(gpus: readonly GpuStatus[]): string {
  const names = gpus.map(({ name }) => name.replace(/^(NVIDIA |Tesla )?(GeForce )?/, ""));
  const known = [...new Set(names)].filter((name) => name !== "");
  // The name of a GPU that was lost before the agent started is unknown.
  if (known.length === 1) return `${gpus.length} × ${known[0]}`;
  return known.map((name) => `${names.filter((each) => each === name).length} × ${name}`).join(", ");
}

function fullestDisk(node: NodeHealth): LiveHost["disk"] {
  const byMount = (name: string): ReadonlyMap<string | undefined, number | null> =>
    new Map(readingsOf(node, name).map(({ labels, value }) => [labels.mount, value]));
  const [free, readOnly] = [byMount("filesystem_available_bytes"), byMount("filesystem_read_only")];
  const disks = [...byMount("filesystem_size_bytes")].flatMap(([mount = "", size]) => {
    const left = free.get(mount) ?? null;
    if (!size || left === null || readOnly.get(mount) === 1) return [];
    return { mount, size, use: Math.round(100 * (1 - left / size)) / 100, isLarge: size >= largeBytes };
  });
  const [first] = disks.sort(
    (a, b) =>
      Number(b.isLarge) - Number(a.isLarge) ||
      b.use - a.use ||
      b.size - a.size ||
      a.mount.localeCompare(b.mount),
  );
  return first === undefined ? null : { mount: first.mount, use: first.use };
}

export function hostGpus(node: NodeHealth, gpus: readonly GpuStatus[], wallSeconds: number): HostGpu[] {
  const numbers = gpuNumbers(gpus);
  return gpus
    .toSorted((a, b) => (a.busId < b.busId ? -1 : 1))
    .map((gpu, slot) => hostGpu(node, gpu, numbers.get(gpu.busId) ?? slot, wallSeconds));
}

const noValues = { use: null, celsius: null, watts: null, memoryBytes: null, isBusy: null } as const;

function hostGpu(node: NodeHealth, gpu: GpuStatus, number: number, wallSeconds: number): HostGpu {
  const { busId, memoryTotalBytes, utilizationRatio } = gpu;
  const faults = node.faults.filter(
    ({ subject, backSeconds }) => subject === `gpu:${busId}` && backSeconds === undefined,
  );
  const lost = faults.find(({ kind, severity }) => kind === "gpu_lost" && severity !== "info");
  const lostAt = lost === undefined ? null : Math.round(wallSeconds - lost.ageSeconds);
  const named = { busId, number, memoryTotalBytes, lostAt, isHot: false };
  if (isSilent(node)) return { ...named, ...noValues, tone: "unknown", remark: "", jobs: null };
  const tone = stateTone(gpu.state);
  const now = { ...named, tone, remark: tone === "ok" ? "" : gpu.reason, jobs: jobsOn(node, busId) };
  if (lost !== undefined) return { ...now, ...noValues };
  const { validation, isTestingLocally } = node.maintenance ?? {};
  return {
    ...now,
    isHot: faults.some(({ kind }) => kind === "gpu_overheating"),
    use: utilizationRatio === null ? null : Math.round(utilizationRatio * 100),
    celsius: gpu.temperatureCelsius,
    watts: gpu.powerWatts,
    memoryBytes: gpu.memoryUsedBytes,
    isBusy: isGpuBusy(gpu, node),
    ...(validation?.result === null || isTestingLocally ? { isValidating: true } : {}),
  };
}

/** The driver lists no process on a lost GPU, but its rank still names it. */
function jobsOn({ id, jobs, runs }: NodeHealth, busId: string): string[] | null {
  if (jobs === null) return null;
  const own = [
    ...jobs.filter(({ processes }) => processes.some(({ gpu }) => gpu === busId)),
    ...runs.filter(({ ranks }) => ranks.some(({ gpu, process }) => gpu === busId && process !== "ended")),
  ];
  return [...new Set(own.map((job) => jobKey(job, id)))];
}
