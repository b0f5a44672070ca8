import { stateText, stateTone } from "@ringrift/presentation/internal";
import type { LiveHost, LiveJob } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { nodeLink } from "../address.ts";
import { home, summary } from "../live.ts";
import { Sign, Value } from "../sign.tsx";
import { figures, timeText } from "../words.ts";
import { Figures } from "./figures.tsx";
import { groupGpus } from "./gpu-groups.ts";
import { GpuRows, hasValues } from "./gpu-rows.tsx";
import { gpusOf, type HostGpu, type Recent, useRecent } from "./hour.ts";
import { Tape } from "./tape.tsx";
import { Work } from "./work.tsx";

const shownSeconds = 600;

interface Props {
  readonly host: LiveHost;
  readonly jobs: readonly LiveJob[];
}

/** The only node of a cluster: a row for each GPU, and its own values below. */
export function OnlyHost({ host, jobs }: Props): JSX.Element {
  const recent = useRecent(host.id, shownSeconds);
  return (
    <>
      {host.gpus?.length !== 0 && (
        <section class="card gpus" aria-labelledby="host">
          <div class="head">
            <h2 id="host">{host.id}</h2>
            <Remarks host={host} />
            <a class="right" href={nodeLink(host.id)}>
              Details for {host.id}
            </a>
          </div>
          {gpusOf(host, recent).length > 0 && <GpuRows host={host} jobs={jobs} recent={recent} />}
        </section>
      )}
      <Figures class="card figures" host={host} recent={recent} />
    </>
  );
}

/** One of a few nodes: its GPUs side by side, and below them whose work it is. */
export function HostCard({ host, jobs }: Props): JSX.Element {
  const recent = useRecent(host.id, shownSeconds);
  // The same width on all cards.
  const most = Math.max(
    1,
    ...(home.value?.hosts ?? []).map(({ gpus }) => gpus?.length ?? 0),
    gpusOf(host, recent).length,
  );
  return (
    <section class="card host" aria-label={host.id}>
      <div class="head">
        <h2>
          <Sign tone={stateTone(host.state)} /> <a href={nodeLink(host.id)}>{host.id}</a>
        </h2>
        <Remarks host={host} />
        <Figures class="brief" host={host} recent={recent} />
      </div>
      <div class="groups" style={{ "--of-node": most }}>
        {groupGpus(gpusOf(host, recent), jobs).map((group) => (
          <div key={group.gpus[0]?.busId} class={group.kind} style={{ "--gpus": group.gpus.length }}>
            <ul>
              {group.gpus.map((gpu) => (
                <SmallGpu key={gpu.busId} gpu={gpu} recent={recent} />
              ))}
            </ul>
            {group.kind !== "lost" && (
              <p class="by">
                <Work group={group} onLine={host.id} />
              </p>
            )}
          </div>
        ))}
      </div>
    </section>
  );
}

function Remarks({ host: { id, model, state, fault, gpus, silentSince } }: { host: LiveHost }): JSX.Element {
  const { drained = [], down = [], needs = [] } = summary.value ?? {};
  const hasRow = needs.some(({ node, nodes }) => node === id || nodes?.includes(id));
  return (
    <>
      <span class="dim">{gpus === null ? "GPUs unknown" : model || "no GPUs"}</span>
      {state !== "healthy" && <b class={stateTone(state)}>{stateText(state)}</b>}
      {fault !== "" && !hasRow && <span class="dim">{fault}</span>}
      {silentSince !== null && <span class="dim">no data since {timeText(silentSince)}</span>}
      {drained.includes(id) && <span class="tag">{down.includes(id) ? "down in Slurm" : "drained"}</span>}
    </>
  );
}

function SmallGpu({ gpu, recent }: { gpu: HostGpu; recent: Recent }): JSX.Element {
  const { number, use, celsius, watts, tone, remark, lostAt } = gpu;
  return (
    <li title={remark || undefined}>
      <p>
        <b>
          <span class="hidden">GPU </span>
          {number} {tone !== "ok" && <Sign tone={tone} />}
        </b>
        {use !== null && <Value of={figures.ratio(use / 100)} />}
      </p>
      <Tape gpu={gpu} recent={recent} />
      <p class="dim">
        {hasValues(gpu) ? (
          [figures.celsius(celsius), figures.watts(watts)].map(
            ([value, unit]) => unit !== "" && <small key={unit}>{`${value} ${unit} `}</small>,
          )
        ) : (
          <small class={lostAt === null ? "" : "critical"}>{lostAt === null ? "no data" : "lost"}</small>
        )}
      </p>
    </li>
  );
}
