// core: pure

/** What one curve shows. */
export interface SeriesMeaning {
  readonly unit: string;
  readonly meaning: string;
}

export type ClusterSeriesName =
  | "score"
  | "nodes"
  | "nodesTakingWork"
  | "nodesUnknown"
  | "gpus"
  | "gpusUsable"
  | "criticalAlerts"
  | "warningAlerts"
  | "gpuUse";

/** Kept for the whole cluster, for a year. */
export const clusterSeries: Readonly<Record<ClusterSeriesName, SeriesMeaning>> = {
  score: { unit: "points", meaning: "cluster health score, 0 to 100" },
  nodes: { unit: "nodes", meaning: "total nodes, excluding retired nodes" },
  nodesTakingWork: { unit: "nodes", meaning: "usable nodes: healthy or degraded, and not drained" },
  nodesUnknown: { unit: "nodes", meaning: "nodes whose state is unknown" },
  gpus: { unit: "GPUs", meaning: "total GPUs" },
  gpusUsable: { unit: "GPUs", meaning: "GPUs usable for training" },
  criticalAlerts: { unit: "alerts", meaning: "open critical alerts" },
  warningAlerts: { unit: "alerts", meaning: "open warning alerts" },
  gpuUse: { unit: "ratio", meaning: "mean utilization of all reporting GPUs" },
};

export type NodeSeriesName =
  | "takesWork"
  | "gpuUse"
  | "gpuTemperature"
  | "gpuPower"
  | "cpuUse"
  | "memoryUse"
  | "diskRate"
  | "networkRate";

/** Kept for each node, for 7 days. They are stored as whole numbers of `1 / perUnit`, which take a third of the space. */
export const nodeSeries: Readonly<Record<NodeSeriesName, SeriesMeaning & { readonly perUnit: number }>> = {
  takesWork: {
    unit: "ratio",
    perUnit: 1000,
    meaning: "fraction of time that the node was healthy or degraded",
  },
  gpuUse: { unit: "ratio", perUnit: 1000, meaning: "GPU utilization" },
  gpuTemperature: { unit: "celsius", perUnit: 1, meaning: "maximum GPU temperature" },
  gpuPower: { unit: "watts", perUnit: 1, meaning: "total GPU power draw" },
  cpuUse: { unit: "ratio", perUnit: 1000, meaning: "CPU utilization" },
  memoryUse: { unit: "ratio", perUnit: 1000, meaning: "memory utilization" },
  diskRate: { unit: "bytes per second", perUnit: 0.001, meaning: "disk throughput, read and write" },
  networkRate: {
    unit: "bytes per second",
    perUnit: 0.001,
    meaning: "network throughput, receive and transmit",
  },
};
