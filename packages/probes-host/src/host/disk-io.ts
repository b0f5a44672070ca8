import { join } from "node:path";
import {
  badInput,
  type Check,
  fieldsOf,
  type Host,
  type Judgement,
  type Measure,
  parseCount,
  reading,
  requireKernelFile,
  type Started,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { sampler } from "./sample.ts";

/** Counters of one block device since boot. */
export interface DiskCounters {
  readonly reads: number;
  readonly bytesRead: number;
  readonly readMs: number;
  readonly writes: number;
  readonly bytesWritten: number;
  readonly writeMs: number;
  /** Requests that wait now. */
  readonly inFlight: number;
  readonly busyMs: number;
}

export interface DiskSample {
  readonly disks: ReadonlyMap<string, DiskCounters>;
  readonly atSeconds: number;
  /** Disks on which requests wait and none is finished, with the time since when. */
  readonly stillSince: ReadonlyMap<string, number>;
}

/** The kernel counts sectors of 512 bytes whatever the disk's own are. */
const sectorBytes = 512;
/** Mean time of a request from which a disk is slow, and how many it takes to say so. */
export const slow = { seconds: 0.5, requests: 20 };
/** A disk that finishes nothing for this long while requests wait may have stalled; the second look is 15 s later. */
const stalledSeconds = 15;
const maxDisks = 64;

// Parts of disks, memory and images: what they do shows on the disk below them.
const noDisk =
  /^(?:loop|ram|zram|sr|fd)\d|^(?:sd|vd|hd|xvd)[a-z]+\d|^(?:nvme\d+n\d+|mmcblk\d+)p\d|^nvme\d+c\d/;

const deviceName = /^\s*\d+\s+\d+\s+(\S+)\s/;

/** @throws ProbeError when no line has the form of /proc/diskstats. */
export function parseDisks(text: string): Map<string, DiskCounters> {
  const disks = new Map<string, DiskCounters>();
  let lines = 0;
  for (const line of text.split("\n")) {
    const name = deviceName.exec(line)?.[1];
    if (name === undefined || (lines > 0 && noDisk.test(name))) continue;
    const fields = fieldsOf(line).slice(3);
    const numbers = fields.slice(0, 10).map(parseCount);
    if (numbers.length < 10 || numbers.includes(null)) continue;
    lines += 1;
    const [
      reads = 0,
      ,
      sectorsRead = 0,
      readMs = 0,
      writes = 0,
      ,
      sectorsWritten = 0,
      writeMs = 0,
      inFlight = 0,
      busyMs = 0,
    ] = numbers.map((value) => value ?? 0);
    if (noDisk.test(name) || reads + writes === 0 || disks.size >= maxDisks) continue;
    disks.set(name, {
      reads,
      bytesRead: sectorsRead * sectorBytes,
      readMs,
      writes,
      bytesWritten: sectorsWritten * sectorBytes,
      writeMs,
      inFlight,
      busyMs,
    });
  }
  if (lines === 0 && text.trim() !== "")
    throw badInput("/proc/diskstats", "one line per device with at least 10 counters");
  return disks;
}

/** The next sample after `before`; null for the first one. */
export function diskSample(
  before: DiskSample | null,
  disks: ReadonlyMap<string, DiskCounters>,
  atSeconds: number,
): DiskSample {
  const stillSince = new Map<string, number>();
  for (const [disk, now] of disks) {
    const then = before?.disks.get(disk);
    if (before === null || then === undefined || then.inFlight === 0 || now.inFlight === 0) continue;
    if (workBetween(then, now)?.requests === 0)
      stillSince.set(disk, before.stillSince.get(disk) ?? before.atSeconds);
  }
  return { disks, atSeconds, stillSince };
}

/** Judges what each disk did between two samples; a disk that is merely busy does its work. */
export function judgeDiskIo(before: DiskSample, after: DiskSample): Judgement {
  if (after.disks.size === 0)
    return { faults: [], absence: "not_applicable", reason: "no block devices with I/O activity" };
  const seconds = after.atSeconds - before.atSeconds;
  const faults: Fault[] = [];
  const measures: Measure[] = [];
  for (const [disk, now] of after.disks) {
    const then = before.disks.get(disk);
    const work = then === undefined ? null : workBetween(then, now);
    measures.push(...measuresOf(disk, now, work, seconds));
    if (then === undefined || work === null) continue;
    const subject = `disk:${disk}`;
    const stillSeconds = Math.round(after.atSeconds - (after.stillSince.get(disk) ?? after.atSeconds));
    if (stillSeconds >= stalledSeconds) {
      const summary = `Disk ${disk} is hung: 0 of ${now.inFlight} requests completed in ${stillSeconds} s`;
      faults.push(createFault("disk_hung", subject, summary));
    } else if (work.requests >= slow.requests && work.meanSeconds > slow.seconds) {
      const summary = `Disk ${disk} is slow: average latency ${work.meanSeconds.toFixed(1)} s`;
      faults.push(createFault("disk_slow", subject, summary));
    }
  }
  const disks = after.disks.size === 1 ? "1 disk" : `${after.disks.size} disks`;
  return { faults, reason: `${disks} with normal latency`, measures };
}

interface Work {
  readonly requests: number;
  readonly meanSeconds: number;
  readonly busyMs: number;
}

/** Null when a counter went back, as after a device was replaced. */
function workBetween(then: DiskCounters, now: DiskCounters): Work | null {
  const requests = now.reads - then.reads + now.writes - then.writes;
  const waitedMs = now.readMs - then.readMs + now.writeMs - then.writeMs;
  const busyMs = now.busyMs - then.busyMs;
  if (requests < 0 || waitedMs < 0 || busyMs < 0) return null;
  return { requests, meanSeconds: requests === 0 ? 0 : waitedMs / requests / 1000, busyMs };
}

function measuresOf(disk: string, now: DiskCounters, work: Work | null, seconds: number): Measure[] {
  const labels = { disk };
  const idle = work !== null && work.requests === 0 ? { absence: "not_applicable" as const } : {};
  return [
    { name: "disk_read_bytes_total", labels, value: now.bytesRead },
    { name: "disk_written_bytes_total", labels, value: now.bytesWritten },
    { name: "disk_reads_completed_total", labels, value: now.reads },
    { name: "disk_writes_completed_total", labels, value: now.writes },
    { name: "disk_requests_in_flight", labels, value: now.inFlight },
    {
      name: "disk_request_mean_seconds",
      labels,
      value: work === null || work.requests === 0 ? null : work.meanSeconds,
      ...idle,
    },
    {
      name: "disk_busy_ratio",
      labels,
      value: work === null || seconds <= 0 ? null : Math.min(1, work.busyMs / 1000 / seconds),
    },
  ];
}

export const diskIoCheck: Check<Pick<Host, "procRoot" | "nowSeconds">> = {
  name: "disk-io",
  title: "Disk latency",
  reads: "/proc/diskstats (2 samples): request latency per disk",
  intervalSeconds: 15,
  timeoutSeconds: 5,
  cost: "under 0.1 ms",
  faults: ["disk_hung", "disk_slow"],
  readings: [
    reading("disk_reads_completed_total", "disk reads completed since boot", "disk"),
    reading("disk_writes_completed_total", "disk writes completed since boot", "disk"),
    reading("disk_read_bytes_total", "bytes read from a disk since boot", "disk"),
    reading("disk_written_bytes_total", "bytes written to a disk since boot", "disk"),
    reading("disk_requests_in_flight", "disk requests in flight", "disk"),
    reading("disk_request_mean_seconds", "mean disk request latency since the previous run", "disk"),
    reading("disk_busy_ratio", "fraction of time the disk was busy since the previous run", "disk"),
  ],
  start,
};

function start({ procRoot, nowSeconds }: Pick<Host, "procRoot" | "nowSeconds">): Started {
  let last: DiskSample | null = null;
  const read = sampler<DiskSample>(async (signal) => {
    const disks = parseDisks(await requireKernelFile(join(procRoot, "diskstats"), signal));
    last = diskSample(last, disks, nowSeconds());
    return last;
  });
  return {
    async check(signal) {
      const { before, after } = await read(signal);
      return { judgement: judgeDiskIo(before, after) };
    },
  };
}
