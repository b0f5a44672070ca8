// core: pure
import { fabricLimits } from "@ringrift/protocol/internal";
import { type Rail, type RailPort, speedsOf } from "./rails.ts";
import { confirmations, isFast, suspectsOf } from "./suspects.ts";

/** One node writes to another, on one rail after the other. */
export interface Transfer {
  readonly from: string;
  readonly to: string;
  /** Where `to` accepts connections. */
  readonly address: string;
  readonly rails: readonly { readonly fromPort: number; readonly toPort: number; readonly tcpPort: number }[];
}

type Link = readonly [from: RailPort, to: RailPort];

/** Including those that did not start. */
const maxAttempts = 3;

/** The tests that the measurements so far call for. Empty when the rails can be judged. */
export function planRound(rails: readonly Rail[]): readonly Transfer[] {
  const links = rails.flatMap((rail) => (rail.ports.length < fabricLimits.minNodes ? [] : dueLinks(rail)));
  const byNodes = Map.groupBy(links, ([from, to]) => `${from.node.id}\n${to.node.id}`);
  return [...byNodes].map(([key, all]) => {
    const [from = "", to = ""] = key.split("\n");
    const rails = [...new Map(all)].map(([source, target]) => ({
      fromPort: source.position,
      toPort: target.position,
      tcpPort: target.facts.tcpPort,
    }));
    return { from, to, address: all[0]?.[1].node.endpoint.address ?? "", rails };
  });
}

/**
 * A ring comes first: each port gets two partners, and each switch's uplinks carry two pairs, however many nodes there are.
 * Suspects are also tested with each other, because two healthy ports behind one bad uplink clear each other.
 */
function dueLinks(rail: Rail): readonly Link[] {
  const isNew = ([from, to]: Link): boolean => !from.out.has(to);
  const ring = ringLinks(rail.ports, 1).filter(isNew);
  if (ring.length > 0) return ring;
  const suspects = suspectsOf(rail);
  const withPartners = [...suspects.values()].flatMap(({ port, unproven, partners }) =>
    partners.flatMap((partner) =>
      unproven.map((way): Link => (way === "in" ? [partner, port] : [port, partner])),
    ),
  );
  const good = (ports: Iterable<RailPort>): readonly RailPort[] =>
    [...ports].filter((port) => !suspects.has(port));
  const paths = good(rail.ports).flatMap((from) => good(from.out.keys()).map((to): Link => [from, to]));
  const isOpen = ([from, to]: Link): boolean => {
    const measurements = from.out.get(to) ?? [];
    const isSettled = isFast(rail, measurements) || speedsOf(measurements).length >= confirmations;
    return !isSettled && measurements.length < maxAttempts;
  };
  return [
    ...[1, 2].flatMap((distance) => ringLinks([...suspects.keys()], distance)).filter(isNew),
    ...[...withPartners, ...paths].filter(isOpen),
  ];
}

function ringLinks(ports: readonly RailPort[], distance: number): readonly Link[] {
  return ports.flatMap((port, index): Link[] => {
    const next = ports[(index + distance) % ports.length] ?? port;
    return next === port
      ? []
      : [
          [port, next],
          [next, port],
        ];
  });
}
