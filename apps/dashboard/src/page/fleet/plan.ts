import type { LiveNode } from "@ringrift/protocol/internal";
import { groupNodes } from "./grouping.ts";
import { type TileShape, tileShape } from "./tile.ts";

/** One canvas draws so many nodes at most: it must fit into a frame. */
const mostInPatch = 250;
/** As in the style of `.map`. */
const groupGap = 20;

/** Some rows of tiles that one canvas draws. */
export interface PatchPlan {
  readonly nodes: readonly string[];
  readonly columns: number;
}

/** Where every tile of the map is. */
export interface Plan {
  readonly shape: TileShape;
  /** Of the name before each group that is one row; 0 where names stand above their groups. */
  readonly nameWidth: number;
  readonly groups: readonly { readonly name: string; readonly patches: readonly PatchPlan[] }[];
}

/** The sides of a GPU, and the height into which the largest one that is chosen fits. */
const cells = [24, 16, 13, 11, 9, 7, 6, 5, 4];
const wantedHeight = 380;
const letterWidth = 8;
const mostLetters = 12;

/** @param width of the map, in CSS pixels */
export function layOut(fleet: readonly LiveNode[], by: string, width: number): Plan {
  const mostGpus = fleet.reduce((most, { gpus }) => Math.max(most, gpus?.length ?? 0), 1);
  const all = width === 0 ? [] : groupNodes(fleet, by);
  const largest = all.reduce((most, { nodes }) => Math.max(most, nodes.length), 1);
  const letters = all.reduce((most, { name }) => Math.max(most, name.length), 0);
  const beside = letters === 0 || letters > mostLetters ? 0 : (letters + 1) * letterWidth;
  const rowWidth = ({ width: each }: TileShape): number => beside + largest * each;
  const isInRows = (shape: TileShape): boolean => beside > 0 && rowWidth(shape) <= width;
  const heightOf = (shape: TileShape): number =>
    isInRows(shape)
      ? Math.ceil(all.length / Math.floor((width + groupGap) / (rowWidth(shape) + groupGap))) * shape.height
      : Math.ceil((fleet.length * (by === "" ? 1 : 1.6)) / Math.floor(width / shape.width)) * shape.height;
  const fitting = cells
    .map((cell) => tileShape(cell, mostGpus))
    .filter((each) => heightOf(each) <= wantedHeight);
  // A group in one row is read more easily than a larger one in several.
  const shape =
    fitting.find((each) => isInRows(each) && each.cell >= 5) ?? fitting[0] ?? tileShape(4, mostGpus);
  const groups = all.map(({ name, nodes }) => {
    const fits = Math.max(1, Math.floor(width / shape.width));
    const columns = isInRows(shape) ? largest : by === "" ? fits : columnsOf(nodes.length, width, shape);
    const inPatch = columns * Math.max(1, Math.floor(mostInPatch / columns));
    const patches = Array.from({ length: Math.ceil(nodes.length / inPatch) }, (_, index) => ({
      nodes: nodes.slice(index * inPatch, (index + 1) * inPatch),
      columns,
    }));
    return { name, patches };
  });
  return { shape, groups, nameWidth: isInRows(shape) ? beside : 0 };
}

/** A group is about twice as wide as high, and some of them fill the width. */
function columnsOf(nodes: number, width: number, shape: TileShape): number {
  const wanted = Math.sqrt((2 * nodes * shape.height) / shape.width) * shape.width;
  const beside = Math.max(1, Math.round((width + groupGap) / (wanted + groupGap)));
  const most = Math.max(1, Math.floor(((width + groupGap) / beside - groupGap) / shape.width));
  // As many tiles in each row.
  return Math.ceil(nodes / Math.ceil(nodes / most));
}

export function allPatches({ groups }: Plan): readonly PatchPlan[] {
  return groups.flatMap(({ patches }) => patches);
}
