import {
  openOutagesText,
  periodText,
  reliabilityFigures,
  reliabilityGroupNames,
  reliabilityHints,
  reliabilityTable,
  reliabilityTimeTable,
  type TextTable,
  tooLittleData,
} from "@ringrift/presentation/internal";
import {
  capitalized,
  type Reliability,
  type ReliabilityPeriod,
  reliabilityGroupings,
} from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { setQuery, view } from "../address.ts";
import { Advice } from "../advice.tsx";
import { useAnswer } from "../ask.ts";
import { Choices } from "../choices.tsx";
import { useTitle } from "../frame/tab.ts";
import { dataTime, summary } from "../live.ts";
import { readPeriod } from "./reliability-period.ts";
import { ReportTabs } from "./report-tabs.tsx";
import { TrendChart } from "./trend-chart.tsx";

const periods = Object.entries({
  "7d": "7 days",
  "30d": "30 days",
  "last-month": "Last month",
  "90d": "90 days",
  "365d": "1 year",
}).map(([key, name]) => [key, { name }] as const);

/** Availability and fault rates of a period, laid out for printing. */
export function ReliabilityPage(): JSX.Element {
  useTitle("Reliability");
  const { since, parameters, pastSeconds, problem } = readPeriod(view.value.query, dataTime.peek());
  const answer = useAnswer<Reliability>(`v1/usage/reliability?limit=100&${parameters}`, 60, pastSeconds);
  const report = answer.value;
  const { current, previous } = report ?? {};
  return (
    <div class="usage reliability">
      <ReportTabs />
      <div class="head">
        <div>
          <h1>Reliability</h1>
          <p class="dim">
            {report === null && answer.problem === "" && "Loading…"}
            {current && `Cluster ${summary.value?.clusterId ?? "unknown"}, `}
            {current && periodText(current.from, current.to)}
            {current && <br />}
            {current &&
              `Previous period: ${previous ? periodText(previous.from, previous.to) : "no records"}`}
          </p>
        </div>
        <Choices name="since" label="Period" of={periods} chosen={since} clears={["from", "until"]} />
        <div class="reliability-dates">
          <DateInput name="from" />
          <DateInput name="until" />
        </div>
      </div>
      {[problem, answer.problem].filter(Boolean).map((text) => (
        <p key={text} role="alert" class="say bad">
          {text}
        </p>
      ))}
      {report?.notes.map(({ code, text }) => (
        <p key={text} class={code === "stale" ? "say" : "say neutral"}>
          <Advice text={text} />
        </p>
      ))}
      {report && current && <Report report={report} current={current} />}
    </div>
  );
}

function DateInput({ name }: { name: "from" | "until" }): JSX.Element {
  return (
    <label>
      {capitalized(name)}{" "}
      <input
        type="date"
        value={view.value.query[name] ?? ""}
        onChange={(event) => setQuery({ since: "", [name]: event.currentTarget.value })}
      />
    </label>
  );
}

function Report({ report, current }: { report: Reliability; current: ReliabilityPeriod }): JSX.Element {
  return (
    <>
      <div class="reliability-figures">
        {reliabilityFigures(current, report.previous).map(({ name, value, sample, previous, definition }) => (
          <section key={name} class="card">
            <h2>{name}</h2>
            <b class={value === null ? "dim" : "value"}>{value ?? capitalized(tooLittleData)}</b>
            <p>{sample}</p>
            <p>Previous: {previous}</p>
            <small class="dim">{definition}</small>
          </section>
        ))}
        <section class="card">
          <PlainTable table={reliabilityTimeTable(current)} />
        </section>
      </div>
      <section class="card" aria-label="Trend">
        <div class="usage-columns">
          <TrendChart report={report} of="availability" />
          <TrendChart report={report} of="faults" />
        </div>
      </section>
      {reliabilityGroupings.map((by) => (
        <section key={by} class="card">
          <h2>By {reliabilityGroupNames[by]}</h2>
          {report.by[by].rows.length === 0 && <p class="dim">No faults were recorded in this period.</p>}
          <PlainTable table={reliabilityTable(by, report.by[by])} isWide />
          {by === "fault" && <p>{openOutagesText(report)}</p>}
        </section>
      ))}
      <p class="dim">{Object.values(reliabilityHints).join(" ")}</p>
    </>
  );
}

/** Shows all rows, so that they are printed. On a phone, each row of a wide table becomes a paragraph. */
function PlainTable({ table, isWide }: { table: TextTable; isWide?: boolean }): JSX.Element {
  const { heading, rows, remarks } = table;
  return (
    <section
      class={isWide ? "scroll" : ""}
      tabIndex={isWide ? 0 : undefined}
      aria-label={`Table by ${heading[0]}`}
    >
      <table class="usage-totals" hidden={rows.length === 0}>
        <thead>
          <tr>
            {heading.map((name) => (
              <th key={name}>{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={row[0]}>
              {row.map((cell, at) => (
                <td key={at} data-name={heading[at]} class={at === 0 && isWide ? "text" : ""}>
                  {cell}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {remarks.length > 0 && <p class="dim">{remarks.join(" ")}</p>}
    </section>
  );
}
