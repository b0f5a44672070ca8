// core: pure

import { createFault, type Fault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";

/** Counters of sysfs that show a bad cable, port or switch, with the name of their reading. */
export const faultCounters = {
  symbol_error: "infiniband_symbol_errors_total",
  link_error_recovery: "infiniband_link_recoveries_total",
  link_downed: "infiniband_link_downs_total",
  port_rcv_errors: "infiniband_receive_errors_total",
  port_xmit_discards: "infiniband_transmit_discards_total",
  local_link_integrity_errors: "infiniband_link_integrity_errors_total",
} as const;
export type FaultCounter = keyof typeof faultCounters;
export const faultNames = Object.keys(faultCounters) as FaultCounter[];
export type FaultCounts = Readonly<Partial<Record<FaultCounter, number>>>;

/** New bit errors between two runs from which a cable is bad; a few happen on any link. */
export const manyErrors = 100;

/** The counters have 4, 8 or 16 bits, and stop when they are full. */
const fullAt: Readonly<Record<FaultCounter, number>> = {
  symbol_error: 65_535,
  link_error_recovery: 255,
  link_downed: 255,
  port_rcv_errors: 65_535,
  port_xmit_discards: 65_535,
  local_link_integrity_errors: 15,
};

export function isSaturated(counts: FaultCounts, counter: FaultCounter): boolean {
  return counts[counter] === fullAt[counter];
}

const congested = [
  advise.note("The port's transmit queue stalled."),
  advise.task("Check for a hung or congested switch or receiver (ibqueryerrors)."),
];
const reset = [
  advise.note("New errors cannot be detected."),
  advise.task("Reset the counters (perfquery -R)."),
  advise.note("If they increase again, check the cable and the switch port."),
];

/** People know a port by its device: `mlx5_0`. Only a second port of a device has its number. */
export function shortName(port: string): string {
  return port.replace(/\/1$/, "");
}

/** Errors of a port since the last run, and counters that can show no more. */
export function counterFaults(
  port: string,
  now: FaultCounts,
  before: FaultCounts = {},
  fabric = "InfiniBand",
): Fault[] {
  const fault = (what: string, more: Parameters<typeof createFault>[3]): Fault =>
    createFault("port_errors", `port:${port}`, `${fabric} port ${port} ${what}`, more);
  const grown = faultNames.flatMap((counter) => {
    const more = (now[counter] ?? 0) - (before[counter] ?? now[counter] ?? 0);
    const isEnough = more >= (fullAt[counter] > 255 ? manyErrors : 1);
    const advice = counter === "port_xmit_discards" ? { remedy: congested } : {};
    return isEnough ? [fault(`has ${more} new ${counter}`, advice)] : [];
  });
  const full = faultNames.filter((counter) => isSaturated(now, counter));
  if (grown.length > 0 || full.length === 0) return grown;
  const what = full.length === 1 ? `a saturated ${full[0]} counter` : `${full.length} saturated counters`;
  // Healthy ports also fill their counters in time, so this is only a note.
  return [
    fault(`has ${what}`, { severity: "info", remedy: reset, evidence: `Saturated: ${full.join(", ")}` }),
  ];
}
