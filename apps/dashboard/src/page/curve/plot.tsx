import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { timeText } from "../words.ts";
import { linePath, type Range } from "./line.ts";
import { type Axis, type Samples, withGaps } from "./samples.ts";

const box = { width: 1000, height: 100 };

/** A curve that fills its place. The values stand beside it as text. */
export function Plot(props: { samples: Samples; axis: Axis; range: Range; class: string }): JSX.Element {
  const { samples, axis, range } = props;
  const [area, line] = useMemo(() => {
    const { at, values } = withGaps(samples, axis);
    const places = at.map((time) => ((time - axis.from) / (axis.to - axis.from)) * box.width);
    return [true, false].map((isArea) => linePath(values, range, box, isArea, places));
  }, [samples, axis.from, axis.to, range.low, range.high]);
  return (
    <svg
      class={props.class}
      viewBox={`0 -2 ${box.width} ${box.height + 4}`}
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      <path class="area" d={area} />
      <path class="line" d={line} />
    </svg>
  );
}

/** The times below a curve. */
export function Ticks({ axis: { from, to } }: { axis: Axis }): JSX.Element {
  const parts = to - from <= 300 ? [0] : [0, 0.25, 0.5, 0.75];
  const text = (time: number): string =>
    to - from > 2 * 86_400
      ? new Date(time * 1000).toLocaleDateString("en-GB", { day: "numeric", month: "short" })
      : timeText(time, time);
  return (
    <div class="ends dim" aria-hidden="true">
      {parts.map((part) => (
        <span key={part}>{text(from + part * (to - from))}</span>
      ))}
      <span>now</span>
    </div>
  );
}
