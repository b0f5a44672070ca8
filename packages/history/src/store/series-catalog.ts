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
  score: { unit: "points", meaning: "health score of the cluster, 0 to 100" },
  nodes: { unit: "nodes", meaning: "nodes that count, without the retired ones" },
  nodesTakingWork: { unit: "nodes", meaning: "usable nodes: healthy or degraded, and not drained" },
  nodesUnknown: { unit: "nodes", meaning: "nodes whose state is unknown" },
  gpus: { unit: "GPUs", meaning: "GPUs of all nodes" },
  gpusUsable: { unit: "GPUs", meaning: "GPUs that can be used for training" },
  criticalAlerts: { unit: "alerts", meaning: "open critical alerts" },
  warningAlerts: { unit: "alerts", meaning: "open alerts that are warnings" },
  gpuUse: { unit: "ratio", meaning: "mean use of all GPUs that have a value" },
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
    meaning: "share of the time in which the node was healthy or degraded",
  },
  gpuUse: { unit: "ratio", perUnit: 1000, meaning: "use of its GPUs" },
  gpuTemperature: { unit: "celsius", perUnit: 1, meaning: "temperature of its hottest GPU" },
  gpuPower: { unit: "watts", perUnit: 1, meaning: "power that its GPUs take together" },
  cpuUse: { unit: "ratio", perUnit: 1000, meaning: "use of its CPU" },
  memoryUse: { unit: "ratio", perUnit: 1000, meaning: "use of its memory" },
  diskRate: { unit: "bytes per second", perUnit: 0.001, meaning: "bytes that its disks read and wrote" },
  networkRate: { unit: "bytes per second", perUnit: 0.001, meaning: "bytes that it received and sent" },
};
