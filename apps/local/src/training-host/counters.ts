import type { Files } from "./file-tree.ts";
import { drives, infinibandTraffic, interfaces } from "./hardware.ts";

const cores = 192;
const ticksPerSecond = 100;
/** Share of the time in which a core works for programs, and for the kernel. */
const [userShare, systemShare] = [0.55, 0.1];
/** Interrupt lines: they make most of a large host's /proc/stat. */
const interrupts = " 0".repeat(2000);

/** Of a disk's request of 1 MiB. */
const sectors = 2048;

/** How much a host has done since its boot, each in seconds at the usual rate. */
export interface Usage {
  /** Of the processors. */
  readonly processing: number;
  /** Training data comes over the network and from the drives. */
  readonly loading: number;
  /** GPUs exchange their results over InfiniBand. */
  readonly exchanging: number;
  /** Checkpoints go to the drives. */
  readonly saving: number;
}

/** What the kernel has counted since a boot that was so many seconds ago. */
export function countersAt(uptimeSeconds: number, bootedAtSeconds: number, usage: Usage): Files {
  const total = Math.floor(uptimeSeconds * ticksPerSecond);
  const busy = usage.processing * ticksPerSecond;
  const [user, system] = [Math.floor(busy * userShare), Math.floor(busy * systemShare)];
  const line = (name: string, count: number): string =>
    `${name} ${user * count} 0 ${system * count} ${(total - user - system) * count} 0 0 0 0 0 0`;
  const reads = Math.floor(usage.loading * 50);
  const writes = Math.floor(uptimeSeconds + usage.saving * 400);
  const traffic = (packetsPerSecond: number): string => {
    const packets = Math.floor(uptimeSeconds * 100 + usage.loading * packetsPerSecond);
    return `${packets * 1400} ${packets} 0 0 0 0 0 0`;
  };
  const bothWays = `${traffic(20_000)} ${traffic(4000)}`;
  // 12 GB/s on each port, in units of 4 bytes.
  const words = Math.floor(usage.exchanging * 3e9);
  return {
    [infinibandTraffic]: words,
    "proc/uptime": `${uptimeSeconds.toFixed(2)} ${((uptimeSeconds * cores) / 3).toFixed(2)}`,
    "proc/stat": [
      line("cpu ", cores),
      ...Array.from({ length: cores }, (_, core) => line(`cpu${core}`, 1)),
      `intr ${total}${interrupts}`,
      `btime ${Math.floor(bootedAtSeconds)}`,
    ].join("\n"),
    "proc/diskstats": drives
      .map(
        (name, index) =>
          // Reads and writes, each with their sectors and milliseconds; then those that wait.
          ` 259 ${index} ${name}n1 ${reads} 0 ${reads * sectors} ${reads} ${writes} 0 ${writes * sectors} ${writes} 0 ${reads + writes} ${reads + writes}`,
      )
      .join("\n"),
    "proc/net/dev": [
      "Inter-|   Receive                                                |  Transmit",
      " face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed",
      ...interfaces.map((name) => `${name}: ${bothWays}`),
    ].join("\n"),
  };
}
