import type { FabricEndpoint, PortMeasurement, PortResult } from "@ringrift/protocol/internal";
import { type FabricMember, FabricRun, type NodeStep } from "./fabric-run.ts";

/** The share of the full bandwidth from one node to another, by their numbers. A string is an error at the start. */
export type Network = (from: number, to: number, rail: number) => number | string;

export interface FabricOptions {
  readonly nodes: number;
  readonly rails?: number;
  readonly network: Network;
  readonly labelsOf?: (node: number) => Record<string, string>;
  readonly endpointOf?: (node: number, usual: FabricEndpoint) => FabricEndpoint | undefined;
  /** Whether the node is in the test at this tick. */
  readonly isPresent?: (node: number, tick: number) => boolean;
  readonly maxSteps?: number;
}

export interface FabricOutcome {
  readonly results: ReadonlyMap<number, readonly PortResult[]>;
  readonly rounds: number;
  /** How many times pairs started. A transfer takes one tick. */
  readonly waves: number;
  readonly steps: number;
  /** As `node/rail`. */
  ports(outcome: PortResult["outcome"]): readonly string[];
  paths(): readonly string[];
}

export const fullSpeed = 49e9;
const numberOf = (id: string): number => Number(id.slice("gpu-".length));

export function endpointOf(node: number, rails: number): FabricEndpoint {
  return {
    address: `10.0.${node >> 8}.${node & 255}`,
    setup: "usual",
    linkBytesPerSecond: 50e9,
    ports: Array.from({ length: rails }, (_, rail) => ({ name: `mlx5_${rail}/1`, tcpPort: 18_515 + rail })),
  };
}

/** Runs the real coordinator against nodes that measure `network`. @throws if a node is in two transfers at once */
export function testFabric(options: FabricOptions): FabricOutcome {
  const {
    nodes,
    rails = 1,
    network,
    labelsOf = () => ({}),
    isPresent = () => true,
    maxSteps = 1e6,
  } = options;
  const members = new Map<string, FabricMember>();
  for (let node = 0; node < nodes; node += 1) {
    const usual = endpointOf(node, rails);
    const endpoint = options.endpointOf ? options.endpointOf(node, usual) : usual;
    members.set(`gpu-${node}`, { id: `gpu-${node}`, validationId: "v1", labels: labelsOf(node), endpoint });
  }
  const results = new Map<number, readonly PortResult[]>();
  const rounds = new Set<string | undefined>();

  function follow([first, second]: readonly NodeStep[]): void {
    if (first?.step.role === "finish") {
      results.set(numberOf(first.node), first.step.ports);
      members.delete(first.node);
    }
    const writer = members.get(second?.node ?? "");
    if (first?.step.role !== "listen" || second?.step.role !== "write" || writer === undefined) return;
    const listening = first.step.ports.map((port) => members.get(first.node)?.endpoint?.ports[port]);
    const measurements = second.step.targets.map(({ port, tcpPort }): PortMeasurement => {
      const [source, target] = [
        writer.endpoint?.ports[port],
        listening.find((each) => each?.tcpPort === tcpPort),
      ];
      const share =
        source?.subnet === target?.subnet ? network(numberOf(writer.id), numberOf(first.node), port) : 0;
      return typeof share === "string" ? { problem: share } : { bytesPerSecond: share * fullSpeed };
    });
    rounds.add(second.progress?.test);
    members.set(writer.id, { ...writer, written: { id: second.step.id, measurements } });
  }

  const run = new FabricRun("leader");
  let [waves, steps] = [0, 0];
  for (let tick = 0; tick < 5000; tick += 1) {
    const present = [...members.values()].filter(({ id }) => isPresent(numberOf(id), tick));
    if (results.size > 0 && !present.some(({ endpoint }) => endpoint)) break;
    const dispatches = run.tick(present, 2 * tick, maxSteps);
    const used = dispatches.flatMap((each) => each.steps.map(({ node }) => node));
    if (new Set(used).size < used.length || used.length > maxSteps)
      throw new Error("Too many steps at once.");
    if (dispatches[0]?.steps.length === 2) waves += 1;
    steps += used.length;
    for (const dispatch of dispatches) follow(dispatch.steps);
  }
  return {
    results,
    rounds: rounds.size,
    waves,
    steps,
    ports: (wanted) =>
      [...results].flatMap(([node, ports]) =>
        ports.flatMap(({ rail, outcome }) => (outcome === wanted ? `${node}/${rail}` : [])),
      ),
    paths: () => [...new Set([...results.values()].flat().flatMap(({ paths = [] }) => paths))],
  };
}
