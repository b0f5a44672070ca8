// biome-ignore-all lint/a11y/useSemanticElements: the rows are grids, in which screen readers lose a table's own elements.
// biome-ignore-all lint/a11y/useFocusableInteractive: rows and headers of a table take no focus.

import { signs } from "@ringrift/presentation/internal";
import type { LiveHost, LiveJob } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { lengthText } from "../curve/history.ts";
import { Plot } from "../curve/plot.tsx";
import { highest, partOf, sum } from "../curve/samples.ts";
import { dataTime } from "../live.ts";
import { Sign, Value } from "../sign.tsx";
import { figures, span, timeText } from "../words.ts";
import { type GpuGroup, groupGpus } from "./gpu-groups.ts";
import { gpusOf, type HostGpu, type Recent } from "./hour.ts";
import { lastValueAt, Tape } from "./tape.tsx";
import { Work } from "./work.tsx";

/** A row for each GPU with its last minutes, and beside them whose work it is. @param props.jobs Left out where all are of one job. */
export function GpuRows(props: { host: LiveHost; jobs?: readonly LiveJob[]; recent: Recent }): JSX.Element {
  const { host, jobs, recent } = props;
  const gpus = gpusOf(host, recent);
  const groups = jobs ? groupGpus(gpus, jobs) : [{ kind: "jobs", jobs: [], gpus } as const];
  const totals = [
    ["Memory", figures.gibibytes(sum(gpus.map((gpu) => gpu.memoryBytes)))],
    ["Max temp", figures.celsius(highest(gpus.map((gpu) => gpu.celsius)))],
    ["Power", figures.watts(sum(gpus.map((gpu) => gpu.watts)))],
  ] as const;
  // One scale for all, so that a GPU that differs stands out.
  const mostWatts =
    highest(gpus.flatMap((gpu) => [gpu.watts, ...recent.ofGpu(gpu.busId, "watts").values])) || 1;
  return (
    <div class="gpu-rows" role="table" aria-label={`GPUs of ${host.id}`}>
      <div class="work names" role="rowgroup">
        <div class="gpu" role="row">
          <span role="columnheader">GPU</span>
          <span role="columnheader">Utilization, last {lengthText(recent.axis.to - recent.axis.from)}</span>
          {totals.map(([name, [value, unit]]) => (
            <span key={name} role="columnheader">
              {name} {unit !== "" && <b>{`${value} ${unit}`}</b>}
            </span>
          ))}
        </div>
      </div>
      {groups.map((group) => (
        <div key={group.gpus[0]?.busId} class="work" role="rowgroup" style={{ "--rows": group.gpus.length }}>
          {jobs && group.kind !== "lost" && (
            <div class={`who ${group.kind}`} role="row">
              <div role="cell" aria-colspan={5}>
                <Work group={group} />
              </div>
            </div>
          )}
          {group.gpus.map((gpu, index) => (
            <div key={gpu.busId} class={gpu.lostAt === null ? "gpu" : "gpu lost"} role="row">
              <span role="rowheader" title={gpu.busId}>
                <span class="hidden">GPU </span>
                <b>{gpu.number}</b>
              </span>
              <span role="cell">
                <span class="track">
                  {index === 0 && <Checkpoints group={group} recent={recent} />}
                  <Tape gpu={gpu} recent={recent} />
                </span>
                {hasValues(gpu) && <Value of={figures.ratio(gpu.use && gpu.use / 100)} />}
              </span>
              {hasValues(gpu) ? (
                <Values gpu={gpu} recent={recent} mostWatts={mostWatts} />
              ) : (
                <span role="cell" class="gone" aria-colspan={3}>
                  <NoValues gpu={gpu} recent={recent} />
                </span>
              )}
            </div>
          ))}
        </div>
      ))}
    </div>
  );
}

export function hasValues({ use, celsius, watts, memoryBytes }: HostGpu): boolean {
  return (use ?? celsius ?? watts ?? memoryBytes) !== null;
}

/** They explain the gaps in the tapes below them. */
function Checkpoints({ group, recent: { axis } }: { group: GpuGroup; recent: Recent }): JSX.Element {
  const saved = group.jobs.flatMap(({ checkpoints }) => checkpoints).filter(({ at }) => at > axis.from);
  return (
    <>
      {saved.map(({ at, step }, index) => (
        <span
          key={index}
          class="saved"
          aria-hidden="true"
          title={`checkpoint at step ${step}`}
          style={{ left: `${partOf(at, axis) * 100}%` }}
        >
          ◆
        </span>
      ))}
    </>
  );
}

function Values({
  gpu,
  recent,
  mostWatts,
}: {
  gpu: HostGpu;
  recent: Recent;
  mostWatts: number;
}): JSX.Element {
  const { busId, memoryBytes, memoryTotalBytes, tone, remark, isHot } = gpu;
  const { axis } = recent;
  return (
    <>
      <span role="cell" class="memory" title={`of ${figures.gibibytes(memoryTotalBytes).join(" ")}`}>
        <span class="meter">
          <i
            style={{
              width: `${(100 * (memoryBytes ?? 0)) / (memoryTotalBytes || Number.POSITIVE_INFINITY)}%`,
            }}
          />
        </span>
        <Value of={figures.gibibytes(memoryBytes)} />
      </span>
      <span role="cell" title={isHot ? remark : undefined}>
        <Plot
          class="mini"
          samples={recent.ofGpu(busId, "celsius")}
          axis={axis}
          range={{ low: 20, high: 95 }}
        />
        {isHot && <Sign tone={tone} />}
        <Value of={figures.celsius(gpu.celsius)} />
      </span>
      <span role="cell">
        <Plot
          class="mini"
          samples={recent.ofGpu(busId, "watts")}
          axis={axis}
          range={{ low: 0, high: 1.1 * mostWatts }}
        />
        <Value of={figures.watts(gpu.watts)} />
      </span>
      {remark !== "" && !isHot && (
        <span role="cell" class="remark">
          <Sign tone={tone} /> {remark}
        </span>
      )}
    </>
  );
}

function NoValues({ gpu, recent }: { gpu: HostGpu; recent: Recent }): JSX.Element {
  const at = lastValueAt(gpu, recent);
  const since = at === null ? "" : ` since ${timeText(at)}`;
  if (gpu.lostAt === null)
    return (
      <span class="dim" title={gpu.remark}>
        <Sign tone={gpu.tone === "ok" ? "unknown" : gpu.tone} /> No data{since}
      </span>
    );
  return (
    <span>
      <b class="critical">
        <span aria-hidden="true">{signs.critical}</span> Lost {span(gpu.lostAt, dataTime.value)} ago.
      </b>{" "}
      <span class="dim wide">No data{since}</span>
    </span>
  );
}
