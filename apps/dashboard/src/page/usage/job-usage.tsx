import { jobLostWorkText, jobUsageClasses } from "@ringrift/presentation/internal";
import type { Usage } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { link } from "../address.ts";
import { Advice } from "../advice.tsx";
import { dateTimeText } from "../words.ts";
import { GroupTable } from "./groups.tsx";
import { ClassTotals } from "./totals.tsx";

/** A job's GPU-hours over all its attempts. Renders nothing without records. */
export function JobUsage({ usage }: { usage: Usage | null }): JSX.Element | null {
  if (!usage?.total) return null;
  const { total, from, to, series, stepSeconds } = usage;
  const lost = jobLostWorkText(total.lostWork, usage.price);
  const classes = jobUsageClasses(total.hours);
  return (
    <section class="card" aria-labelledby="job-usage">
      <div class="head">
        <h2 id="job-usage">GPU usage</h2>
        <span class="dim">
          between {dateTimeText(Math.max(from, series[0]?.at ?? 0))} and{" "}
          {dateTimeText(Math.min(to, (series.at(-1)?.at ?? to) + stepSeconds))}
        </span>
        <a class="right" href={link(["usage"])}>
          Cluster usage
        </a>
      </div>
      <div class="usage-bar">
        {classes.map((name) => (
          <div
            key={name}
            data-class={name}
            style={{ width: `${(100 * total.hours[name]) / total.gpuHours}%` }}
          />
        ))}
      </div>
      <div class="usage-columns">
        <ClassTotals usage={usage} total={total} classes={classes} />
      </div>
      {lost !== null && <p>{lost}</p>}
      {usage.rows.length > 1 && !usage.array && <GroupTable usage={usage} isPart />}
      {usage.notes.map(({ text }) => (
        <p key={text} class="dim">
          <Advice text={text} />
        </p>
      ))}
    </section>
  );
}
