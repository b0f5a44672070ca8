import type { JSX } from "preact";
import { Plot } from "../curve/plot.tsx";
import { partOf } from "../curve/samples.ts";
import type { HostGpu, Recent } from "./hour.ts";

/** When a GPU without values had its last one; null where that is longer ago than the curves go back. */
export function lastValueAt({ busId, lostAt }: HostGpu, recent: Recent): number | null {
  const { at, values } = recent.ofGpu(busId, "use");
  return lostAt ?? at[values.findLastIndex((value) => value !== null)] ?? null;
}

/** The load of a GPU from left to right. It ends in a dark bar, which is now, or in hatching where there are no values. */
export function Tape({ gpu, recent }: { gpu: HostGpu; recent: Recent }): JSX.Element {
  const { axis } = recent;
  const { at, values } = recent.ofGpu(gpu.busId, "use");
  const end = gpu.use === null ? (lastValueAt(gpu, recent) ?? axis.from) : axis.to;
  const before = at.filter((time) => time < end);
  const samples = { at: [...before, end], values: [...values.slice(0, before.length), gpu.use] };
  return (
    <span class="tape">
      <Plot class="" samples={samples} axis={axis} range={{ low: 0, high: 100 }} />
      {gpu.use === null ? (
        <i
          class={gpu.lostAt === null ? "hatch" : "hatch critical"}
          style={{ left: `${Math.min(94, partOf(end, axis) * 100)}%` }}
        />
      ) : (
        <i class="now" style={{ height: `${gpu.use}%` }} />
      )}
    </span>
  );
}
