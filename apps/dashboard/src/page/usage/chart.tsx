import { amountText, periodText, usageLabel, usageOrder } from "@ringrift/presentation/internal";
import type { Usage } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { TimePointer } from "../curve/time-pointer.tsx";
import { count } from "../words.ts";
import { averageGpus, gpuTicks, layerPath, stepsOf, timeTicks } from "./stack.ts";

/** The average number of GPUs in each class, stacked per hour or day. */
export function UsageChart({ usage }: { usage: Usage }): JSX.Element | null {
  const { stepSeconds, notes } = usage;
  const [pointed, setPointed] = useState<number | null>(null);
  const { steps, ticks, paths } = useMemo(() => {
    const steps = stepsOf(usage);
    const ticks = gpuTicks(steps);
    return { steps, ticks, paths: usageOrder.map((name) => layerPath(steps, name, ticks.at(-1) ?? 1)) };
  }, [usage]);
  const index = Math.min(pointed ?? steps.length, steps.length - 1);
  const step = steps[index];
  if (step === undefined) return null;
  const part = (index + 0.5) / steps.length;
  const period = periodText(step.from, step.to);
  const values = usageOrder.map((name) => ({
    name,
    label: usageLabel(name, notes),
    gpus: amountText(averageGpus(step, [name])),
  }));
  const text =
    step.hours === null ? "No records" : values.map(({ label, gpus }) => `${label} ${gpus}`).join("; ");
  return (
    <figure class="usage-chart">
      <figcaption class="dim">
        GPUs, {stepSeconds > 3600 ? "daily" : "hourly"} average. Times are in UTC.
        {steps.some(({ hours }) => hours === null) && " Gaps have no records."}
      </figcaption>
      <div class="usage-y dim" aria-hidden="true">
        {ticks.map((tick) => (
          <span key={tick}>{count(tick)}</span>
        ))}
      </div>
      <TimePointer
        axis={{ from: 0, to: steps.length * stepSeconds }}
        steps={steps.length}
        time={pointed === null ? null : (index + 0.5) * stepSeconds}
        label="Average number of GPUs by class over time"
        text={`${period}: ${text}`}
        onPoint={(time) => setPointed(time === null ? null : Math.floor(time / stepSeconds))}
      >
        <div class="usage-layer usage-grid" style={{ backgroundSize: `100% ${100 / (ticks.length - 1)}%` }} />
        {usageOrder.map((name, at) => (
          <div key={name} class="usage-layer" data-class={name} style={{ clipPath: paths[at] }} />
        ))}
        {pointed !== null && (
          <div
            class="card usage-values"
            style={{
              [part < 0.5 ? "left" : "right"]: `min(${100 * Math.min(part, 1 - part)}% + 12px, 100% - 150px)`,
            }}
          >
            <b>{period}</b>
            {step.hours === null ? (
              <p>{text}</p>
            ) : (
              values.toReversed().map(({ name, label, gpus }) => (
                <p key={name}>
                  <span data-class={name} />
                  {label}
                  <span class="right value">{gpus}</span>
                </p>
              ))
            )}
          </div>
        )}
      </TimePointer>
      <div class="usage-x dim" aria-hidden="true">
        {timeTicks(steps, stepSeconds).map(([at, label]) => (
          <span key={at} style={{ left: `${(100 * at) / steps.length}%` }}>
            {label}
          </span>
        ))}
      </div>
    </figure>
  );
}
