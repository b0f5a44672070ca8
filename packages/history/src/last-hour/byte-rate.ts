// core: pure
import type { CheckReport, Reading } from "@ringrift/protocol";
import { readingsNamed } from "@ringrift/protocol/internal";

/** Counters of bytes, by device and direction. */
export type Counters = ReadonlyMap<string, number>;

/** When a check ran, in seconds since 1970. */
export interface RunTime {
  /** By the server's clock. */
  readonly at: number;
  /** By the node's clock. */
  readonly observedAt: number;
  /** As `at`, and later by the time that its report was on the way. */
  readonly heardAt: number;
}

/** Devices whose bytes also pass a disk below them, and the partitions that agents do not leave out. */
const overDisks = /^(?:md[\d_]|dm-\d|bcache\d|drbd\d|zd\d|dasd[a-z]+\d)|\dp\d+$/;
/** Agents leave these out themselves, unless they cannot read /sys. A dot or a colon marks a VLAN or an alias. */
const overInterfaces =
  /^(?:bond|team|br|virbr|vmbr|docker|veth|vlan|macvlan|vxlan|cni|flannel|cali|cilium|lxc|tun|tap|wg|tailscale|ovs)|[.:]/;
/** IP over InfiniBand: `ib0`, `ibp24s0`. The counters of the port hold its bytes too. */
const overInfiniband = /^ib/;
/** An average over a longer time says little about now. */
const maxGapSeconds = 600;
const counterNames: ReadonlySet<string> = new Set([
  "disk_read_bytes_total",
  "disk_written_bytes_total",
  "network_bytes_total",
  "infiniband_bytes_total",
]);

export function diskCounters(check: CheckReport): Counters {
  return countersOf(check, ({ name, labels: { disk = "" } }) => {
    if (overDisks.test(disk)) return null;
    if (name === "disk_read_bytes_total") return `${disk} r`;
    return name === "disk_written_bytes_total" ? `${disk} w` : null;
  });
}

/** RoCE passes the kernel by, so an Ethernet interface counts beside the port of the same adapter. */
export function interfaceCounters(check: CheckReport, countsInfiniband: boolean): Counters {
  return countersOf(check, ({ name, labels: { interface: device = "", direction } }) => {
    if (name !== "network_bytes_total" || overInterfaces.test(device)) return null;
    return countsInfiniband && overInfiniband.test(device) ? null : `${device} ${direction}`;
  });
}

export function infinibandCounters(check: CheckReport): Counters {
  return countersOf(check, ({ name, labels: { port, direction } }) =>
    name === "infiniband_bytes_total" ? `${port} ${direction}` : null,
  );
}

function countersOf(check: CheckReport, keyOf: (reading: Reading) => string | null): Counters {
  const counters = new Map<string, number>();
  for (const reading of readingsNamed(check, counterNames)) {
    const key = keyOf(reading);
    if (key !== null && reading.value !== null) counters.set(key, reading.value);
  }
  return counters;
}

/** Makes bytes per second of the counters of one check. */
export class ByteRate {
  /** One text takes a fraction of the memory of a map. */
  #keys = "";
  #values: readonly number[] = [];
  #time: RunTime | null = null;

  /**
   * The sum over the devices since the run before. A counter that is new or went back is left out.
   *
   * @returns null where no counter can be compared
   */
  next(counters: Counters, time: RunTime): number | null {
    const before = this.#time;
    let bytes: number | null = null;
    for (const [index, key] of this.#keys.split("\n").entries()) {
      const more = (counters.get(key) ?? Number.NaN) - (this.#values[index] ?? Number.NaN);
      if (more >= 0) bytes = (bytes ?? 0) + more;
    }
    this.#keys = [...counters.keys()].join("\n");
    this.#values = [...counters.values()];
    this.#time = time;
    if (before === null || bytes === null) return null;
    const seconds = time.observedAt - before.observedAt;
    // The node's clock was set back, which would give a spike, or the report was very late.
    if (time.heardAt - before.heardAt > seconds * 1.5) return null;
    return seconds > 0 && seconds <= maxGapSeconds ? bytes / seconds : null;
  }
}
