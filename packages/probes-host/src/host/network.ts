import { join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import {
  badInput,
  type Check,
  CounterHistory,
  fieldsOf,
  type Host,
  type Judgement,
  listKernelFolder,
  type Measure,
  parseCount,
  readFirstProcess,
  reading,
  requireKernelFile,
  type Started,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import { createCarrierWatch } from "./carrier-watch.ts";
import { sampler } from "./sample.ts";

const directions = ["receive", "transmit"] as const;

/** Counters of one interface since it came up, in one direction. */
interface Traffic {
  readonly bytes: number;
  readonly packets: number;
  readonly errors: number;
  readonly drops: number;
}

export interface InterfaceCounters {
  readonly receive: Traffic;
  readonly transmit: Traffic;
}

export interface NetworkSample {
  readonly interfaces: ReadonlyMap<string, InterfaceCounters>;
  /** Interfaces with a device behind them; null where sysfs does not say. */
  readonly physical: ReadonlySet<string> | null;
}

/** A cable or port is judged by its share of bad packets, once there are enough of them to mean something. */
export const bad = { errorRatio: 0.001, errors: 10, dropRatio: 0.05, drops: 100 };
/** The kernel also counts what it has no use for as dropped: foreign protocols and VLANs, and all on the spare member of a bond. That is little. */
export const leastReceived = 10_000;

/** @throws ProbeError when the text is not a /proc/net/dev. */
export function parseInterfaces(text: string): Map<string, InterfaceCounters> {
  const lines = text.split("\n");
  if (!lines[0]?.startsWith("Inter-|"))
    throw badInput("/proc/net/dev", "2 header lines followed by one line per interface");
  const interfaces = new Map<string, InterfaceCounters>();
  for (const line of lines.slice(2)) {
    // An interface may be called "eth0:1"; the counters follow the last colon.
    const colon = line.lastIndexOf(":");
    const name = line.slice(0, Math.max(0, colon)).trim();
    const numbers = fieldsOf(line.slice(colon + 1)).map(parseCount);
    const receive = trafficOf(numbers.slice(0, 4));
    const transmit = trafficOf(numbers.slice(8, 12));
    if (name !== "" && receive !== null && transmit !== null) interfaces.set(name, { receive, transmit });
  }
  return interfaces;
}

function trafficOf([bytes, packets, errors, drops]: readonly (number | null)[]): Traffic | null {
  if (typeof bytes !== "number" || typeof packets !== "number") return null;
  if (typeof errors !== "number" || typeof drops !== "number") return null;
  return { bytes, packets, errors, drops };
}

/** What passed between two samples; null when a counter went back, as after a driver reload. */
function trafficBetween(before: Traffic, after: Traffic): Traffic | null {
  const delta = {
    bytes: after.bytes - before.bytes,
    packets: after.packets - before.packets,
    errors: after.errors - before.errors,
    drops: after.drops - before.drops,
  };
  return Object.values(delta).some((value) => value < 0) ? null : delta;
}

/** Judges errors and drops since the last run. Totals since boot say nothing about now. */
export function judgeNetwork(
  before: NetworkSample,
  after: NetworkSample,
  history: CounterHistory = new CounterHistory(),
  atSeconds = 0,
): Judgement {
  const names = [...after.interfaces.keys()].filter(
    (name) => name !== "lo" && (after.physical === null || after.physical.has(name)),
  );
  if (names.length === 0) {
    return {
      faults: [],
      absence: "not_applicable",
      reason: "no device-backed network interfaces found (typical in a container)",
    };
  }
  const faults: Fault[] = [];
  const unmeasured: string[] = [];
  const measures: Measure[] = [];
  for (const name of names) {
    for (const direction of directions) {
      const now = after.interfaces.get(name)?.[direction];
      const then = before.interfaces.get(name)?.[direction];
      if (now === undefined) continue;
      measures.push(...measuresOf(name, direction, now));
      const delta = then === undefined ? null : trafficBetween(then, now);
      faults.push(...recurringErrors(history, { name, direction, delta }, atSeconds));
      if (delta === null) unmeasured.push(`${name} ${direction}`);
      else faults.push(...faultsOf(name, direction, delta));
    }
  }
  const rest = { faults, details: { interfaces: names, unmeasured }, measures };
  if (unmeasured.length === names.length * directions.length)
    return {
      ...rest,
      absence: "unknown",
      reason: "all interfaces are new or were reset since the last run",
      remedy: [advise.task("Wait for the next run.")],
    };
  const interfaces = `${names.length} ${names.length === 1 ? "interface" : "interfaces"}`;
  return { ...rest, reason: `${interfaces} with no new errors` };
}

function hasManyErrors({ errors, packets }: Traffic): boolean {
  return errors >= bad.errors && errors > bad.errorRatio * packets;
}

/** Bursts of drops are not tracked, because congestion causes them. */
function recurringErrors(
  history: CounterHistory,
  { name, direction, delta }: { name: string; direction: string; delta: Traffic | null },
  now: number,
): Fault[] {
  const key = `${name}/${direction}`;
  if (delta !== null) history.observeBurst(key, hasManyErrors(delta), now);
  const bursts = history.recurring(key, `bursts of ${direction} errors`, now);
  return bursts === null ? [] : [createFault("port_errors", `port:${name}`, `${name} had ${bursts}`)];
}

function faultsOf(name: string, direction: (typeof directions)[number], delta: Traffic): Fault[] {
  const { packets, errors, drops } = delta;
  const summaries: string[] = [];
  if (hasManyErrors(delta)) summaries.push(`${name} had ${errors} ${direction} errors in ${packets} packets`);
  const isBusy = direction === "transmit" || packets + drops >= leastReceived;
  if (isBusy && drops >= bad.drops && drops > bad.dropRatio * packets)
    summaries.push(`${name} dropped ${drops} of ${packets} packets (${direction})`);
  return summaries.map((summary) => createFault("port_errors", `port:${name}`, summary));
}

function measuresOf(name: string, direction: (typeof directions)[number], traffic: Traffic): Measure[] {
  const labels = { interface: name, direction };
  return [
    { name: "network_bytes_total", labels, value: traffic.bytes },
    { name: "network_packets_total", labels, value: traffic.packets },
    { name: "network_errors_total", labels, value: traffic.errors },
    { name: "network_drops_total", labels, value: traffic.drops },
  ];
}

/** Interfaces whose folder in sysfs links to a device: bridges, tunnels and container ends have none. */
async function readPhysical(sysRoot: string, signal: AbortSignal): Promise<ReadonlySet<string> | null> {
  const names = await listKernelFolder(join(sysRoot, "class/net"), signal);
  if (names === null) return null;
  const physical = new Set<string>();
  for (const name of names) {
    if (isPresent(join(sysRoot, "class/net", name, "device"))) physical.add(name);
  }
  return physical;
}

type NetworkNeeds = Pick<Host, "procRoot" | "sysRoot" | "hostRoot" | "nowSeconds">;

export const networkCheck: Check<NetworkNeeds> = {
  name: "network",
  title: "Network",
  reads: "/proc/net/dev (2 samples) and /sys/class/net: new errors, drops and carrier changes per interface",
  intervalSeconds: 30,
  timeoutSeconds: 5,
  cost: "under 0.1 ms per interface",
  faults: ["port_errors", "port_flapping"],
  readings: [
    reading("network_bytes_total", "bytes transferred since the interface came up", "interface", "direction"),
    reading(
      "network_packets_total",
      "packets transferred since the interface came up",
      "interface",
      "direction",
    ),
    reading("network_errors_total", "packet errors since the interface came up", "interface", "direction"),
    reading("network_drops_total", "packets dropped since the interface came up", "interface", "direction"),
  ],
  start,
};

function start(places: NetworkNeeds): Started {
  const { procRoot, sysRoot, nowSeconds } = places;
  const history = new CounterHistory();
  const findFlapping = createCarrierWatch(sysRoot);
  let names = "";
  let physical: ReadonlySet<string> | null = null;
  const read = sampler<NetworkSample>(async (signal) => {
    const first = await readFirstProcess(places, "net/dev", signal);
    const interfaces = parseInterfaces(first ?? (await requireKernelFile(join(procRoot, "net/dev"), signal)));
    // Which of them have a device changes only when they do.
    const current = [...interfaces.keys()].join(" ");
    if (current !== names) physical = await readPhysical(sysRoot, signal);
    names = current;
    return { interfaces, physical };
  });
  return {
    async check(signal) {
      const { before, after } = await read(signal);
      const judgement = judgeNetwork(before, after, history, nowSeconds());
      const flapping = await findFlapping([...(after.physical ?? [])], nowSeconds(), signal);
      return { judgement: { ...judgement, faults: [...judgement.faults, ...flapping] } };
    },
  };
}
