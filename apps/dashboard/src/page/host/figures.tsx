import type { LiveHost } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { Plot } from "../curve/plot.tsx";
import { highest, valueAt } from "../curve/samples.ts";
import { Value } from "../sign.tsx";
import { counted, type Figure, figures, percent } from "../words.ts";
import type { Recent } from "./hour.ts";

/** One of a node's own values now. */
export interface HostFigure {
  readonly name: string;
  /** Its name in the history. */
  readonly series: string;
  readonly now: number | null;
  readonly figure: (value: number | null) => Figure;
  /** Such as `of 128 cores`; empty for nothing. */
  readonly of: string;
  /** A curve goes up to this, or to its highest value. */
  readonly least: number;
}

export function hostFigures(
  { cpu, memory, disk, silentSince }: LiveHost,
  recent: Recent,
): readonly HostFigure[] {
  const rate = (name: string, series: "diskRate" | "networkRate", of: string): HostFigure => {
    const now = silentSince === null ? valueAt(recent.ofHost(series), recent.axis.to) : null;
    return { name, series, now, figure: figures[series], of, least: 1e6 };
  };
  const ratio = { figure: figures.ratio, least: 1 };
  const bytes = memory.totalBytes === null ? "" : `of ${figures.gibibytes(memory.totalBytes).join(" ")}`;
  return [
    {
      ...ratio,
      name: "CPU",
      series: "cpuUse",
      now: cpu.use,
      of: cpu.cores === null ? "" : `of ${counted(cpu.cores, "core")}`,
    },
    { ...ratio, name: "Memory", series: "memoryUse", now: memory.use, of: bytes },
    rate(
      "Disk I/O",
      "diskRate",
      disk === null ? "read + write" : `${disk.mount} is ${percent(disk.use)} full`,
    ),
    rate("Network", "networkRate", "receive + transmit"),
  ];
}

/** What stands behind a value: "of 128 cores", "· /data is 61 % full". */
function besideText(of: string, value: number | null): string {
  if (of === "" || (value !== null && of.startsWith("of "))) return of;
  return `· ${of.replace(/^of /, "")}`;
}

/** CPU, memory, disks and network of a node, each with its last minutes. */
export function Figures({
  host,
  recent,
  class: look,
}: {
  host: LiveHost;
  recent: Recent;
  class: string;
}): JSX.Element {
  return (
    <dl class={look}>
      {hostFigures(host, recent).map(({ name, series, now, figure, of, least }) => {
        const samples = recent.ofHost(series);
        return (
          <div key={name} title={of}>
            <dt>{name}</dt>
            <dd>
              <Value of={figure(now)} /> <small>{besideText(of, now)}</small>
              <Plot
                class="plot"
                samples={samples}
                axis={recent.axis}
                range={{ low: 0, high: highest([least, ...samples.values]) ?? least }}
              />
            </dd>
          </div>
        );
      })}
    </dl>
  );
}
