import { errorText, RingRiftError } from "@ringrift/protocol";
import type { ClusterAllocations, NodeAllocations } from "@ringrift/protocol/internal";
import { matchNodes } from "@ringrift/scheduler";
import type { AllocationSource, SchedulerNode } from "./allocation-source.ts";

interface Reading extends ClusterAllocations {
  /** Nodes that a failing scheduler may or may not manage. */
  readonly undetermined?: readonly string[];
}

const unknown: NodeAllocations = { jobs: [], isComplete: false, outage: null };

/**
 * A failing scheduler makes the nodes that it managed incomplete. The same applies to nodes for which it has never
 * responded, unless another scheduler manages them.
 */
export function combineSources(
  sources: readonly AllocationSource[],
): (nodeIds: readonly string[]) => Promise<ClusterAllocations> {
  const readers = sources.map(createReader);
  return async (nodeIds) => {
    const readings = await Promise.all(readers.map((read) => read(nodeIds)));
    const nodes = new Map<string, NodeAllocations>();
    for (const reading of readings)
      for (const [id, node] of reading.nodes) nodes.set(id, merge(nodes.get(id), node));
    for (const id of readings.flatMap(({ undetermined = [] }) => undetermined))
      if (!nodes.has(id)) nodes.set(id, unknown);
    return { nodes, problem: readings.flatMap(({ problem }) => problem ?? []).join(" ") || null };
  };
}

function createReader(source: AllocationSource): (nodeIds: readonly string[]) => Promise<Reading> {
  let wasManaged: ReadonlyMap<string, boolean> = new Map();
  return async (nodeIds) => {
    try {
      const response = await source();
      const reading = response.isConnected
        ? selectNodes(response.nodes, nodeIds)
        : { nodes: new Map(), problem: response.problem };
      wasManaged = new Map(nodeIds.map((id) => [id, reading.nodes.has(id)]));
      return reading;
    } catch (error) {
      const nextStep = error instanceof RingRiftError ? error.nextStep : undefined;
      return {
        nodes: new Map(nodeIds.filter((id) => wasManaged.get(id)).map((id) => [id, unknown])),
        undetermined: nodeIds.filter((id) => !wasManaged.has(id)),
        problem: `${errorText(error)} ${nextStep ?? ""}`.trim(),
      };
    }
  };
}

function selectNodes(byName: ReadonlyMap<string, SchedulerNode>, nodeIds: readonly string[]): Reading {
  const ids = matchNodes(byName.keys(), nodeIds);
  const matched = [...byName].flatMap(([name, node]) => {
    const id = ids.get(name);
    return id === undefined ? [] : [{ id, ...node }];
  });
  const problems = [...Map.groupBy(matched, ({ gap }) => gap)].flatMap(([gap, [first, ...others]]) => {
    const more = others.length === 0 ? "" : ` and ${others.length} more`;
    return gap === null ? [] : `Node ${first?.id}${more}: ${gap}`;
  });
  return {
    nodes: new Map(
      matched.map(({ id, jobs, gap, outage }) => [id, { jobs, isComplete: gap === null, outage }]),
    ),
    problem: problems.join(" ") || null,
  };
}

function merge(first: NodeAllocations | undefined, second: NodeAllocations): NodeAllocations {
  if (first === undefined) return second;
  return {
    jobs: [...first.jobs, ...second.jobs],
    isComplete: first.isComplete && second.isComplete,
    outage: first.outage ?? second.outage,
  };
}
