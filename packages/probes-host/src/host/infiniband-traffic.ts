import { ProbeError } from "@ringrift/probe-kit";
import { type Measure, orProblem, parseCount, readWaitingRecord } from "@ringrift/probe-kit/internal";

/** Where a port counts its traffic, and how many bytes one count is. EFA has only the second kind. */
const counterKinds = [
  { receive: "counters/port_rcv_data", transmit: "counters/port_xmit_data", unitBytes: 4 },
  { receive: "hw_counters/rx_bytes", transmit: "hw_counters/tx_bytes", unitBytes: 1 },
] as const;
/** Old adapters have counters of 32 bits, which stop here. */
const fullCounter = 2 ** 32 - 1;

/** The bytes that a port has moved; null is unknown. RDMA traffic is not in /proc/net/dev. */
export interface PortTraffic {
  readonly receive: number | null;
  readonly transmit: number | null;
  /** The kinds of counters that the port may have. Each read of a missing one can write an error into the kernel log. */
  readonly kinds: readonly (typeof counterKinds)[number][];
}

/** @param folder Of the port in sysfs. */
export async function readTraffic(
  folder: string,
  before: PortTraffic | undefined,
  signal: AbortSignal,
): Promise<PortTraffic> {
  const kinds = before?.kinds ?? counterKinds;
  const read = (file: string): Promise<string | null | ProbeError> =>
    orProblem(readWaitingRecord(`${folder}/${file}`, signal));
  for (const [index, { receive, transmit, unitBytes }] of kinds.entries()) {
    const received = await read(receive);
    if (received === null) continue;
    return {
      receive: bytesOf(received, unitBytes),
      transmit: bytesOf(await read(transmit), unitBytes),
      kinds: received instanceof ProbeError ? kinds : kinds.slice(index, index + 1),
    };
  }
  return { receive: null, transmit: null, kinds: [] };
}

function bytesOf(answer: string | null | ProbeError, unitBytes: number): number | null {
  const count = typeof answer === "string" ? parseCount(answer.trim()) : null;
  return count === null || count === fullCounter ? null : count * unitBytes;
}

export function trafficMeasures(port: string, traffic: PortTraffic): Measure[] {
  return (["receive", "transmit"] as const).map((direction) => ({
    name: "infiniband_bytes_total",
    labels: { port, direction },
    value: traffic[direction],
    ...(traffic.kinds.length === 0 ? { absence: "not_applicable" as const } : {}),
  }));
}
