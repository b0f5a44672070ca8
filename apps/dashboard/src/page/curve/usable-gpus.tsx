import { computed } from "@preact/signals";
import type { AlertList } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { setQuery, view } from "../address.ts";
import { useAnswer } from "../ask.ts";
import { Choices } from "../choices.tsx";
import { count, timeText } from "../words.ts";
import { daySeconds, hourSeconds, spans, thisMinute, useHistory } from "./history.ts";
import { rangeOf } from "./line.ts";
import { Plot } from "./plot.tsx";
import { firstTime, fittingAxis, highest, partOf, seriesOf, valueAt } from "./samples.ts";
import { TimePointer } from "./time-pointer.tsx";

const chosenSpan = computed(() => view.value.query.span ?? "");
const chosenTime = computed(() => view.value.query.at);
/** Marks closer than this part of the width are one. */
const places = 200;

/** How many GPUs could be used, with a mark for each alert. A click says what happened then. */
export function UsableGpus(): JSX.Element {
  const asked = spans[chosenSpan.value]?.seconds;
  const { value, problem } = useHistory("series=gpusUsable,gpus", asked ?? daySeconds);
  const alerts = useAnswer<AlertList>("v1/alerts?since=", 10, asked ?? daySeconds).value?.alerts ?? [];
  const [pointed, setPointed] = useState<number | null>(null);
  const { samples, most } = useMemo(() => {
    const [usable, gpus] = [seriesOf(value, "gpusUsable"), seriesOf(value, "gpus").values];
    // A cluster that had no GPU yet had none that could not be used.
    const values = usable.values.map((each, index) => (gpus[index] === 0 ? null : each));
    return { samples: { at: usable.at, values }, most: highest(gpus) ?? 0 };
  }, [value]);
  const first = firstTime([samples]);
  const axis = fittingAxis(
    asked === undefined ? [hourSeconds, daySeconds] : [asked],
    first,
    thisMinute.value,
  );
  const range = rangeOf(samples.values, most);
  const marks = new Map(
    alerts
      .filter(
        ({ severity, since, explainedBy }) =>
          severity !== "info" && since > axis.from && explainedBy === null,
      )
      .sort((a, b) => Number(a.severity === "critical") - Number(b.severity === "critical"))
      .map(({ since, severity }) => [Math.round(partOf(since, axis) * places), severity]),
  );
  const then = valueAt(samples, pointed ?? axis.to);
  const text = `${timeText(pointed ?? axis.to)}: ${then === null ? "unknown" : `${count(Math.round(then))} of ${count(most)}`}`;
  const none = value === null ? "Loading…" : "Data appears 1 minute after the first GPU node connects.";
  const span = Object.entries(spans).find(([, { seconds }]) => seconds === axis.to - axis.from)?.[0] ?? "";
  return (
    <section class="usable" aria-labelledby="usable">
      <div class="head">
        <h2 id="usable">Usable GPUs</h2>
        <Choices name="span" label="Time range" of={Object.entries(spans)} chosen={span} />
      </div>
      {first === null ? (
        <p class="dim empty">{problem || none}</p>
      ) : (
        <>
          <TimePointer
            axis={axis}
            time={pointed}
            label="Usable GPUs over time. Press Enter to show events at the selected time."
            text={text}
            onPoint={setPointed}
            onOpen={(time) => setQuery({ at: String(time) })}
          >
            <Plot class="plot" samples={samples} axis={axis} range={range} />
            {[...marks].map(([place, severity]) => (
              <i key={place} class={`mark ${severity}`} style={{ left: `${(place / places) * 100}%` }} />
            ))}
            {chosenTime.value !== undefined && (
              <i class="cursor" style={{ left: `${partOf(Number(chosenTime.value), axis) * 100}%` }} />
            )}
          </TimePointer>
          <div class="ends dim">
            <span>{timeText(axis.from)}</span>
            <span>{pointed === null ? `scale: ${count(range.low)} to ${count(range.high)} GPUs` : text}</span>
            <span>now</span>
          </div>
        </>
      )}
    </section>
  );
}
