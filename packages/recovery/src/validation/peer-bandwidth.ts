// core: pure
import type { NodeHealth } from "@ringrift/protocol";
import type { PeerBandwidth } from "@ringrift/protocol/internal";

export type TestedNode = Pick<
  NodeHealth,
  "id" | "labels" | "link" | "lastSeenSeconds" | "gpus" | "maintenance"
>;

const minPeers = 2;

/** The latest measurements of other nodes with this setup, except failed ones. Null if there are too few. */
export function peerBandwidth(id: string, setup: string, nodes: readonly TestedNode[]): PeerBandwidth | null {
  const values = nodes
    .flatMap((node) => {
      const { comparing, result } = node.maintenance?.validation ?? {};
      const measured = result?.outcome === "failed" ? undefined : (comparing ?? result?.bandwidth);
      return node.id !== id && measured?.setup === setup && measured.busBytesPerSecond > 0
        ? measured.busBytesPerSecond
        : [];
    })
    .sort((a, b) => a - b);
  if (values.length < minPeers) return null;
  const middle = (values.length - 1) / 2;
  const medianBytesPerSecond = ((values[Math.floor(middle)] ?? 0) + (values[Math.ceil(middle)] ?? 0)) / 2;
  return { nodes: values.length, medianBytesPerSecond };
}

/** Whether another node with the same GPU model has yet to measure its bandwidth. */
export function hasTestingPeer(id: string, nodes: readonly TestedNode[]): boolean {
  const model = nodes.find((node) => node.id === id)?.gpus?.[0]?.name;
  return nodes.some(({ link, gpus, maintenance }) => {
    const { result, comparing, fabric } = maintenance?.validation ?? {};
    return (
      link === "alive" && result === null && (comparing ?? fabric) === undefined && gpus?.[0]?.name === model
    );
  });
}
