import type { HistoryAnswer, LiveNodePage } from "@ringrift/protocol";
import { highest, joined, mean, type Samples, seriesOf, sum } from "../curve/samples.ts";
import { type HostFigure, hostFigures } from "../host/figures.tsx";
import type { GpuValue, Recent } from "../host/hour.ts";
import { figures } from "../words.ts";

/** One curve of a node with its value of now. */
export interface Lane extends HostFigure {
  /** Where its scale begins. */
  readonly low?: number;
  /** A line across it. */
  readonly limit?: number | null;
}

export function lanesOf({ host, slowdownCelsius: limit }: LiveNodePage, recent: Recent): readonly Lane[] {
  const gpus = host.gpus ?? [];
  const use = mean(gpus.map((gpu) => gpu.use));
  const ofGpus: readonly Lane[] = [
    {
      name: "GPU utilization",
      series: "gpuUse",
      now: use && use / 100,
      figure: figures.ratio,
      of: "average",
      least: 1,
    },
    {
      name: "Max GPU temp",
      series: "gpuTemperature",
      now: highest(gpus.map((gpu) => gpu.celsius)),
      figure: figures.celsius,
      of: limit === null ? "" : `throttles at ${Math.round(limit)} °C`,
      low: 20,
      least: (limit ?? 85) + 5,
      limit,
    },
    {
      name: "GPU power",
      series: "gpuPower",
      now: sum(gpus.map((gpu) => gpu.watts)),
      figure: figures.watts,
      of: "total",
      least: 100,
    },
  ];
  return [...(host.gpus?.length === 0 ? [] : ofGpus), ...hostFigures(host, recent)];
}

/** How the values of all GPUs become the one of the node. */
const ofGpus: Readonly<Record<string, readonly [GpuValue, typeof mean]>> = {
  gpuUse: ["use", (values) => mean(values.map((value) => value && value / 100))],
  gpuTemperature: ["celsius", highest],
  gpuPower: ["watts", sum],
};

/** The averages of the history, and from where the server has them all values as they were taken. */
export function samplesOf(series: string, history: HistoryAnswer | null, recent: Recent | null): Samples {
  const averages = seriesOf(history, series);
  if (recent === null) return averages;
  const [name, join] = ofGpus[series] ?? [];
  const taken =
    name === undefined || join === undefined
      ? recent.ofHost(series)
      : joined(
          (recent.hour?.gpus ?? []).map(({ busId }) => recent.ofGpu(busId, name)),
          join,
        );
  const before = averages.at.filter((time) => time + 60 <= (taken.at[0] ?? Number.POSITIVE_INFINITY));
  return {
    at: [...before, ...taken.at],
    values: [...averages.values.slice(0, before.length), ...taken.values],
  };
}
