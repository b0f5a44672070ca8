// core: pure
import type { CheckReport, NodeHour, NodeReport } from "@ringrift/protocol";
import { nodeSeries } from "../store/series-catalog.ts";
import { ByteRate, diskCounters, infinibandCounters, interfaceCounters, type RunTime } from "./byte-rate.ts";
import { GpuRuns } from "./gpu-runs.ts";
import { type Column, HourTable } from "./hour-table.ts";
import { ReportClock } from "./report-clock.ts";
import { cpuUse, gpuValues, memoryUse } from "./run-values.ts";

const ratio: readonly Column[] = [
  { bytes: 2, encode: (value) => value * 10_000, decode: (stored) => stored / 10_000 },
];
/** Three digits of any rate up to 100 TB/s. */
const rate: readonly Column[] = [
  {
    bytes: 2,
    encode: (value) => Math.log1p(value) * 2000,
    decode: (stored) => Math.round(Number(Math.expm1(stored / 2000).toPrecision(3))),
  },
];

/** The checks that have values. InfiniBand comes before the network, whose rate holds it. */
export const checkNames: readonly string[] = ["gpu", "cpu", "memory", "disk-io", "infiniband", "network"];
const hostNames = ["cpuUse", "memoryUse", "diskRate", "networkRate"] as const;
type HostName = (typeof hostNames)[number];

/** The runs of one node's checks in the last hour. */
export class NodeRuns {
  readonly clock: ReportClock = new ReportClock();
  readonly gpus: GpuRuns = new GpuRuns();
  readonly #host: Readonly<Record<HostName, HourTable>> = {
    cpuUse: new HourTable(ratio),
    memoryUse: new HourTable(ratio),
    diskRate: new HourTable(rate),
    networkRate: new HourTable(rate),
  };
  #rates = newRates();
  /** Of the last run; null where it is unknown, and undefined for a node without such counters. */
  #infinibandRate: number | null | undefined;

  take(report: NodeReport, wallSeconds: number): void {
    const order = this.clock.take(report, wallSeconds);
    if (order === "old") return;
    if (order === "first") {
      // The host may have booted, and its counters may have passed their old values since.
      this.#rates = newRates();
      this.#infinibandRate = undefined;
    }
    if (report.gpus)
      this.gpus.list(
        report.gpus.map(({ busId }) => busId),
        wallSeconds,
      );
    for (const name of checkNames) {
      const check = report.checks.find((each) => each.check === name);
      const run = check === undefined ? null : this.clock.newRun(check);
      if (check !== undefined && run !== null) this.#add(check, run);
    }
  }

  hostAfter(seconds: number): NodeHour["host"] {
    return hostNames.map((name) => {
      const { at, column } = this.#host[name].after(seconds);
      return { name, unit: nodeSeries[name].unit, at, values: column(0) };
    });
  }

  /** The value of the last run, if that was after `seconds`. */
  newest(name: HostName, seconds: number): number | null {
    return this.#host[name].newest(seconds);
  }

  #add(found: CheckReport, run: RunTime): void {
    const { check, state } = found;
    const add = (name: HostName, value: number | null): void => this.#host[name].add(run.at, [value]);
    if (check === "gpu") this.gpus.add(run.at, gpuValues(found));
    else if (check === "cpu") add("cpuUse", cpuUse(found));
    else if (check === "memory") add("memoryUse", memoryUse(found));
    else if (check === "disk-io") add("diskRate", this.#rates.disks.next(diskCounters(found), run));
    else if (check === "network") add("networkRate", this.#networkRate(found, run));
    else {
      const counters = infinibandCounters(found);
      const hasFailed = state === "unknown" && this.#infinibandRate !== undefined;
      const value = this.#rates.ports.next(counters, run);
      this.#infinibandRate = counters.size > 0 || hasFailed ? value : undefined;
    }
  }

  /** Unknown while one of its two parts is: the other one alone may be a thousandth of it. */
  #networkRate(found: CheckReport, run: RunTime): number | null {
    const ports = this.#infinibandRate;
    const counters = interfaceCounters(found, ports !== undefined);
    const interfaces = this.#rates.interfaces.next(counters, run);
    if (ports === undefined) return interfaces;
    if (counters.size === 0 && found.state !== "unknown") return ports;
    return ports === null || interfaces === null ? null : ports + interfaces;
  }
}

function newRates(): Readonly<Record<"disks" | "interfaces" | "ports", ByteRate>> {
  return { disks: new ByteRate(), interfaces: new ByteRate(), ports: new ByteRate() };
}
