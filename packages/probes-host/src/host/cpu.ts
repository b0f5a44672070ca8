import { join } from "node:path";
import {
  badInput,
  type Check,
  fieldsOf,
  type Host,
  type Judgement,
  parseCount,
  percent,
  reading,
  requireKernelFile,
  type Started,
} from "@ringrift/probe-kit/internal";
import { advise } from "@ringrift/protocol/internal";
import { sampler } from "./sample.ts";

/** Time since boot in ticks, summed over all cores. */
export interface CpuTimes {
  readonly busyTicks: number;
  readonly stealTicks: number;
  readonly totalTicks: number;
  readonly cores: number;
}

/** @throws ProbeError when the text is not a /proc/stat. */
export function parseCpuTimes(text: string): CpuTimes {
  const lines = text.split("\n");
  const [label, ...fields] = fieldsOf(lines.find((line) => line.startsWith("cpu ")) ?? "");
  // user nice system idle iowait irq softirq steal; guest time is already in user and nice.
  const ticks = fields.slice(0, 8).map(parseCount);
  const [user, nice, system, idle, iowait = 0, irq = 0, softirq = 0, steal = 0] = ticks;
  const known = [user, nice, system, idle, iowait, irq, softirq, steal];
  const cores = lines.filter((line) => /^cpu\d+ /.test(line)).length;
  if (label !== "cpu" || cores === 0 || known.some((value) => typeof value !== "number")) {
    throw badInput("/proc/stat", "a `cpu` line with at least 4 numbers, followed by one line per core");
  }
  const totalTicks = sum(known);
  return { busyTicks: totalTicks - sum([idle, iowait]), stealTicks: steal ?? 0, totalTicks, cores };
}

function sum(values: readonly (number | null | undefined)[]): number {
  return values.reduce<number>((total, value) => total + (value ?? 0), 0);
}

/** Share of time that cores worked between two samples, 0-1; null when no time passed or the counters went back. */
export function cpuUtilization(before: CpuTimes, after: CpuTimes): number | null {
  return share(after.busyTicks - before.busyTicks, after.totalTicks - before.totalTicks);
}

function share(part: number, whole: number): number | null {
  return whole > 0 && part >= 0 ? Math.min(1, part / whole) : null;
}

/** A busy processor is doing its work, so no utilisation is ill; only an unmeasured one is unknown. */
export function judgeCpu(before: CpuTimes, after: CpuTimes): Judgement {
  const utilization = cpuUtilization(before, after);
  const steal = share(after.stealTicks - before.stealTicks, after.totalTicks - before.totalTicks);
  const measures = [
    { name: "cpu_utilization_ratio", value: utilization },
    { name: "cpu_steal_ratio", value: steal },
    { name: "cpu_cores", value: after.cores },
  ];
  const details = { cores: after.cores, utilizationRatio: utilization, stealRatio: steal };
  if (utilization === null) {
    return {
      faults: [],
      absence: "unknown",
      reason: "CPU counters did not advance between samples",
      remedy: [
        advise.task(
          "Check that /proc/stat changes between reads. It is static in a snapshot or a frozen container.",
        ),
      ],
      details,
      measures,
    };
  }
  return {
    faults: [],
    reason: `${percent(utilization)} utilization across ${after.cores} cores`,
    details,
    measures,
  };
}

export const cpuCheck: Check<Pick<Host, "procRoot">> = {
  name: "cpu",
  title: "CPU",
  reads: "/proc/stat (2 samples): CPU utilization",
  notes: "High CPU utilization is not a fault.",
  intervalSeconds: 10,
  timeoutSeconds: 5,
  cost: "under 0.1 ms",
  faults: [],
  readings: [
    reading("cpu_utilization_ratio", "fraction of CPU time excluding idle and I/O wait"),
    reading("cpu_steal_ratio", "fraction of CPU time stolen by the hypervisor"),
    reading("cpu_cores", "number of online CPU cores"),
  ],
  start,
};

function start({ procRoot }: Pick<Host, "procRoot">): Started {
  const read = sampler(async (signal) =>
    parseCpuTimes(await requireKernelFile(join(procRoot, "stat"), signal)),
  );
  return {
    async check(signal) {
      const { before, after } = await read(signal);
      return {
        judgement: judgeCpu(before, after),
        resources: { cpuCores: after.cores, cpuUtilizationRatio: cpuUtilization(before, after) },
      };
    },
  };
}
