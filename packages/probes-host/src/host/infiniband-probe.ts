import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import type { HostParts } from "@ringrift/probe-kit";
import {
  type Check,
  type Clock,
  CounterHistory,
  type Host,
  type Part,
  reading,
  type ShortPart,
  type Started,
} from "@ringrift/probe-kit/internal";
import type { Fault } from "@ringrift/protocol";
import { cardFaults, judgeRdmaCards, lackingCards, partOfCard } from "../parts/card-lacks.ts";
import { cardAt, isLent, type Slots } from "../parts/cards.ts";
import { hasBondedRdma } from "../parts/ethernet.ts";
import type { ReadSlots } from "../parts/pci-cards.ts";
import { replacedPorts } from "../parts/replaced-ports.ts";
import { bridgesOf } from "./fabric-manager.ts";
import { flappingPorts } from "./flapping-ports.ts";
import { type InfinibandPort, isMeantToWork, judgeInfiniband, partOfPort } from "./infiniband.ts";
import { createSpareFinder, readPorts, withFreshAdapters } from "./infiniband-ports.ts";
import { knownPorts, updatePorts } from "./known-ports.ts";
import { observePorts, recurringPortErrors } from "./port-history.ts";
import { isPassing } from "./rdma-devices.ts";
import { lostAddressFaults } from "./roce-addresses.ts";
import { awaitsSamples, nextTrends, type TransportTrends, transportFaults } from "./transport-errors.ts";
import { transportLimits } from "./transport-limits.ts";
import { readUplinks } from "./uplink-reader.ts";
import { uplinkFaults } from "./uplinks.ts";

/** Whether the port is missing because a virtual machine has its card, or a pod its device: then the folder of that is empty. */
function isAway(sysRoot: string, slots: Slots | undefined, { part, now }: ShortPart): boolean {
  const card = now === null ? cardAt(part.place, slots?.cards ?? []) : undefined;
  if (card === undefined || isLent(card)) return card !== undefined;
  try {
    return readdirSync(join(sysRoot, "bus/pci/devices", card.address, "infiniband")).length === 0;
  } catch {
    return false;
  }
}

/** The ports with what the slots and an operator say of them. */
function withRoles(
  ports: readonly InfinibandPort[],
  slots: Slots | undefined,
  parts: HostParts,
): readonly InfinibandPort[] {
  const bridges = bridgesOf(slots?.cards ?? []);
  const isAccepted = ({ name }: InfinibandPort): boolean =>
    knownPorts(parts).some(({ id, accepted }) => id === name && accepted);
  return ports.map((port) => {
    if (bridges.some(({ address }) => address === port.address))
      return { ...port, isInternal: true, isCrawling: false };
    return port.isCrawling && isAccepted(port) ? { ...port, isCrawling: false } : port;
  });
}

function checkRdmaCards(slots: Slots, parts: HostParts): readonly Fault[] {
  const cards = judgeRdmaCards(slots);
  parts.update("rdma-card", cards.map(partOfCard));
  return cardFaults(lackingCards(cards, parts.known("rdma-card")), slots.isBooting);
}

interface InfinibandNeeds extends Pick<Host, "sysRoot" | "parts">, Clock {
  readonly readSlots?: ReadSlots;
}

const limitsText = [...transportLimits]
  .flatMap(([name, limit]) => (limit === null ? [] : `\`${name}\` ${limit}`))
  .join(", ");

export const infinibandCheck: Check<InfinibandNeeds> = {
  name: "infiniband",
  title: "InfiniBand, RoCE and EFA ports",
  reads:
    "/sys/class/infiniband: state, rate, traffic and error counters for each port, the GID table of each RoCE port, and whether each PCI adapter has an RDMA device",
  intervalSeconds: 30,
  timeoutSeconds: 10,
  cost: "about 0.5 ms per port, in a worker thread",
  notes: `Transport errors raise one warning per node when a port exceeds a rate threshold for 2 minutes, and never trigger a drain. The warning clears after 2 minutes below the threshold. The thresholds per second are: ${limitsText}. They have not been validated on faulty hardware. \`ringrift scan\` takes only one sample, so it does not evaluate them. An error counter that is saturated hides new errors, and gets a note until it is reset. With a saturated \`link_downed\`, flap detection counts only the drops that a run observes.`,
  comparesParts: true,
  faults: ["port_down", "port_not_ready", "port_slow", "port_errors", "port_flapping", "card_unusable"],
  readings: [
    reading("infiniband_port_up", "1 if the InfiniBand port is active", "port"),
    reading("infiniband_port_rate_bytes_per_second", "InfiniBand link rate", "port"),
    reading(
      "infiniband_bytes_total",
      "bytes transferred by an InfiniBand, RoCE or EFA port, including RDMA",
      "port",
      "direction",
    ),
    reading("infiniband_symbol_errors_total", "InfiniBand symbol errors", "port"),
    reading("infiniband_link_recoveries_total", "InfiniBand link error recovery events", "port"),
    reading("infiniband_link_downs_total", "InfiniBand link-down events", "port"),
    reading("infiniband_receive_errors_total", "InfiniBand packets received with errors", "port"),
    reading("infiniband_transmit_discards_total", "outbound InfiniBand packets discarded", "port"),
    reading("infiniband_link_integrity_errors_total", "InfiniBand local link integrity errors", "port"),
    reading(
      "infiniband_transport_errors_total",
      "RDMA timeouts, retransmissions and drops on an mlx5 or EFA port, by driver counter name",
      "port",
      "counter",
    ),
    reading("infiniband_retransmitted_bytes_total", "bytes retransmitted by an EFA port", "port"),
  ],
  start,
};

function start({ sysRoot, parts, nowSeconds, readSlots }: InfinibandNeeds): Started {
  let before: readonly InfinibandPort[] = [];
  const history = new CounterHistory();
  let trends: TransportTrends = new Map();
  const deviceOf = ({ id }: Part): string => join(sysRoot, "class/infiniband", dirname(id));
  const isSpare = createSpareFinder(sysRoot, parts, nowSeconds);
  return {
    async check(signal) {
      const { ports: read, unreached } = await readPorts(sysRoot, before, isSpare, signal);
      const slots = await readSlots?.(signal);
      const ports = withRoles(await withFreshAdapters(sysRoot, read, before, signal), slots, parts);
      const seen = ports.map(partOfPort);
      const replaced = replacedPorts(knownPorts(parts), seen, (port) =>
        hasBondedRdma(join(deviceOf(port), "device")),
      );
      // Older agents have saved devices that come and go.
      const isForgotten = (port: Part): boolean =>
        replaced.has(port.id) || (!seen.some(({ id }) => id === port.id) && isPassing(deviceOf(port)));
      const short = updatePorts(parts, seen, unreached, isForgotten).filter(
        (port) => !isAway(sysRoot, slots, port) && isMeantToWork(port, ports),
      );
      const ofCards = slots?.isKnown ? checkRdmaCards(slots, parts) : [];
      observePorts(history, ports, nowSeconds());
      const flapping = flappingPorts(history, ports, short, nowSeconds());
      const steady = ports.filter(({ name, state }) => state !== "DOWN" && !flapping.names.has(name));
      const judgement = judgeInfiniband(
        ports,
        short.filter(({ part, now }) => now !== 0 || !flapping.names.has(part.id)),
        before.filter(({ name }) => !flapping.names.has(name)),
        ofCards,
      );
      before = ports;
      trends = nextTrends(trends, ports, nowSeconds());
      // Links come up one by one during boot.
      const uplinks =
        slots?.isBooting === false ? uplinkFaults(await readUplinks(sysRoot, slots, signal), parts) : [];
      const isBooting = slots?.isBooting === true;
      const faults = [
        ...recurringPortErrors(history, steady, nowSeconds()),
        ...judgement.faults,
        ...flapping.faults,
        ...uplinks,
        ...(await lostAddressFaults(steady, { sysRoot, parts, isBooting }, signal)),
        ...transportFaults(trends, ports),
      ];
      const isOfUplink = ({ kind, subject }: Fault): boolean =>
        kind === "port_down" && subject.startsWith("card:");
      return {
        judgement: { ...judgement, faults },
        isPending: isBooting && ofCards.length > 0,
        isUndecided: (fault) => awaitsSamples(trends, fault) || (isBooting && isOfUplink(fault)),
      };
    },
  };
}
