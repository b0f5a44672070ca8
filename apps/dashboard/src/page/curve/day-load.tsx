import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { percent } from "../words.ts";
import { daySeconds, hourSeconds, lengthText, thisMinute, useHistory } from "./history.ts";
import { Plot, Ticks } from "./plot.tsx";
import { firstTime, fittingAxis, mean, seriesOf } from "./samples.ts";

const lengths = [300, 600, 1200, 1800, ...[1, 2, 4, 8, 12, 24].map((hours) => hours * hourSeconds)];

/** The load of the last day; nothing before its first minute is over. @param of whose history, such as `node=gpu-1&` */
export function DayLoad({ of, series }: { of: string; series: "gpuUse" | "cpuUse" }): JSX.Element | null {
  const { value } = useHistory(`${of}series=${series}`, daySeconds);
  const samples = useMemo(() => seriesOf(value, series), [value]);
  const first = firstTime([samples]);
  if (first === null) return null;
  const axis = fittingAxis(lengths, first, thisMinute.value);
  return (
    <figure class="day">
      <figcaption>
        <span class="dim">
          {series === "gpuUse" ? "GPU" : "CPU"} utilization, last {lengthText(axis.to - axis.from)}
        </span>{" "}
        <b>{percent(mean(samples.values))} average</b>
      </figcaption>
      <Plot class="plot" samples={samples} axis={axis} range={{ low: 0, high: 1 }} />
      <Ticks axis={axis} />
    </figure>
  );
}
