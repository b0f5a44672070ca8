// core: pure

import { isAvailable } from "@ringrift/cluster-monitor/internal";
import type { HistoryMinute, LastHour } from "@ringrift/history";
import type { LeaderView, NodeHealth } from "@ringrift/protocol";

type RateOf = (name: "diskRate" | "networkRate") => number | null;

const nodeValues = {
  takesWork: (node: NodeHealth) => (node.state === "unknown" ? null : Number(isAvailable(node))),
  gpuUse: ({ resources }: NodeHealth) => resources?.gpuUtilizationRatio ?? null,
  gpuTemperature: ({ gpus }: NodeHealth) => highest(gpus?.map((gpu) => gpu.temperatureCelsius)),
  gpuPower: ({ gpus }: NodeHealth) => sum(gpus?.map((gpu) => gpu.powerWatts)),
  cpuUse: ({ resources }: NodeHealth) => resources?.cpuUtilizationRatio ?? null,
  memoryUse: ({ resources }: NodeHealth) => resources?.memoryUsedRatio ?? null,
  // A node has resources only while its reports are fresh.
  diskRate: ({ resources }: NodeHealth, rateOf: RateOf) => (resources === null ? null : rateOf("diskRate")),
  networkRate: ({ resources }: NodeHealth, rateOf: RateOf) =>
    resources === null ? null : rateOf("networkRate"),
};
type NodeValue = keyof typeof nodeValues;
const valueNames = Object.keys(nodeValues) as readonly NodeValue[];

/** Sums and counts of the samples of one node, in the order of `valueNames`. */
interface Samples {
  readonly sums: number[];
  readonly counts: number[];
}

/** Averages each minute's samples into one row. A value without samples stays unknown. */
export class MinuteAverages {
  readonly #rates: Pick<LastHour, "rate">;
  #minute = 0;
  #view: LeaderView | null = null;
  #nodes = new Map<string, Samples>();
  /** The utilization of all GPUs in the cluster. */
  #gpuUse = { sum: 0, count: 0 };

  constructor(rates: Pick<LastHour, "rate">) {
    this.#rates = rates;
  }

  /**
   * Adds one sample of every node.
   *
   * @param view The leader's view; null without a leader.
   * @param wallSeconds A Unix timestamp.
   * @returns the previous minute, if this is the first sample of a new one
   */
  sample(nodes: readonly NodeHealth[], view: LeaderView | null, wallSeconds: number): HistoryMinute | null {
    const minute = Math.floor(wallSeconds / 60);
    const done = minute === this.#minute || this.#nodes.size === 0 ? null : this.#finishMinute();
    this.#minute = minute;
    this.#view = view;
    for (const node of nodes)
      if (node.role === "agent" && node.state !== "retired") this.#add(node, wallSeconds);
    return done;
  }

  #add(node: NodeHealth, wallSeconds: number): void {
    let samples = this.#nodes.get(node.id);
    if (samples === undefined) {
      samples = { sums: valueNames.map(() => 0), counts: valueNames.map(() => 0) };
      this.#nodes.set(node.id, samples);
    }
    for (const utilization of known(node.gpus?.map((gpu) => gpu.utilizationRatio))) {
      this.#gpuUse.sum += utilization;
      this.#gpuUse.count += 1;
    }
    const rateOf: RateOf = (name) => this.#rates.rate(node.id, name, wallSeconds);
    for (const [index, name] of valueNames.entries()) {
      const value = nodeValues[name](node, rateOf);
      if (value === null) continue;
      samples.sums[index] = (samples.sums[index] ?? 0) + value;
      samples.counts[index] = (samples.counts[index] ?? 0) + 1;
    }
  }

  #finishMinute(): HistoryMinute {
    const samples = [...this.#nodes.values()];
    const column = (index: number): Float32Array =>
      // 0 / 0 is not a number, which stands for unknown.
      Float32Array.from(samples, ({ sums, counts }) => (sums[index] ?? 0) / (counts[index] ?? 0));
    const nodes = [...this.#nodes.keys()];
    const gpuUse = this.#gpuUse.count === 0 ? {} : { gpuUse: this.#gpuUse.sum / this.#gpuUse.count };
    this.#nodes = new Map();
    this.#gpuUse = { sum: 0, count: 0 };
    return {
      time: this.#minute * 60,
      cluster: { ...(this.#view === null ? {} : clusterValues(this.#view)), ...gpuUse },
      nodes,
      nodeValues: Object.fromEntries(valueNames.map((name, index) => [name, column(index)])),
    };
  }
}

function clusterValues({ score, counts, alerts }: LeaderView): HistoryMinute["cluster"] {
  const open = alerts.filter(({ state, explainedBy }) => state === "firing" && explainedBy === null);
  return {
    score: score.score,
    nodes: counts.total,
    nodesTakingWork: counts.takeWork,
    nodesUnknown: counts.unknown,
    gpus: counts.gpus,
    gpusUsable: counts.usableGpus,
    criticalAlerts: open.filter(({ severity }) => severity === "critical").length,
    warningAlerts: open.filter(({ severity }) => severity === "warning").length,
  };
}

function known(values: readonly (number | null)[] | undefined): number[] {
  return (values ?? []).filter((value) => value !== null);
}

function highest(values: readonly (number | null)[] | undefined): number | null {
  const all = known(values);
  return all.length === 0 ? null : Math.max(...all);
}

function sum(values: readonly (number | null)[] | undefined): number | null {
  const all = known(values);
  return all.length === 0 ? null : all.reduce((total, value) => total + value, 0);
}
