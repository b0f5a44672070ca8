import {
  type AlertList,
  type EventList,
  type GpuHourAnswer,
  jobText,
  joinGpuFaults,
  type NodeDetail,
  type NodeHealth,
  runText,
  shownFault,
} from "@ringrift/protocol";
import type { JSX } from "preact";
import { jobLink } from "../address.ts";
import { Advice } from "../advice.tsx";
import { useAnswer } from "../ask.ts";
import { Spark } from "../curve/spark.tsx";
import { DrainButtons, DrainedText } from "../drain.tsx";
import { now } from "../live.ts";
import { Sign, State } from "../sign.tsx";
import { gibibytes, percent, span } from "../words.ts";
import { AlertsTable } from "./alerts.tsx";
import { DaemonsTable } from "./daemons.tsx";
import { EventsTable } from "./events.tsx";
import { Page } from "./page.tsx";

const pastSeconds = 7 * 86_400;

/** All that is known of one node: what is wrong with it and what to do, then its parts. */
export function NodePage({ id }: { id: string }): JSX.Element {
  const path = encodeURIComponent(id);
  const answer = useAnswer<NodeDetail>(`v1/nodes/${path}`, 2);
  const hour = useAnswer<GpuHourAnswer>(`v1/nodes/${path}/gpu-hour`, 30);
  const since = Math.floor(now.value / 3600) * 3600 - pastSeconds;
  const alerts = useAnswer<AlertList>(`v1/alerts?node=${path}&since=${since}`, 3);
  const events = useAnswer<EventList>(`v1/events?node=${path}&limit=100`, 5);
  const { node, drain = null } = answer.value ?? {};
  const drains = drain === null ? [] : [drain];
  return (
    <>
      <Page title={id} answer={answer}>
        {node !== undefined && <Condition node={node} />}
        {node?.role === "agent" && (
          <>
            <DrainedText nodes={[id]} drains={drains} />
            <div class="acts">
              <DrainButtons nodes={[id]} drains={drains} canDrain={node.retired === null} />
            </div>
          </>
        )}
      </Page>
      {node?.gpus != null && node.gpus.length > 0 && <Gpus node={node} hour={hour.value?.gpus ?? []} />}
      {node !== undefined && node.daemons.length > 0 && (
        <Section title="Daemons">
          <DaemonsTable isPart daemons={node.daemons.map((daemon) => ({ ...daemon, node: id }))} />
        </Section>
      )}
      <Section title="Alerts of the last 7 days">
        {alerts.problem !== "" && <p class="critical">{alerts.problem}</p>}
        <AlertsTable isPart alerts={alerts.value?.alerts ?? []} />
      </Section>
      <Section title="Events">
        <EventsTable isPart events={events.value?.events ?? []} />
      </Section>
      {node !== undefined && node.checks.length > 0 && <Checks node={node} />}
    </>
  );
}

function Section({
  title,
  children,
}: {
  title: string;
  children: JSX.Element | (JSX.Element | false)[];
}): JSX.Element {
  return (
    <section class="card" aria-label={title}>
      <h2>{title}</h2>
      {children}
    </section>
  );
}

function Condition({ node }: { node: NodeHealth }): JSX.Element {
  const { state, link, reportAgeSeconds, labels, reasons, jobs, runs, resources, version } = node;
  const faults = joinGpuFaults(node.faults, node.gpus?.length ?? null).map(shownFault);
  return (
    <>
      <p>
        <State state={state} />, connection <State state={link} />,{" "}
        {reportAgeSeconds === null ? "has not reported" : `reported ${span(0, reportAgeSeconds)} ago`}
      </p>
      {faults.map((fault) => (
        <p key={`${fault.kind} ${fault.subject}`} class="fault">
          <Sign
            tone={fault.severity === "info" || fault.backSeconds !== undefined ? "unknown" : fault.severity}
          />{" "}
          <b>{fault.summary}</b>
          {fault.backSeconds === undefined && `, for ${span(0, fault.ageSeconds)}`}
          <br />
          <Advice text={fault.action} /> <span class="dim">{fault.evidence}</span>
        </p>
      ))}
      {faults.length === 0 && reasons.map((reason) => <p key={reason}>{reason}</p>)}
      <p class="dim">
        {jobs === null ? "Its jobs are unknown" : jobs.length === 0 && "No job"}
        {jobs?.map((job, index) => (
          <span key={job.id}>
            {index > 0 && " · "}
            {job.id === "" ? jobText(job) : <a href={jobLink(job.id)}>{jobText(job)}</a>} {runText(runs, job)}
          </span>
        ))}
        {" · "}CPU {percent(resources?.cpuUtilizationRatio ?? null)} · memory{" "}
        {percent(resources?.memoryUsedRatio ?? null)}
        {" · "}agent {version}
        {Object.entries(labels).map(([name, value]) => ` · ${name} ${value}`)}
      </p>
    </>
  );
}

function Gpus({ node, hour }: { node: NodeHealth; hour: GpuHourAnswer["gpus"] }): JSX.Element {
  return (
    <Section title="GPUs">
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: who has no mouse scrolls it with the arrow keys. */}
      <section class="scroll" tabIndex={0} aria-label="Table of GPUs">
        <table>
          <thead>
            <tr>
              {["GPU", "State", "Load", "Last hour", "Temperature", "Last hour", "Memory", "Power"].map(
                (name, index) => (
                  <th key={index}>{name}</th>
                ),
              )}
            </tr>
          </thead>
          <tbody>
            {(node.gpus ?? []).map((gpu) => {
              const past = hour.find(({ busId }) => busId === gpu.busId);
              const name = gpu.index !== null ? `GPU ${gpu.index}` : gpu.state === "unknown" ? "GPU" : "lost";
              const { temperatureCelsius: celsius, powerWatts: watts } = gpu;
              return (
                <tr key={gpu.busId}>
                  <td title={`${gpu.name} ${gpu.uuid}`}>
                    {name} <span class="dim">{gpu.busId}</span>
                  </td>
                  <td>
                    <State state={gpu.state} />
                    {gpu.reason !== "" && <div class="dim">{gpu.reason}</div>}
                  </td>
                  <td>{percent(gpu.utilizationRatio)}</td>
                  <td>
                    <Spark
                      label={`Load of ${name} in the last hour`}
                      values={past?.use ?? []}
                      low={0}
                      high={100}
                    />
                  </td>
                  <td>{celsius === null ? "unknown" : `${Math.round(celsius)} °C`}</td>
                  <td>
                    <Spark
                      label={`Temperature of ${name} in the last hour`}
                      values={past?.celsius ?? []}
                      low={20}
                      high={95}
                    />
                  </td>
                  <td>
                    {gibibytes(gpu.memoryUsedBytes)} of {gibibytes(gpu.memoryTotalBytes)}
                  </td>
                  <td>{watts === null ? "unknown" : `${Math.round(watts)} W`}</td>
                </tr>
              );
            })}
          </tbody>
        </table>
      </section>
    </Section>
  );
}

function Checks({ node }: { node: NodeHealth }): JSX.Element {
  return (
    <details class="card">
      <summary>{node.checks.length} checks</summary>
      <table>
        <tbody>
          {node.checks.map(({ check, state, reason }) => (
            <tr key={check}>
              <td>{check}</td>
              <td>
                <State state={state} />
              </td>
              <td>{reason}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </details>
  );
}
