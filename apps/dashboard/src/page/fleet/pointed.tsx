import type { LiveGpu } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { fleet, fleetChange, summary } from "../live.ts";
import { State } from "../sign.tsx";

/** The tile under the pointer, or where the arrow keys are; its place within the map. */
export interface PointedTile {
  readonly id: string;
  readonly left: number;
  readonly top: number;
}

/** Says what a tile shows, with its values, below the tile or above it, where the screen has more room. */
export function Tip(props: {
  tile: PointedTile;
  /** Of the tile. */
  height: number;
  map: HTMLElement;
}): JSX.Element | null {
  const { tile, height, map } = props;
  fleetChange.value;
  const node = fleet.get(tile.id);
  if (node === undefined) return null;
  const top = tile.top - map.scrollTop;
  const isBelow = map.getBoundingClientRect().top + top < innerHeight / 2;
  const place = map.offsetTop + top;
  return (
    <div
      class="card tip"
      role="status"
      style={{
        ...(isBelow ? { top: `${place + height + 6}px` } : { bottom: `calc(100% - ${place - 4}px)` }),
        left: `clamp(0px, ${tile.left - 24}px, 100% - 300px)`,
      }}
    >
      <b>{node.id}</b> <State state={node.state} />
      {summary.value?.drained.includes(node.id) && ", drained"}
      {node.fault !== null && <div>{node.fault.summary}</div>}
      {node.jobs.length > 0 && <div class="dim">{node.jobs.join(", ")}</div>}
      <table>
        <tbody>
          {(node.gpus ?? []).map((gpu, index) => (
            <tr key={index} class={gpu[4]}>
              <td>GPU {index}</td>
              {valuesOf(gpu).map((value) => (
                <td key={value}>{value}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {node.gpus === null && <div class="dim">No GPU data.</div>}
    </div>
  );
}

function valuesOf([use, celsius, memory, watts]: LiveGpu): readonly string[] {
  if (use === null && celsius === null && memory === null && watts === null) return ["no data"];
  return [`${use ?? "?"}%`, `${celsius ?? "?"} °C`, `${memory ?? "?"}% memory`, `${watts ?? "?"} W`];
}
