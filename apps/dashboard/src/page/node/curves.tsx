import { signs } from "@ringrift/presentation/internal";
import type { AlertRow, LiveNodePage } from "@ringrift/protocol";
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { view } from "../address.ts";
import { Choices } from "../choices.tsx";
import { daySeconds, hourSeconds, spans, thisMinute, useHistory } from "../curve/history.ts";
import { Plot, Ticks } from "../curve/plot.tsx";
import { type Axis, firstTime, highest, noSamples, partOf, seriesOf, valueAt } from "../curve/samples.ts";
import { TimePointer } from "../curve/time-pointer.tsx";
import type { Recent } from "../host/hour.ts";
import { Sign, Value } from "../sign.tsx";
import { counted, span, timeText, withUnit } from "../words.ts";
import { lanesOf, samplesOf } from "./lanes.ts";
import { type Mark, marksOf, placeNames } from "./marks.ts";

/** A name takes so much of the width. */
const nameRoom = 0.24;
const mostListed = 5;

/** The curves of a node above one another. Each fault crosses all of them. */
export function Curves(props: {
  page: LiveNodePage;
  recent: Recent;
  alerts: readonly AlertRow[];
  problem: string;
}): JSX.Element {
  const { page, recent, alerts } = props;
  const asked = spans[view.value.query.span ?? ""]?.seconds;
  const history = useHistory(`node=${encodeURIComponent(page.host.id)}`, asked ?? daySeconds);
  const [pointed, setPointed] = useState<number | null>(null);
  // A node that is new fills an hour better than a day.
  const isNew =
    history.value !== null &&
    (firstTime([seriesOf(history.value, "takesWork")]) ?? Number.POSITIVE_INFINITY) >
      thisMinute.value - hourSeconds;
  const seconds = asked ?? (isNew ? hourSeconds : daySeconds);
  const to = seconds === hourSeconds ? recent.axis.to : thisMinute.value;
  const axis = { from: to - seconds, to };
  const lanes = lanesOf(page, recent);
  const curves = useMemo(
    () =>
      new Map(
        lanes.map(({ series }) => [
          series,
          samplesOf(series, history.value, seconds === hourSeconds ? recent : null),
        ]),
      ),
    [history.value, seconds, seconds === hourSeconds && recent.hour, lanes.length],
  );
  const shown = lanes.map((lane) => {
    const samples = curves.get(lane.series) ?? noSamples;
    return { ...lane, samples, shown: lane.figure(pointed === null ? lane.now : valueAt(samples, pointed)) };
  });
  const marks = marksOf(page, alerts, axis);
  const when = pointed === null ? "now" : timeText(pointed);
  const problem = history.problem || props.problem;
  return (
    <section class="card" aria-labelledby="curves">
      <div class="head">
        <h2 id="curves">Metrics and faults</h2>
        <Choices
          name="span"
          label="Time range"
          of={Object.entries(spans)}
          chosen={Object.keys(spans).find((key) => spans[key]?.seconds === seconds) ?? ""}
        />
      </div>
      {problem !== "" && <p class="critical">{problem}</p>}
      <div class="lanes">
        <div class="lane of-marks">
          <p>
            <b>Faults</b> <span class="dim">{when}</span>
          </p>
        </div>
        {shown.map(({ name, of, samples, shown: figure, low = 0, least, limit }) => {
          const high = highest([least, ...samples.values]) ?? least;
          return (
            <div key={name} class="lane">
              <p>
                <b>{name}</b> <Value of={figure} /> <small class="dim">{of}</small>
              </p>
              <div>
                <Plot class="plot" samples={samples} axis={axis} range={{ low, high }} />
                {typeof limit === "number" && (
                  <i class="limit" style={{ bottom: `${(100 * (limit - low)) / (high - low)}%` }} />
                )}
              </div>
            </div>
          );
        })}
        <TimePointer
          axis={axis}
          time={pointed}
          label="Chart time cursor"
          text={`${when}: ${shown.map(({ name, shown: figure }) => `${name} ${withUnit(figure)}`).join(", ")}`}
          onPoint={setPointed}
        >
          <Bands marks={marks} axis={axis} />
        </TimePointer>
      </div>
      <Ticks axis={axis} />
      <MarkList marks={marks} />
    </section>
  );
}

function Bands({ marks, axis }: { marks: readonly Mark[]; axis: Axis }): JSX.Element {
  const sides = placeNames(marks, axis, nameRoom);
  const percent = (part: number): string => `${100 * part}%`;
  return (
    <div aria-hidden="true">
      {/* The areas are pale together, so that many faults do not hide the curves. */}
      {["areas", "lines"].map((layer) => (
        <div key={layer} class={layer}>
          {marks.map(({ key, tone, from, to }) => (
            <i
              key={key}
              class={`band ${tone}`}
              style={{ left: percent(partOf(from, axis)), right: percent(1 - partOf(to ?? axis.to, axis)) }}
            />
          ))}
        </div>
      ))}
      {marks.flatMap(({ key, tone, text, from }) => {
        const side = sides.get(key);
        if (side === undefined) return [];
        const left = partOf(from, axis) - (side === "before" ? nameRoom : 0);
        return (
          <span
            key={key}
            class={`band-name ${side}`}
            style={{ left: percent(left), width: percent(nameRoom) }}
          >
            <span>
              <span class={tone}>{signs[tone]}</span> {text.replace(/ \([^)]*\)/g, "")}
            </span>
          </span>
        );
      })}
    </div>
  );
}

/** The same in words, where names have no room and for those who hear the page. */
function MarkList({ marks }: { marks: readonly Mark[] }): JSX.Element {
  const [isAll, setAll] = useState(false);
  return (
    <>
      {marks.every(({ tone }) => tone === "unknown") && <p class="dim log">No alerts in this time range.</p>}
      <ol class="log">
        {marks.slice(0, isAll ? marks.length : mostListed).map(({ key, tone, text, from, to }) => (
          <li key={key}>
            <time class="dim">{timeText(from)}</time>
            <Sign tone={tone} />
            <span>
              {text.replace(/\.$/, "")}
              <span class="dim">
                {to === null ? ", ongoing" : tone !== "unknown" && `, resolved after ${span(from, to)}`}
              </span>
            </span>
          </li>
        ))}
      </ol>
      {marks.length > mostListed && (
        <button type="button" class="link" aria-expanded={isAll} onClick={() => setAll(!isAll)}>
          {isAll ? "Show fewer" : `Show ${counted(marks.length - mostListed, "earlier fault")}`}
        </button>
      )}
    </>
  );
}
