import {
  type Judgement,
  joinPartFaults,
  type Measure,
  noResult,
  type Part,
  parseDecimal,
  type ShortPart,
  withEvidence,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, withRemedy } from "@ringrift/protocol/internal";
import { withCause } from "../parts/card-lacks.ts";
import {
  counterFaults,
  type FaultCounter,
  type FaultCounts,
  faultCounters,
  faultNames,
  shortName,
} from "./infiniband-counters.ts";
import { type PortTraffic, trafficMeasures } from "./infiniband-traffic.ts";
import { fabricOf } from "./rdma-fabric.ts";
import { transportMeasures } from "./transport-counters.ts";
import type { TransportCounts } from "./transport-limits.ts";

/** One port as sysfs shows it; null is what sysfs does not show. */
export interface InfinibandPort {
  /** As `mlx5_0/1`. */
  readonly name: string;
  /** Adapter and kind of link, which ports that do the same work have in common. */
  readonly model: string;
  /** Of its card on the PCI bus, where sysfs tells it. */
  readonly address?: string | undefined;
  readonly isEfa?: boolean;
  /** `ACTIVE`, `INIT`, `DOWN`, …; */
  readonly state: string | null;
  /** `LinkUp`, `Polling`, `Disabled`, … */
  readonly physicalState: string | null;
  readonly gigabitsPerSecond: number | null;
  /** Its link has fallen back to one lane or to the lowest speed, and nobody has accepted that. */
  readonly isCrawling?: boolean;
  /** It only leads to the NVSwitches of the board. Whether these work, the GPUs tell. */
  readonly isInternal?: boolean;
  readonly faults: FaultCounts;
  /** Counters that the port does not have. Each further read of them would write an error into the kernel log. */
  readonly withoutCounters: readonly FaultCounter[];
  readonly traffic?: PortTraffic;
  readonly transport?: TransportCounts;
  /** Why a part of it could not be read; null where all could. */
  readonly problem: string | null;
}

/** The state in `4: ACTIVE`; null when the text has another form. */
export function parsePortState(text: string): string | null {
  return /^\d+: ?([A-Za-z][A-Za-z_ ]*?)\s*$/.exec(text)?.[1] ?? null;
}

/** The number of `400 Gb/sec (4X NDR)`; null when the text has another form. */
export function parsePortRate(text: string): number | null {
  return parseDecimal(/^(\d+(?:\.\d+)?) Gb\/sec\b/.exec(text)?.[1]);
}

/** Whether a rate is one that InfiniBand takes only when its cable allows no better. RoCE names its rates in the same words. */
export function isFallback(rate: string, model: string): boolean {
  const isModern = /^MT41\d\d /.test(model);
  return model.endsWith("InfiniBand") && (/\(1X [SDQFEH]DR/.test(rate) || (isModern && /SDR\)/.test(rate)));
}

/** Whether a port is meant to work, as far as those in the same position on like cards tell: second ports often have no cable. */
export function isMeantToWork({ part, by, now }: ShortPart, ports: readonly InfinibandPort[]): boolean {
  const own = ports.find(({ name }) => name === part.id);
  if (own?.isInternal) return false;
  if (own === undefined || by === "before" || now !== 0) return true;
  const positionOf = ({ address, name }: InfinibandPort): string =>
    `${address?.at(-1)}/${name.split("/")[1]}`;
  const alike = ports.filter(
    (port) => port !== own && port.model === own.model && positionOf(port) === positionOf(own),
  );
  return alike.filter(({ state }) => state === "ACTIVE").length * 2 > alike.length;
}

/** The port as a part of the host: it does as much as its rate. One that somebody switched off is compared with no other. */
export function partOfPort({
  name,
  address,
  model,
  state,
  physicalState,
  gigabitsPerSecond,
}: InfinibandPort): Part {
  const size = state === null ? null : state === "ACTIVE" ? gigabitsPerSecond : 0;
  return {
    id: name,
    place: address === undefined ? name : `${address}/${name.split("/")[1]}`,
    name: shortName(name),
    model: physicalState === "Disabled" ? "" : model,
    size,
  };
}

/**
 * Judges every port against what it was and what the others are: if none of its kind was ever active, there is simply no cable.
 * @param before Counters of the last run.
 * @param ofCards What the cards on the PCI bus lack.
 */
export function judgeInfiniband(
  ports: readonly InfinibandPort[],
  short: readonly ShortPart[],
  before: readonly InfinibandPort[] = [],
  ofCards: readonly Fault[] = [],
): Judgement {
  if (ports.length === 0 && short.length === 0 && ofCards.length === 0)
    return { faults: [], absence: "not_applicable", reason: "no InfiniBand or RoCE ports found" };
  const byName = new Map(ports.map((port) => [port.name, port]));
  const countersBefore = new Map(before.map(({ name, faults }) => [name, faults]));
  const isUnreported = ({ name }: InfinibandPort): boolean =>
    !short.some(({ part, now }) => part.id === name && now === 0);
  const active = ports.filter(({ state }) => state === "ACTIVE").length;
  const isAnyGone = short.some(({ now }) => now === null);
  return {
    faults: [
      ...(isAnyGone ? ofCards.slice(1) : ofCards),
      ...joinPartFaults(
        short.map((part) =>
          withCause(shortFault(part, byName.get(part.part.id)), part.now === null ? ofCards : []),
        ),
        `${fabricOf(...short.map(({ part }) => byName.get(part.id) ?? part))} ports are down or slow`,
      ),
      ...joinPartFaults(
        ports.filter(isUnreported).flatMap(waitingFault),
        "InfiniBand ports are waiting for a subnet manager",
      ),
      ...joinPartFaults(
        ports.filter(({ name }) => !short.some(({ part }) => part.id === name)).flatMap(crawlingFault),
        "InfiniBand ports are slow",
      ),
      ...ports.filter(isUnreported).flatMap(unreadFault),
      ...ports
        .filter((port) => isUnreported(port) && !port.isInternal)
        .flatMap((port) =>
          counterFaults(shortName(port.name), port.faults, countersBefore.get(port.name), fabricOf(port)),
        ),
    ],
    reason: `${active} of ${ports.length} ports active`,
    details: {
      ports: ports.map(({ traffic: _, transport: __, ...port }) => port),
      gone: short.filter(({ now }) => now === null).map(({ part }) => part.id),
    },
    measures: ports.flatMap(measuresOf),
  };
}

function shortFault({ part, wanted, by, now }: ShortPart, port: InfinibandPort | undefined): Fault {
  if (port === undefined || now === null)
    return portFault(
      "port_down",
      { name: part.id, model: part.model },
      "is missing: the driver no longer lists it",
    );
  const others = by === "before" ? "" : "; its peers are up";
  if (now === 0) {
    const down = portFault(
      "port_down",
      port,
      `is down (${port.state}, ${port.physicalState ?? "unknown"})${others}`,
    );
    // Many hosts switch on every Ethernet interface, with a cable or without.
    return by === "others" && port.physicalState === "no link" ? { ...down, severity: "warning" } : down;
  }
  const usual = by === "before" ? `previously ${wanted} Gb/s` : `peers at ${wanted} Gb/s`;
  return portFault("port_slow", port, `is running at ${now} Gb/s, ${usual}`);
}

function portFault(
  kind: "port_down" | "port_not_ready" | "port_slow",
  port: Pick<InfinibandPort, "name" | "model" | "isEfa">,
  what: string,
): Fault {
  const name = shortName(port.name);
  return createFault(kind, `port:${name}`, `${fabricOf(port)} port ${name} ${what}`);
}

function crawlingFault({ name, model, isCrawling, gigabitsPerSecond }: InfinibandPort): Fault[] {
  if (!isCrawling) return [];
  const remedy = [
    advise.task("Reseat the cable and check the port with mlxlink."),
    advise.accept("the rate is intentional"),
  ];
  return [
    withRemedy(
      portFault("port_slow", { name, model }, `has fallen back to ${gigabitsPerSecond} Gb/s`),
      remedy,
    ),
  ];
}

function waitingFault({ name, model, state, isInternal }: InfinibandPort): Fault[] {
  return !isInternal && (state === "INIT" || state === "ARMED")
    ? [portFault("port_not_ready", { name, model }, `is waiting for a subnet manager (${state})`)]
    : [];
}

function unreadFault({ name, state, problem, ...adapter }: InfinibandPort): Fault[] {
  if (state !== null && problem === null) return [];
  const what = state === null ? "the state" : "an attribute";
  const unread = noResult(
    `port:${shortName(name)}`,
    `Failed to read ${what} of ${fabricOf(adapter)} port ${shortName(name)}`,
    [advise.task(`Check the driver messages: dmesg | grep ${adapter.isEfa ? "efa" : "mlx"}`)],
  );
  return [problem === null ? unread : withEvidence(unread, problem)];
}

function measuresOf(port: InfinibandPort): Measure[] {
  const labels = { port: port.name };
  const bits = port.gigabitsPerSecond;
  return [
    {
      name: "infiniband_port_up",
      labels,
      value: port.state === null ? null : port.state === "ACTIVE" ? 1 : 0,
    },
    { name: "infiniband_port_rate_bytes_per_second", labels, value: bits === null ? null : (bits * 1e9) / 8 },
    ...(port.traffic === undefined ? [] : trafficMeasures(port.name, port.traffic)),
    ...transportMeasures(port.name, port.transport ?? {}),
    ...faultNames.map((counter) => ({
      name: faultCounters[counter],
      labels,
      value: port.faults[counter] ?? null,
      ...(port.withoutCounters.includes(counter) ? { absence: "not_applicable" as const } : {}),
    })),
  ];
}
