import { signs, stateTone } from "@ringrift/presentation/internal";
import type { LiveNodePage } from "@ringrift/protocol";
import type { AlertList, EventList, NamedCheck } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { link } from "../address.ts";
import { useAnswer } from "../ask.ts";
import { CheckList } from "../checks.tsx";
import { daySeconds, hourSeconds } from "../curve/history.ts";
import { DrainButtons, DrainedText } from "../drain.tsx";
import { useTitle } from "../frame/tab.ts";
import { Hero } from "../hero.tsx";
import { nodeHeadline } from "../home/headline.ts";
import { Needs } from "../home/needs.tsx";
import { GpuRows } from "../host/gpu-rows.tsx";
import { gpusOf, useRecent } from "../host/hour.ts";
import { Incomplete } from "../incomplete.tsx";
import { dataTime } from "../live.ts";
import { DaemonsTable } from "../pages/daemons.tsx";
import { EventsTable } from "../pages/events.tsx";
import { Page } from "../pages/page.tsx";
import { SilenceNodeButton } from "../respond.tsx";
import { SetupNoteBanner } from "../setup-note.tsx";
import { Curves } from "./curves.tsx";
import { FaultHistoryCards } from "./fault-history.tsx";
import { RepairCard } from "./repair.tsx";
import { RepairButton } from "./repair-button.tsx";
import { ValidateButton } from "./validate-button.tsx";
import { ValidationCard } from "./validation.tsx";
import { WorstFault } from "./worst-fault.tsx";

/** All that is known of one node: what is wrong with it and what to do, its GPUs, and its past. */
export function NodePage({ id }: { id: string }): JSX.Element {
  const answer = useAnswer<LiveNodePage>(`v1/live/nodes/${encodeURIComponent(id)}`, 2);
  if (answer.value !== null) return <Node page={answer.value} problem={answer.problem} />;
  return (
    <>
      <Page title={id} answer={answer}>
        {null}
      </Page>
      {answer.problem !== "" && (
        <section class="card" aria-labelledby="events">
          <h2 id="events">Events</h2>
          <LastEvents path={encodeURIComponent(id)} />
        </section>
      )}
    </>
  );
}

function Node({ page, problem }: { page: LiveNodePage; problem: string }): JSX.Element {
  const { host, needs, jobs, facts, daemons, drain, checks, maintenance, repair } = page;
  const validation = maintenance?.validation;
  const { id } = host;
  const path = encodeURIComponent(id);
  const recent = useRecent(id, hourSeconds);
  const past = useAnswer<AlertList>(`v1/alerts?node=${path}&since=`, 10, 30 * daySeconds);
  const alerts = past.value?.alerts ?? [];
  const drains = drain === null ? [] : [drain];
  const [worst, ...others] = needs;
  const maintenanceCards = (
    <>
      {repair && <RepairCard repair={repair} />}
      {page.isAgent && <ValidationCard host={host} latest={validation} />}
    </>
  );
  const isCurrent = isUnderMaintenance(page);
  useTitle(id);
  return (
    <>
      {problem !== "" && (
        <p role="alert" class="say bad">
          {problem}
        </p>
      )}
      <Hero
        headline={nodeHeadline(page)}
        above={
          <p class="crumb">
            <a href={link(["nodes"])}>Nodes</a> / {facts.join(" · ")}
          </p>
        }
      >
        <div class="acts">
          <DrainButtons nodes={[id]} drains={drains} canDrain={page.isAgent && host.state !== "retired"} />
          {page.isAgent && <ValidateButton node={id} isRunning={validation?.result === null} />}
          {page.isAgent && host.state !== "retired" && <RepairButton node={id} repair={page.repair} />}
          <SilenceNodeButton node={id} />
        </div>
      </Hero>
      <div class="drained">
        <DrainedText nodes={[id]} drains={drains} schedulable={page.schedulable} />
      </div>
      {worst !== undefined && <WorstFault need={worst} alerts={alerts} />}
      <Needs needs={others} here={id} isBrief />
      {maintenance?.isTestingLocally && host.silentSince === null && (
        <p class="say neutral">A local validation is running on this node.</p>
      )}
      {isCurrent && maintenanceCards}
      <SetupNoteBanner note={page.setupNote} />
      {gpusOf(host, recent).length > 0 && (
        <section class="card gpus" aria-labelledby="gpus">
          <div class="head">
            <h2 id="gpus">GPUs</h2>
            <span class="dim">{host.model}</span>
          </div>
          <GpuRows host={host} jobs={jobs} recent={recent} />
        </section>
      )}
      {page.isAgent && (
        <FaultHistoryCards page={page} revision={alerts.map((alert) => alert.id + alert.state).join()} />
      )}
      {page.isAgent && <Curves page={page} recent={recent} alerts={alerts} problem={past.problem} />}
      {!isCurrent && maintenanceCards}
      {daemons.length > 0 && (
        <section class="card" aria-labelledby="daemons">
          <h2 id="daemons">Daemons</h2>
          <DaemonsTable isPart daemons={daemons.map((daemon) => ({ ...daemon, node: id }))} />
        </section>
      )}
      {checks.length > 0 && <Checks checks={checks} />}
      <Events path={path} />
    </>
  );
}

/** Old results belong below the GPUs and charts. */
function isUnderMaintenance({ drain, repair, maintenance }: LiveNodePage): boolean {
  const { result, finishedAt } = maintenance?.validation ?? {};
  if (drain !== null || repair?.state === "running" || result === null || result?.outcome === "failed")
    return true;
  return dataTime.peek() - Math.max(finishedAt ?? 0, repair?.steps.at(-1)?.at ?? 0) < hourSeconds;
}

const results = {
  critical: "failed",
  warning: "with a warning",
  unknown: "unknown",
  ok: "passed",
} as const;

function Checks({ checks }: { checks: readonly NamedCheck[] }): JSX.Element {
  const counts = (Object.keys(results) as (keyof typeof results)[])
    .map((tone) => [tone, checks.filter(({ state }) => stateTone(state) === tone).length] as const)
    .filter(([, many]) => many > 0);
  return (
    <details class="card fold">
      <summary>
        <h2>Checks</h2>
        {counts.map(([tone, many]) => (
          <span key={tone} class="dim">
            <span class={tone} aria-hidden="true">
              {signs[tone]}
            </span>{" "}
            {many} {results[tone]}
          </span>
        ))}
      </summary>
      <CheckList checks={checks} />
    </details>
  );
}

/** They are asked for once somebody opens them. */
function Events({ path }: { path: string }): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <details class="card fold" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        <h2>Events</h2>
      </summary>
      {isOpen && <LastEvents path={path} />}
    </details>
  );
}

function LastEvents({ path }: { path: string }): JSX.Element {
  const { value, problem } = useAnswer<EventList>(`v1/events?node=${path}&limit=100`, 5);
  return value === null ? (
    <p class="dim">{problem || "Loading…"}</p>
  ) : (
    <>
      <Incomplete of={value} />
      <EventsTable events={value.events} />
      {value.truncated && <p class="dim">Showing the latest 100 events.</p>}
    </>
  );
}
