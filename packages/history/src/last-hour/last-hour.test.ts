import type { CheckReport, GpuStatus, NodeReport, Reading } from "@ringrift/protocol";
import type { SomeFacts } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { LastHour } from "./last-hour.ts";

/** A whole minute. All other times here are seconds after it. */
const start = 1_800_000_000;

type Run = Pick<CheckReport, "check"> & Partial<CheckReport>;
interface Sending extends Partial<Pick<NodeReport, "full" | "seq" | "startedAt">> {
  readonly ranAt?: number;
  readonly arrivesAt?: number;
  readonly clockAhead?: number;
}

/** A server's last hour, and an agent that reports to it. */
function createNode() {
  const hour = new LastHour();
  let seq = 0;
  function send(at: number, runs: readonly Run[], facts: SomeFacts = {}, sending: Sending = {}): void {
    const { ranAt = at, arrivesAt = at, clockAhead = 0, ...rest } = sending;
    const run = { state: "healthy", reason: "", details: {}, readings: [], durationSeconds: 0 } as const;
    const checks = runs.map((each) => ({ ...run, observedAt: start + ranAt + clockAhead, ...each }));
    seq += 1;
    const report = { full: false, seq, sentAt: start + at + clockAhead, version: "", startedAt: 1, checks };
    hour.take("a", { ...report, ...facts, ...rest }, start + arrivesAt);
  }
  function host(name: string, now: number, since?: number): readonly (readonly [number, unknown])[] {
    const series = hour.of("a", start + now, since).host.find((each) => each.name === name);
    return series?.at.map((at, index) => [at - start, series.values[index]] as const) ?? [];
  }
  return {
    hour,
    send,
    host,
    values: (name: string, now: number) => host(name, now).map(([, value]) => value),
    cpu: (at: number, use: number | null, sending?: Sending) =>
      send(at, [{ check: "cpu", readings: readingsOf({ cpu_utilization_ratio: use }) }], {}, sending),
    gpus: (at: number, gpus: readonly GpuStatus[] | null) => send(at, [gpuRun(gpus ?? [])], { gpus }),
  };
}

function readingsOf(values: Record<string, number | null>, labels = {}): readonly Reading[] {
  return Object.entries(values).map(([name, value]) => ({ name, labels, source: "", observedAt: 0, value }));
}

/** nvidia-smi numbers the GPUs that answer. */
function gpuRun(gpus: readonly GpuStatus[]): Run {
  const listed = gpus.filter(({ utilizationRatio }) => utilizationRatio !== null);
  const readings = listed.flatMap((each, index) => {
    const values = {
      gpu_utilization_ratio: each.utilizationRatio,
      gpu_memory_used_bytes: each.memoryUsedBytes,
      gpu_memory_total_bytes: each.memoryTotalBytes,
      gpu_temperature_celsius: each.temperatureCelsius,
      gpu_power_watts: each.powerWatts,
    };
    return readingsOf(values, { gpu: String(index) });
  });
  return { check: "gpu", readings, details: { gpus: listed.map(({ busId }, index) => ({ index, busId })) } };
}

function gpu(busId: string, use: number | null): GpuStatus {
  const known = <Value>(value: Value): Value | null => (use === null ? null : value);
  return {
    ...{ index: 0, uuid: "", busId, name: "", state: "healthy", reason: "" },
    utilizationRatio: use,
    memoryUsedBytes: known(60e9),
    memoryTotalBytes: known(80e9),
    temperatureCelsius: known(71),
    powerWatts: known(1180.4),
  };
}

function counters(check: string, name: string, label: string, values: Record<string, number>): Run {
  const readings = Object.entries(values).map(([key, value]): Reading => {
    const [device = "", direction = "receive"] = key.split(" ");
    return { name, labels: { [label]: device, direction }, source: "", observedAt: 0, value };
  });
  return { check, readings };
}
const disks = (values: Record<string, number>): Run =>
  counters("disk-io", "disk_read_bytes_total", "disk", values);
const interfaces = (values: Record<string, number>): Run =>
  counters("network", "network_bytes_total", "interface", values);
const ports = (values: Record<string, number>): Run =>
  counters("infiniband", "infiniband_bytes_total", "port", values);

describe("the runs of a check", () => {
  it("each have an entry, which is null where the run had no value", () => {
    const { cpu, send, host } = createNode();
    cpu(0, 0.1234);
    send(5, [
      { check: "memory", readings: readingsOf({ memory_total_bytes: 8, memory_available_bytes: 2 }) },
    ]);
    cpu(10, 0.1234);
    send(20, [{ check: "cpu", state: "unknown" }]);
    expect(host("cpuUse", 500)).toEqual([
      [0, 0.1234],
      [10, 0.1234],
      [20, null],
    ]);
    expect(host("memoryUse", 500)).toEqual([[5, 0.75]]);
    expect(host("cpuUse", 500, start + 10)).toEqual([[20, null]]);
  });

  it("count once, though a full report repeats them, also after the node's clock was set", () => {
    const { cpu, host } = createNode();
    cpu(0, 0.1);
    cpu(3, 0.1, { full: true, ranAt: 0, arrivesAt: 5 });
    cpu(6, 0.1, { full: true, ranAt: 0, clockAhead: 900 });
    cpu(8, 0.1, { full: true, ranAt: 0, clockAhead: -900 });
    expect(host("cpuUse", 9)).toEqual([[0, 0.1]]);
  });

  it("are not taken from a report that was overtaken, nor from an earlier start", () => {
    const { cpu, values } = createNode();
    cpu(10, 0.2, { seq: 7 });
    cpu(0, 0.1, { seq: 6, arrivesAt: 11 });
    cpu(20, 0.3, { seq: 1, startedAt: 2 });
    cpu(15, 0.9, { seq: 8, arrivesAt: 21 });
    expect(values("cpuUse", 30)).toEqual([0.2, 0.3]);
  });

  it("have the server's time, whatever the node's clock says and however long a report waited", () => {
    const { cpu, host } = createNode();
    const clockAhead = -86_400;
    cpu(2, 0.1, { clockAhead, ranAt: 0.7 });
    for (const at of [10, 20, 30]) cpu(at, 0.1, { clockAhead, arrivesAt: 35 });
    cpu(40, 0.1, { clockAhead });
    expect(host("cpuUse", 40).map(([at]) => at)).toEqual([0, 10, 20, 30, 40]);
  });

  it("follow a node's clock that was set back by a few seconds", () => {
    const { cpu, host } = createNode();
    cpu(0, 0.1);
    for (const at of [10, 20]) cpu(at, 0.1, { clockAhead: -4 });
    expect(host("cpuUse", 20).at(-1)).toEqual([20, 0.1]);
  });

  it("do not lie in the future after the server's clock was set back", () => {
    const { cpu, host } = createNode();
    cpu(1000, 0.1);
    cpu(1010, 0.2, { arrivesAt: 10 });
    expect(host("cpuUse", 10)).toEqual([[10, 0.2]]);
  });

  it("are kept for an hour, day after day", () => {
    const { cpu, host } = createNode();
    for (let at = 0; at <= 100_000; at += 10) cpu(at, (at % 1000) / 1000);
    expect(host("cpuUse", 100_000)).toEqual(
      Array.from({ length: 360 }, (_, index) => 96_410 + index * 10).map((at) => [at, (at % 1000) / 1000]),
    );
    expect(host("cpuUse", 103_595)).toEqual([[100_000, 0]]);
  });

  it("have one entry a second where the check runs more often", () => {
    const { cpu, host } = createNode();
    for (let at = 0; at < 100; at += 0.125) cpu(at, 1);
    expect(host("cpuUse", 100).map(([at]) => at)).toEqual(Array.from({ length: 101 }, (_, at) => at));
  });

  it("go with their node", () => {
    const { hour, cpu, values } = createNode();
    cpu(0, 0.1);
    hour.keepOnly(new Set(["a"]), start + 10);
    expect(values("cpuUse", 10)).toEqual([0.1]);
    hour.keepOnly(new Set(), start + 10);
    expect(values("cpuUse", 10)).toEqual([]);
  });

  it("are recorded for a new node after 20,000 others came and went", () => {
    const { hour, cpu, values } = createNode();
    const report = { full: true, seq: 1, sentAt: start, version: "", startedAt: 1, checks: [], gpus: null };
    for (let node = 1; node <= 20_000; node += 1) {
      hour.take(`gone-${node}`, report, start);
      if (node % 1000 === 0) hour.keepOnly(new Set(), start);
    }
    cpu(0, 0.1);
    expect(values("cpuUse", 10)).toEqual([0.1]);
  });
});

describe("GPUs", () => {
  it("have use, temperature, memory and watts, and null where nvidia-smi gave nothing", () => {
    const { hour, gpus } = createNode();
    gpus(0, [gpu("b", 0.99)]);
    gpus(30, null);
    expect(hour.of("a", start + 30).gpus).toEqual([
      {
        busId: "b",
        at: [start, start + 30],
        use: [99, null],
        celsius: [71, null],
        memory: [75, null],
        watts: [1180, null],
      },
    ]);
  });

  it("get no old value where the report that told of their loss never came", () => {
    const { hour, gpus, send } = createNode();
    gpus(0, [gpu("b", 0.9), gpu("c", 0.2)]);
    send(60, [gpuRun([gpu("c", 0.2)])]);
    expect(hour.of("a", start + 60).gpus.map(({ use }) => use)).toEqual([
      [90, null],
      [20, 20],
    ]);
  });

  it("keep their past and their place when one is lost, goes or comes", () => {
    const { hour, gpus } = createNode();
    const uses = (now: number): unknown =>
      hour.of("a", start + now).gpus.map(({ busId, use }) => [busId, ...use]);
    gpus(0, [gpu("b", 0.1), gpu("c", 0.2), gpu("d", 0.3)]);
    gpus(30, [gpu("c", null), gpu("b", 0.1)]);
    gpus(60, [gpu("c", null), gpu("a", 0), gpu("b", 0.1)]);
    expect(uses(60)).toEqual([
      ["a", null, null, 0],
      ["b", 10, 10, 10],
      ["c", 20, null, null],
      ["d", 30, null, null],
    ]);
    expect(uses(3640)).toEqual([
      ["a", 0],
      ["b", 10],
      ["c", null],
    ]);
  });

  it("have one value a minute too, the newest last, with gaps where the node did not report", () => {
    const { hour, gpus } = createNode();
    const use = (now: number) => hour.gpuMinutes("a", start + now)[0]?.use;
    for (let at = 20; at < 90 * 60; at += 30) gpus(at, [gpu("b", Math.floor(at / 60) / 100)]);
    expect(use(90 * 60 - 1)).toEqual(Array.from({ length: 60 }, (_, index) => index + 30));
    expect(use(90 * 60 + 5)?.slice(-3)).toEqual([88, 89, 89]);
    expect(use(91 * 60)?.slice(-3)).toEqual([89, null, null]);
  });
});

describe("the rate of disks", () => {
  it("is what was read and written, without devices that lie over others", () => {
    const { hour, send, values } = createNode();
    for (const at of [0, 15]) {
      const bytes = at * 1e6;
      const read = disks({ nvme0n1: bytes, sda: bytes, md0: bytes, "dm-3": bytes, rbd0p1: bytes });
      const written = counters("disk-io", "disk_written_bytes_total", "disk", { sda: bytes });
      send(at, [{ check: "disk-io", readings: [...(read.readings ?? []), ...(written.readings ?? [])] }]);
    }
    expect(values("diskRate", 15)).toEqual([null, 3e6]);
    expect(hour.rate("a", "diskRate", start + 20)).toBe(3e6);
    expect(hour.rate("a", "diskRate", start + 300)).toBeNull();
  });

  it("has no spike when a disk comes or goes, a counter goes back, the host boots or its clock is set", () => {
    const { send, values } = createNode();
    send(0, [disks({ sda: 5000 })]);
    send(10, [disks({ sda: 6000, sdb: 9e12 })]);
    send(20, [disks({ sda: 7000 })]);
    send(30, [disks({ sda: 10 })]);
    send(40, [disks({ sda: 1010 })], {}, { clockAhead: -9, arrivesAt: 40 });
    send(50, [disks({ sda: 9e12 })], {}, { startedAt: 2 });
    send(2000, [disks({ sda: 10e12 })], {}, { startedAt: 2 });
    expect(values("diskRate", 2000)).toEqual([null, 100, 100, null, null, null, null]);
  });
});

describe("the rate of the network", () => {
  const ofInterfaces = (at: number, names: readonly string[]): Run =>
    interfaces(Object.fromEntries(names.map((name) => [name, at * 1e9])));

  it("is what was received and sent, without bonds, VLANs, bridges and the ends of containers", () => {
    const { send, values } = createNode();
    const names = ["eth0", "eth0 transmit", "ib0", "bond0", "eth0.7", "br-1f", "docker0", "veth12"];
    for (const at of [0, 30]) send(at, [ofInterfaces(at, names), ports({})]);
    expect(values("networkRate", 30)).toEqual([null, 3e9]);
  });

  it("holds InfiniBand ports in the place of IP over them, and is unknown while they are", () => {
    const { send, values } = createNode();
    for (const at of [0, 30])
      send(at, [ofInterfaces(at, ["eth0", "ibp24s0"]), ports({ "mlx5_0/1": at * 399e9 })]);
    send(60, [ofInterfaces(60, ["eth0", "ibp24s0"]), { check: "infiniband", state: "unknown" }]);
    expect(values("networkRate", 60)).toEqual([null, 400e9, null]);
  });

  it("is that of the ports on a node without interfaces", () => {
    const { send, values } = createNode();
    for (const at of [0, 30])
      send(at, [{ check: "network", state: "not_applicable" }, ports({ "mlx5_0/1": at * 1e9 })]);
    expect(values("networkRate", 30)).toEqual([null, 1e9]);
  });
});
