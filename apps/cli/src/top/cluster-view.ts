// core: pure
import type { ClusterState } from "@ringrift/presentation/internal";
import {
  type Cause,
  type Concern,
  joinIncidents,
  listConcerns,
  worstFaultText,
} from "@ringrift/presentation/internal";
import type { GpuList, StatusDocument } from "@ringrift/protocol";
import {
  type GpuRow,
  isSameFault,
  jobText,
  joinGpuFaults,
  type StatusNode,
} from "@ringrift/protocol/internal";
import { clusterStateOf } from "../screens/cluster-state.ts";
import { isOfConcern } from "../screens/concern-text.ts";
import { worstNodesFirst } from "../screens/node-order.ts";

/** What a server said last, ready to be shown. */
export interface ClusterView {
  readonly status: StatusDocument;
  /** Seconds since 1970, by the clock of this host. */
  readonly receivedAt: number;
  /** What needs a person, the worst first. */
  readonly concerns: readonly Cause[];
  /** The nodes that count, those first that need a person most. */
  readonly rows: readonly NodeRow[];
}

/** One node with what the table shows of it; null is unknown. */
export interface NodeRow {
  readonly node: StatusNode;
  readonly gpus: readonly GpuRow[];
  readonly scheduling: ClusterState;
  /** Its worst fault. */
  readonly concern: Concern | null;
  /** Mean of its GPUs, 0-1. */
  readonly load: number | null;
  readonly hottestCelsius: number | null;
  /** Of all its GPUs together, 0-1. */
  readonly memory: number | null;
  readonly powerWatts: number | null;
}

/** @param gpus Null when the server did not list them. */
export function composeView(status: StatusDocument, gpus: GpuList | null, receivedAt: number): ClusterView {
  const nodes = status.nodes.filter(({ retired }) => retired === null);
  const faults = status.faults.filter(isOfConcern);
  const all = listConcerns({ nodes, faults }, status.alerts);
  const places = new Map(all.map((concern, place) => [concern.id, { concern, place }]));
  const gpusOfNode = Map.groupBy(gpus?.gpus ?? [], ({ node }) => node);
  const scheduling = clusterStateOf(status);
  const placeOf = ({ id }: StatusNode): number => places.get(id)?.place ?? all.length;
  return {
    status,
    receivedAt,
    concerns: joinIncidents(all, status.timestamp).filter(({ handled }) => handled === null),
    rows: worstNodesFirst(nodes)
      .toSorted((a, b) => placeOf(a) - placeOf(b))
      .map((node) => ({
        ...rowOf(node, gpusOfNode.get(node.id) ?? [], places.get(node.id)?.concern ?? null),
        scheduling,
      })),
  };
}

function rowOf(
  node: StatusNode,
  gpus: readonly GpuRow[],
  concern: Concern | null,
): Omit<NodeRow, "scheduling"> {
  // The last values of a node that does not answer say nothing of now.
  const isKnown = node.state !== "offline" && node.state !== "unknown";
  const values = (
    name: "utilizationRatio" | "temperatureCelsius" | "powerWatts" | "memoryUsedBytes" | "memoryTotalBytes",
  ) => (isKnown ? gpus.flatMap((gpu) => gpu[name] ?? []) : []);
  const load = sum(values("utilizationRatio"));
  const used = sum(values("memoryUsedBytes"));
  const total = sum(values("memoryTotalBytes"));
  const degrees = values("temperatureCelsius");
  return {
    node,
    gpus,
    concern,
    load: load === null ? null : load / values("utilizationRatio").length,
    hottestCelsius: degrees.length === 0 ? null : Math.max(...degrees),
    memory: used === null || total === null || total === 0 ? null : used / total,
    powerWatts: sum(values("powerWatts")),
  };
}

/** What is wrong with the node, or else whose work it does. */
export function remarkOf({ node, gpus, concern }: NodeRow): string {
  if (concern !== null && isOfConcern(concern.fault)) {
    const { fault, handled } = concern;
    const others = joinGpuFaults(node.faults, gpus.length).filter((other) => !isSameFault(other, fault));
    const text = worstFaultText([fault, ...others]);
    if (handled === null) return text;
    return `${handled.acknowledged === null ? "silenced" : "acknowledged"}: ${text}`;
  }
  if (node.state !== "healthy") return node.reasons.join("; ");
  const jobs = new Set(gpus.flatMap((gpu) => (gpu.jobs ?? []).map(jobText)));
  return [...jobs].join(", ");
}

function sum(values: readonly number[]): number | null {
  return values.length === 0 ? null : values.reduce((all, one) => all + one, 0);
}
