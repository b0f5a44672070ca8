import { amountText, costText, periodText, usageHints, usageOrder } from "@ringrift/presentation/internal";
import { capitalized, type Usage, type UsageAmounts, usageGroupings } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { localLink, setQuery, view } from "../address.ts";
import { Advice } from "../advice.tsx";
import { useAnswer } from "../ask.ts";
import { Choices } from "../choices.tsx";
import { CommandLine } from "../copy-button.tsx";
import { useTitle } from "../frame/tab.ts";
import { UsageChart } from "./chart.tsx";
import { CsvButton } from "./csv-button.tsx";
import { GroupTable } from "./groups.tsx";
import { ReliabilityPage } from "./reliability.tsx";
import { ReportTabs } from "./report-tabs.tsx";
import { readSelection } from "./selection.ts";
import { ClassTotals, LostWorkTotals } from "./totals.tsx";

const periods = Object.entries({
  "24h": "24 hours",
  "7d": "7 days",
  "30d": "30 days",
  "90d": "90 days",
  "397d": "13 months",
}).map(([key, name]) => [key, { name }] as const);
const groupings = usageGroupings.map((key) => [key, { name: capitalized(key) }] as const);

export function UsagePage(): JSX.Element {
  return view.value.path[1] === "reliability" ? <ReliabilityPage /> : <GpuHoursPage />;
}

/** Where the GPU-hours went, largest losses first. */
function GpuHoursPage(): JSX.Element {
  useTitle("Usage");
  const { since, seconds, by, price, problems } = readSelection(view.value.query);
  const answer = useAnswer<Usage>(
    `v1/usage?by=${by}&limit=1000${price === null ? "" : `&price=${price}`}&from=`,
    60,
    seconds,
  );
  const isLoading = answer.value === null && answer.problem === "";
  // Keeping the last report while the next one loads preserves the focus and scroll position.
  const shown = useRef<Usage | null>(null);
  if (!isLoading) shown.current = answer.value;
  const usage = shown.current;
  return (
    <div class="usage" aria-busy={isLoading}>
      <ReportTabs />
      <div class="head">
        <div>
          <h1>GPU usage</h1>
          <p class="dim">{isLoading ? "Loading…" : usage?.total && periodText(usage.from, usage.to)}</p>
        </div>
        <Choices name="since" label="Period" of={periods} chosen={since} />
        <PriceInput configured={price === null && !isLoading ? usage?.price : null} />
      </div>
      {[...problems, answer.problem].filter(Boolean).map((text) => (
        <p key={text} role="alert" class="say bad">
          {text}
        </p>
      ))}
      {usage?.notes.map(({ code, text }) => (
        <p
          key={text}
          class={["partial_period", "no_data", "detail_dropped"].includes(code) ? "say neutral" : "say"}
        >
          <Advice text={text} />
        </p>
      ))}
      {usage?.total && <Report usage={usage} total={usage.total} by={by} />}
    </div>
  );
}

/** Uncontrolled, so that a refresh does not discard what is being typed. */
function PriceInput({ configured }: { configured: number | null | undefined }): JSX.Element {
  const { price = "" } = view.value.query;
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    if (input.current) input.current.value = price;
  }, [price]);
  return (
    <label class="usage-price">
      Price per GPU-hour
      <input
        ref={input}
        inputMode="decimal"
        placeholder={`${configured ?? "optional"}`}
        onChange={(event) => setQuery({ price: event.currentTarget.value.trim() })}
      />
    </label>
  );
}

function Report({ usage, total, by }: { usage: Usage; total: UsageAmounts; by: string }): JSX.Element {
  return (
    <>
      <Losses usage={usage} />
      <section class="card" aria-labelledby="over-time">
        <div class="head">
          <h2 id="over-time">Usage over time</h2>
          <CsvButton usage={usage} by={null} />
        </div>
        <div class="usage-columns usage-history">
          <UsageChart usage={usage} />
          <ClassTotals usage={usage} total={total} classes={usageOrder.toReversed()} />
        </div>
      </section>
      <div class="usage-columns">
        <section class="card" aria-labelledby="lost-work">
          <h2 id="lost-work">Lost work</h2>
          <LostWorkTotals usage={usage} />
        </section>
        <Offenders usage={usage} />
      </div>
      <section class="card" aria-labelledby="groups">
        <div class="head">
          <h2 id="groups">GPU-hours by {usage.by}</h2>
          <Choices name="by" label="Group by" of={groupings} chosen={by} />
          <CsvButton usage={usage} by={usage.by} />
        </div>
        <GroupTable usage={usage} />
      </section>
    </>
  );
}

function Losses({ usage: { losses } }: { usage: Usage }): JSX.Element {
  return (
    <section class="card" aria-labelledby="losses">
      <div class="head">
        <h2 id="losses">Largest losses</h2>
        {losses.some(({ kind }) => kind === "fault") && <small class="dim">{usageHints.losses}</small>}
      </div>
      {losses.length === 0 && <p class="dim">No significant losses were recorded in this period.</p>}
      <ol class="usage-losses">
        {losses.map(({ text, detail, gpuHours, cost, link }, index) => (
          <li key={index}>
            <span class="dim" aria-hidden="true">
              {index + 1}
            </span>
            <div>
              <a href={localLink(link)}>{text}</a>
              <small class="dim">{detail}</small>
            </div>
            <div class="value">
              <b>{amountText(gpuHours)}</b> <i>GPU-hours</i>
              {cost !== null && <small class="dim">cost {costText(cost)}</small>}
            </div>
          </li>
        ))}
      </ol>
    </section>
  );
}

function Offenders({ usage: { repeatOffenders } }: { usage: Usage }): JSX.Element {
  return (
    <section class="card" aria-labelledby="offenders">
      <h2 id="offenders">Repeat offenders</h2>
      {repeatOffenders.map(({ node, evidence, command, link }) => (
        <div key={node}>
          <p>
            <a href={localLink(link)}>
              <b>{node}</b>
            </a>
            : {evidence}
          </p>
          <CommandLine command={command} />
        </div>
      ))}
      <p class="dim">
        {repeatOffenders.length > 0
          ? usageHints.offenders
          : "No node has significantly more job failures than its peers in the last 30 days."}
      </p>
    </section>
  );
}
