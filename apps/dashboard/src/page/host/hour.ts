import type { NodeHour } from "@ringrift/protocol";
import type { LiveHost } from "@ringrift/protocol/internal";
import { useAnswer } from "../ask.ts";
import { type Axis, firstTime, fittingAxis, noSamples, type Samples } from "../curve/samples.ts";
import { dataTime } from "../live.ts";

export type HostGpu = NonNullable<LiveHost["gpus"]>[number];
export type GpuValue = "use" | "celsius" | "watts";

/** The last values of one node, as its checks took them. */
export interface Recent {
  readonly axis: Axis;
  readonly hour: NodeHour | null;
  ofGpu(busId: string, name: GpuValue): Samples;
  ofHost(name: string): Samples;
}

/** Whole minutes, from two on. */
const lengths = Array.from({ length: 59 }, (_, index) => (index + 2) * 60);
/** The tapes move in these steps. */
const stepSeconds = 5;
/** The curve reaches the left edge with a value from before it. */
const beforeSeconds = 90;

/** @param seconds How far back, once the server knows the node for so long. */
export function useRecent(id: string, seconds: number): Recent {
  const path = `v1/nodes/${encodeURIComponent(id)}/hour?since=`;
  const { value: hour } = useAnswer<NodeHour>(path, stepSeconds, seconds + beforeSeconds);
  const ofGpu: Recent["ofGpu"] = (busId, name) => {
    const gpu = hour?.gpus.find((each) => each.busId === busId);
    return gpu === undefined ? noSamples : { at: gpu.at, values: gpu[name] };
  };
  const first = firstTime([
    ...(hour?.host ?? []),
    ...(hour?.gpus ?? []).map(({ busId }) => ofGpu(busId, "use")),
  ]);
  const to = Math.ceil(dataTime.value / stepSeconds) * stepSeconds;
  return {
    axis: fittingAxis(
      lengths.filter((length) => length <= seconds),
      hour === null ? 0 : first,
      to,
    ),
    hour,
    ofGpu,
    ofHost: (name) => hour?.host.find((each) => each.name === name) ?? noSamples,
  };
}

/** The GPUs of a node. Of one that does not answer, those that it had in its last minutes, without values. */
export function gpusOf({ gpus }: LiveHost, { hour }: Recent): readonly HostGpu[] {
  const values = { use: null, celsius: null, watts: null, memoryBytes: null, memoryTotalBytes: null };
  const work = { tone: "unknown", remark: "", isHot: false, lostAt: null, jobs: null, isBusy: null } as const;
  return gpus ?? (hour?.gpus ?? []).map(({ busId }, number) => ({ busId, number, ...values, ...work }));
}
