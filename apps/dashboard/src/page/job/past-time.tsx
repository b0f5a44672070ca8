import { figureText, signs } from "@ringrift/presentation/internal";
import type { JobDetail } from "@ringrift/protocol";
import type { JobPoint } from "@ringrift/protocol/internal";
import type { ComponentChildren, JSX } from "preact";
import { nodeLink } from "../address.ts";
import { lengthText } from "../curve/history.ts";
import { Plot } from "../curve/plot.tsx";
import { type Axis, known, partOf } from "../curve/samples.ts";
import { counted, span, timeText } from "../words.ts";
import { axisOf, faultsOnAxis } from "./time-axis.ts";
import { LogSource, UsualRate } from "./value-notes.tsx";

/** Progress, checkpoints and faults of the nodes above one another, so that one sees what came first. */
export function PastTime({ detail }: { detail: JobDetail }): JSX.Element | null {
  const { job, headline, checkpoints, timestamp: now } = detail;
  const { progress } = job;
  const { shown, more } = faultsOnAxis(detail);
  const axis = axisOf(detail);
  const stoppedAt = progress?.since ?? progress?.speed?.slowSince ?? null;
  const stopPart = stoppedAt === null ? 1 : partOf(stoppedAt, axis);
  const saved = checkpoints.filter(({ at }) => at >= axis.from).slice(-1);
  const isTelling = progress !== null && (progress.step !== null || progress.log !== undefined);
  if (!isTelling && shown.length === 0) return null;
  return (
    <section class="card" aria-labelledby="past">
      <h2 id="past">
        Last {lengthText(now - axis.from)} <small>progress, checkpoints and node faults</small>
      </h2>
      <div class="time" style={{ "--stop": stopPart }}>
        {isTelling && (
          <>
            <Curve
              name="Step"
              value={String(progress.step ?? "unknown")}
              detail={detail}
              axis={axis}
              column={1}
            />
            <Curve
              name="Steps/min"
              value={figureText(progress.stepsPerMinute) || "unknown"}
              detail={detail}
              axis={axis}
              column={2}
            />
            <Curve
              name="Loss"
              value={figureText(progress.loss) || "unknown"}
              detail={detail}
              axis={axis}
              column={3}
            />
          </>
        )}
        {saved.map(({ step, at }) => (
          <Lane key={at} name="Checkpoint">
            <Mark from={partOf(at, axis)}>
              <b aria-hidden="true">◆</b> step {step}, saved at {timeText(at, now)}
            </Mark>
          </Lane>
        ))}
        {shown.map(({ node, severity, summary, from, to }) => (
          <Lane key={`${node} ${summary} ${from}`} name={<a href={nodeLink(node)}>{node}</a>}>
            <Mark from={partOf(from, axis)} to={partOf(to ?? now, axis)}>
              <b class={severity === "info" ? "unknown" : severity}>
                {signs[severity === "info" ? "unknown" : severity]}
              </b>{" "}
              {summary}
              {to !== null && `, resolved after ${span(from, to)}`}
            </Mark>
          </Lane>
        ))}
        {stoppedAt !== null && <div class={`stop ${headline.tone}`} />}
        <div class="ends dim">
          <span>{timeText(axis.from, now)}</span>
          {stoppedAt !== null && <b class={headline.tone}>since {timeText(stoppedAt, now)}</b>}
          <span>now</span>
        </div>
      </div>
      {more > 0 && <p class="dim">and {counted(more, "more fault")} on the job's nodes</p>}
    </section>
  );
}

function Lane({ name, children }: { name: ComponentChildren; children: ComponentChildren }): JSX.Element {
  return (
    <div class="lane">
      <div>{name}</div>
      {children}
    </div>
  );
}

/** A text where the thing began; it ends there where the axis has no room behind it. */
function Mark(props: { from: number; to?: number; children: ComponentChildren }): JSX.Element {
  const { from, to = from, children } = props;
  const percent = (part: number): string => `${100 * part}%`;
  return (
    <div class="bar">
      <i style={{ left: percent(from), width: percent(to - from) }} />
      <span style={from < 0.5 ? { left: percent(from) } : { right: percent(1 - from) }}>{children}</span>
    </div>
  );
}

function Curve(props: {
  name: string;
  value: string;
  detail: JobDetail;
  axis: Axis;
  column: 1 | 2 | 3;
}): JSX.Element {
  const { progress } = props.detail.job;
  // A rate is that of the whole time since the point before it.
  const points = props.detail.points.flatMap((point, index, all): JobPoint[] =>
    props.column === 2 ? [[all[index - 1]?.[0] ?? point[0], 0, point[2], null], point] : [point],
  );
  const values = points.map((point) => point[props.column]);
  // A rate that changes a little is no wave.
  const low = props.column === 2 ? 0 : Math.min(...known(values));
  const high = Math.max(...known(values)) || 1;
  // A curve that hardly changes stands in the middle and not at an edge.
  const room = Math.max((high - low) * 0.1, Math.abs(high) * 0.005, 1e-9);
  const range = { low: low - room, high: high + room };
  return (
    <Lane
      name={
        <>
          {props.name} <b>{props.value}</b>
          {props.column === 2 ? (
            <UsualRate progress={progress} />
          ) : (
            <LogSource progress={progress} value={props.column === 1 ? "step" : "loss"} />
          )}
        </>
      }
    >
      <Plot class="plot" samples={{ at: points.map(([at]) => at), values }} axis={props.axis} range={range} />
    </Lane>
  );
}
