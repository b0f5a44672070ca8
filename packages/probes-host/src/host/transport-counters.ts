import { join } from "node:path";
import {
  listKernelFolder,
  type Measure,
  orProblem,
  parseCount,
  readWaitingRecord,
} from "@ringrift/probe-kit/internal";
import { type TransportCounts, transportLimits } from "./transport-limits.ts";

/**
 * Which counters exist depends on the driver, kernel and firmware. Unlike a read, listing them does not query the device.
 * @param port The port's directory in sysfs.
 */
export async function readTransportCounts(port: string, signal: AbortSignal): Promise<TransportCounts> {
  const directory = join(port, "hw_counters");
  const names = await orProblem(listKernelFolder(directory, signal));
  const counts: Record<string, number | null> = {};
  for (const name of Array.isArray(names) ? names : []) {
    if (!transportLimits.has(name)) continue;
    const text = await orProblem(readWaitingRecord(join(directory, name), signal));
    counts[name] = typeof text === "string" ? parseCount(text.trim()) : null;
  }
  return counts;
}

export function transportMeasures(port: string, counts: TransportCounts): Measure[] {
  return Object.entries(counts).map(([counter, value]) =>
    counter === "retrans_bytes"
      ? { name: "infiniband_retransmitted_bytes_total", labels: { port }, value }
      : { name: "infiniband_transport_errors_total", labels: { port, counter }, value },
  );
}
