import { availabilityText, periodText } from "@ringrift/presentation/internal";
import type { Reliability } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { TimePointer } from "../curve/time-pointer.tsx";
import { count } from "../words.ts";

const maxTimeLabels = 6;

/** The availability or the fault count of each step. */
export function TrendChart({
  report,
  of,
}: {
  report: Reliability;
  of: "availability" | "faults";
}): JSX.Element {
  const { series, stepSeconds } = report;
  const [pointed, setPointed] = useState<number | null>(null);
  const values = series.map((step) => step[of]);
  const isRatio = of === "availability";
  const extent = Math.max(0, ...values.map((value) => (isRatio ? 1 - (value ?? 1) : (value ?? 0))));
  const range = isRatio
    ? ([0.01, 0.02, 0.05, 0.1, 0.2, 0.5].find((each) => each >= extent) ?? 1)
    : Math.max(2, 2 * Math.ceil(extent / 2));
  const bottom = isRatio ? 1 - range : 0;
  const index = Math.min(pointed ?? series.length, series.length - 1);
  const [start = 0, value = null] = [series[index]?.at, values[index]];
  const valueText = value === null ? "not monitored" : isRatio ? availabilityText(value) : count(value);
  const text = `${periodText(start, start + stepSeconds)}: ${valueText}`;
  const step = stepSeconds > 86_400 ? "week" : stepSeconds > 3600 ? "day" : "hour";
  const title = `${isRatio ? "Availability" : "Faults"} per ${step}`;
  const labelEvery = Math.ceil(series.length / maxTimeLabels);
  return (
    <figure class="usage-chart trend">
      <figcaption>
        <b>{title}</b>{" "}
        <span class="dim">
          {pointed !== null ? text : values.includes(null) && "Dotted steps were not monitored."}
        </span>
      </figcaption>
      <div class="usage-y dim" aria-hidden="true">
        {[0, 0.5, 1].map((part) => (
          <span key={part}>
            {isRatio ? `${+(100 * (bottom + part * range)).toFixed(1)}%` : count(part * range)}
          </span>
        ))}
      </div>
      <TimePointer
        axis={{ from: 0, to: series.length * stepSeconds }}
        steps={series.length}
        time={pointed === null ? null : (index + 0.5) * stepSeconds}
        label={title}
        text={text}
        onPoint={(time) => setPointed(time === null ? null : Math.floor(time / stepSeconds))}
      >
        <div class={`usage-layer usage-grid ${of}`}>
          {values.map((each, at) =>
            each === null ? (
              <div key={at} data-class="unknown" />
            ) : (
              <div key={at} style={{ height: `${(100 * (each - bottom)) / range}%` }} />
            ),
          )}
        </div>
      </TimePointer>
      <div class="usage-x dim" aria-hidden="true">
        {series.map(
          ({ at }, position) =>
            position % labelEvery === 0 && (
              <span key={at} style={{ left: `${(100 * (position + 0.5)) / series.length}%` }}>
                {new Date(at * 1000).toUTCString().slice(...(step === "hour" ? [17, 22] : [5, 11]))}
              </span>
            ),
        )}
      </div>
    </figure>
  );
}
