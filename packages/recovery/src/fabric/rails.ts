// core: pure
import { type FabricEndpoint, naturalOrder, type PortMeasurement } from "@ringrift/protocol/internal";

export interface FabricNode {
  readonly id: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly endpoint: FabricEndpoint;
}

/** One test of one rail in one direction. Ports are positions in their node's endpoint. */
export interface Sample {
  readonly from: string;
  readonly fromPort: number;
  readonly to: string;
  readonly toPort: number;
  readonly measurement: PortMeasurement;
}

export type Direction = "in" | "out";
export const directions: readonly Direction[] = ["in", "out"];

/** A port with its measurements, by direction and partner. */
export interface RailPort extends Record<Direction, Map<RailPort, PortMeasurement[]>> {
  readonly node: FabricNode;
  readonly position: number;
  readonly facts: FabricEndpoint["ports"][number];
}

export interface Rail {
  readonly index: number;
  /** In topology order, so that neighbors share a switch wherever possible. */
  readonly ports: readonly RailPort[];
  readonly untestable: readonly RailPort[];
  /** What a good pair with this setup achieves, on any rail. 0 if nothing was transferred. */
  readonly expectedBytesPerSecond: number;
}

/** From the largest network domain to the smallest. A rail's switch usually serves several racks. */
export const networkLabels = ["zone", "switch", "rack"] as const;
/** The reference is the slowest of this fastest share. A median would hide a slow majority, and the fastest can be an outlier. */
const referenceShare = 0.2;

/** Groups the ports that can be tested with each other. Samples of absent nodes are ignored. */
export function railsOf(nodes: readonly FabricNode[], samples: readonly Sample[]): readonly Rail[] {
  const portsOf = new Map(nodes.map((node) => [node.id, railPorts(node)]));
  for (const sample of samples) {
    const from = portsOf.get(sample.from)?.[sample.fromPort];
    const to = portsOf.get(sample.to)?.[sample.toPort];
    if (from === undefined || to === undefined) continue;
    const measurements = [...(from.out.get(to) ?? []), sample.measurement];
    from.out.set(to, measurements);
    to.in.set(from, measurements);
  }
  const bySetup = Map.groupBy(nodes.toSorted(topologyOrder), ({ endpoint }) => endpoint.setup);
  return [...bySetup.values()].flatMap((alike) => {
    const all = alike.flatMap(({ id }) => portsOf.get(id) ?? []);
    const speeds = all.flatMap(({ out }) => [...out.values()].map(bestOf)).filter((speed) => speed > 0);
    const expectedBytesPerSecond =
      speeds.sort((a, b) => b - a)[Math.floor(referenceShare * speeds.length)] ?? 0;
    return [...Map.groupBy(all, railFinder(all))].flatMap(([index, ports]) =>
      // The second port of an adapter is often not cabled.
      ports.every(({ facts }) => facts.isDown)
        ? []
        : {
            index,
            ports: ports.filter(({ facts }) => facts.problem === undefined),
            untestable: ports.filter(({ facts }) => facts.problem !== undefined),
            expectedBytesPerSecond,
          },
    );
  });
}

export function speedsOf(measurements: readonly PortMeasurement[] = []): readonly number[] {
  return measurements.flatMap((each) => ("problem" in each ? [] : each.bytesPerSecond));
}

export function bestOf(measurements: readonly PortMeasurement[] = []): number {
  return Math.max(0, ...speedsOf(measurements));
}

function railPorts(node: FabricNode): readonly RailPort[] {
  return node.endpoint.ports.map((facts, position) => ({
    node,
    position,
    facts,
    in: new Map(),
    out: new Map(),
  }));
}

/** Finds a port's rail: by subnet if each rail has one, because cabling then need not follow the PCI order. */
function railFinder(ports: readonly RailPort[]): (port: RailPort) => number {
  const subnetsOf = (all: FabricEndpoint["ports"]): readonly string[] => [
    ...new Set(all.flatMap(({ subnet }) => subnet ?? [])),
  ];
  const subnets = subnetsOf(ports.map(({ facts }) => facts)).toSorted(naturalOrder);
  const hasOnePerRail = ports.every(
    ({ node: { endpoint } }) =>
      subnets.length === endpoint.ports.length &&
      subnetsOf(endpoint.ports).length >=
        endpoint.ports.filter(({ problem }) => problem === undefined).length,
  );
  return ({ node: { endpoint }, facts, position }) => {
    if (!hasOnePerRail) return position;
    const unused = subnets.filter((subnet) => !subnetsOf(endpoint.ports).includes(subnet));
    const withoutAddress = endpoint.ports.filter(({ subnet }) => subnet === undefined);
    return subnets.indexOf(facts.subnet ?? unused[withoutAddress.indexOf(facts)] ?? "");
  };
}

function topologyOrder(a: FabricNode, b: FabricNode): number {
  const name = networkLabels.find((label) => a.labels[label] !== b.labels[label]);
  return name === undefined
    ? naturalOrder(a.id, b.id)
    : naturalOrder(a.labels[name] ?? "", b.labels[name] ?? "");
}
