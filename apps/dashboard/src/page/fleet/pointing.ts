import { allPatches, type PatchPlan, type Plan } from "./plan.ts";
import type { PointedTile } from "./pointed.tsx";
import type { TileShape } from "./tile.ts";

/** The tile under the pointer; null beside the tiles. */
export function tileAt(event: MouseEvent, plan: Plan): PointedTile | null {
  const place = event.target;
  if (!(place instanceof HTMLElement)) return null;
  const patch = allPatches(plan).find(({ nodes }) => nodes[0] === place.dataset.first);
  if (patch === undefined) return null;
  const { shape } = plan;
  const column = Math.floor(event.offsetX / shape.width);
  const index = Math.floor(event.offsetY / shape.height) * patch.columns + column;
  const id = column < patch.columns ? patch.nodes[index] : undefined;
  return id === undefined ? null : placeOf(id, index, patch, shape, place);
}

const arrows: Readonly<Record<string, (columns: number) => number>> = {
  ArrowLeft: () => -1,
  ArrowRight: () => 1,
  ArrowUp: (columns) => -columns,
  ArrowDown: (columns) => columns,
};

/** The tile that an arrow key leads to; null for another key. */
export function tileBeside(event: KeyboardEvent, plan: Plan, from: PointedTile | null): PointedTile | null {
  const step = arrows[event.key];
  const map = event.currentTarget;
  if (step === undefined || !(map instanceof HTMLElement)) return null;
  const patches = allPatches(plan);
  const all = patches.flatMap(({ nodes }) => nodes);
  const start = patches.find(({ nodes }) => from !== null && nodes.includes(from.id));
  const at = from === null ? 0 : all.indexOf(from.id) + step(start?.columns ?? 1);
  const id = all[Math.min(all.length - 1, Math.max(0, at))];
  return id === undefined ? null : tileOf(id, plan, map);
}

/** Null for a node that is not on the map. */
export function tileOf(id: string, plan: Plan, map: HTMLElement): PointedTile | null {
  const patch = allPatches(plan).find(({ nodes }) => nodes.includes(id));
  const place = map.querySelector<HTMLElement>(`[data-first="${CSS.escape(patch?.nodes[0] ?? "")}"]`);
  if (patch === undefined || place === null) return null;
  return placeOf(id, patch.nodes.indexOf(id), patch, plan.shape, place);
}

function placeOf(
  id: string,
  index: number,
  { columns }: PatchPlan,
  shape: TileShape,
  place: HTMLElement,
): PointedTile {
  return {
    id,
    left: place.offsetLeft + (index % columns) * shape.width,
    top: place.offsetTop + Math.floor(index / columns) * shape.height,
  };
}
