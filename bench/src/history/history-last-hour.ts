import { gpuRun } from "@ringrift/e2e/gpu-run";
import { LastHour } from "@ringrift/history";
import type { CheckReport, GpuStatus, Reading } from "@ringrift/protocol";

/** What the last hour of nodes with 8 GPUs costs a server: `node --expose-gc history-last-hour.ts NODES` prints it. */
export interface LastHourCost {
  readonly bytes: number;
  /** For all reports of an hour. */
  readonly cpuSeconds: number;
}

const nodes = Array.from({ length: Number(process.argv[2]) }, (_, index) => `gpu-${index}`);
const eight = [0, 1, 2, 3, 4, 5, 6, 7];
const gpus = eight.map(
  (index): GpuStatus => ({
    ...{ index, uuid: "", busId: `0000:1${index}:00.0`, name: "", state: "healthy", reason: "" },
    ...{
      utilizationRatio: 0.9,
      memoryUsedBytes: 6e10,
      memoryTotalBytes: 8e10,
      temperatureCelsius: 70,
      powerWatts: 600,
    },
  }),
);

/** The checks that run in this second, each at its own interval. */
function checksAt(observedAt: number): readonly CheckReport[] {
  const counters = (name: string, label: string, device: string, direction = ""): readonly Reading[] =>
    eight.map((index) => {
      const labels = { [label]: `${device}${index}`, direction };
      return { name, labels, source: "", observedAt, value: observedAt * 1e6 };
    });
  const both = (name: string, label: string, device: string): readonly Reading[] =>
    ["receive", "transmit"].flatMap((direction) => counters(name, label, device, direction));
  const checks: readonly (readonly [string, number, readonly Reading[]])[] = [
    ["cpu", 10, []],
    ["memory", 10, []],
    [
      "disk-io",
      15,
      ["read", "written"].flatMap((way) => counters(`disk_${way}_bytes_total`, "disk", "nvme0n")),
    ],
    ["network", 30, both("network_bytes_total", "interface", "eth")],
    ["infiniband", 30, both("infiniband_bytes_total", "port", "mlx5_")],
  ];
  const run = { state: "healthy", reason: "", details: {}, observedAt, durationSeconds: 0 } as const;
  return checks.flatMap(([check, seconds, readings]) =>
    observedAt % seconds === 0 ? { ...run, check, readings } : [],
  );
}

function usedBytes(): number {
  // The second run waits until the first one has freed its arrays.
  gc?.();
  gc?.();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

const start = 1_800_000_000;
const before = usedBytes();
const cpuBefore = process.cpuUsage();
const lastHour = new LastHour();
for (let now = start; now <= start + 3600; now += 5) {
  const checks = [...checksAt(now), ...(now % 30 === 0 ? [gpuRun(gpus, now)] : [])];
  const facts = now % 30 === 0 ? { gpus } : {};
  const report = { full: false, seq: now, sentAt: now, version: "", startedAt: start, checks, ...facts };
  if (checks.length > 0) for (const node of nodes) lastHour.take(node, report, now);
}
const { user, system } = process.cpuUsage(cpuBefore);
const cost: LastHourCost = { bytes: usedBytes() - before, cpuSeconds: (user + system) / 1e6 };
if (lastHour.of("gpu-0", start + 3600).gpus[7]?.use.filter(Boolean).length !== 120)
  throw new Error("the last hour is incomplete");
console.log(JSON.stringify(cost));
