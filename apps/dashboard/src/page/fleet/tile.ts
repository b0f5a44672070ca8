import type { LiveGpu, LiveNode } from "@ringrift/protocol/internal";
import { type Mode, type Palette, stepOf } from "./colours.ts";

/** The size of all tiles of the map, in CSS pixels. */
export interface TileShape {
  /** GPUs side by side. */
  readonly columns: number;
  readonly cell: number;
  readonly hasName: boolean;
  /** From one tile to the next. */
  readonly width: number;
  readonly height: number;
}

/** What all tiles are drawn with. */
export interface TileLook {
  readonly mode: Mode;
  readonly palette: Palette;
  /** The nodes that get no new jobs, and those of jobs that stand still. */
  readonly drained: ReadonlySet<string>;
  readonly waiting: ReadonlySet<string>;
}

type Box = readonly [x: number, y: number, width: number, height: number];

const frame = 4;
const space = 3;
const nameHeight = 16;

/** Large tiles have their names. @param cell the side of one GPU */
export function tileShape(cell: number, mostGpus: number): TileShape {
  const hasName = cell >= 16;
  const columns = mostGpus <= 4 ? Math.max(1, mostGpus) : Math.ceil(mostGpus / 2);
  const rows = Math.max(1, Math.ceil(mostGpus / columns));
  const side = (cells: number): number => cells * (cell + 1) - 1 + 2 * frameOf(cell) + space;
  return {
    columns,
    cell,
    hasName,
    width: Math.max(hasName ? 78 : 0, side(columns)),
    height: side(rows) + (hasName ? nameHeight : 0),
  };
}

function frameOf(cell: number): number {
  return cell < 9 ? frame / 2 : frame;
}

/** Draws one node: its GPUs, and a frame and a sign where something is wrong, whatever the colours mean. */
export function paintTile(
  pen: CanvasRenderingContext2D,
  node: LiveNode,
  { x, y }: { readonly x: number; readonly y: number },
  shape: TileShape,
  look: TileLook,
): void {
  const { palette } = look;
  const { columns, cell, hasName } = shape;
  const box: Box = [x, y, shape.width - space, shape.height - space - (hasName ? nameHeight : 0)];
  const [, , width, height] = box;
  const severity = node.fault?.severity;
  const colour = severity === "critical" || severity === "warning" ? palette[severity] : null;
  if (look.waiting.has(node.id)) {
    fill(pen, palette.waiting, box);
    fill(pen, palette.critical, [x, y + height - 2, width, 2]);
  }
  const inset = frameOf(cell);
  const inner: Box = [x + inset, y + inset, width - 2 * inset, height - 2 * inset];
  if (node.gpus === null) outline(pen, palette.unknown, inner);
  else if (node.gpus.length === 0) fill(pen, palette.line, inner);
  const isDrained = look.drained.has(node.id);
  if (isDrained) pen.globalAlpha = 0.35;
  for (const [index, gpu] of (node.gpus ?? []).entries()) {
    const [left, top] = [
      inner[0] + (index % columns) * (cell + 1),
      inner[1] + Math.floor(index / columns) * (cell + 1),
    ];
    paintGpu(pen, gpu, [left, top, cell, cell], look);
  }
  if (isDrained) paintDrained(pen, box, palette);
  if (colour !== null) {
    outline(pen, colour, box);
    paintSign(pen, severity === "critical", [x + width - 7, y - 3, 8, 8], colour, palette.card);
  }
  if (!hasName) return;
  pen.fillStyle = colour ?? palette.unknown;
  pen.fillText(node.id, x + width / 2, y + height + nameHeight / 2 - 1, width);
}

function fill(pen: CanvasRenderingContext2D, colour: string, box: Box): void {
  pen.fillStyle = colour;
  pen.fillRect(...box);
}

function outline(pen: CanvasRenderingContext2D, colour: string, [x, y, width, height]: Box): void {
  pen.strokeStyle = colour;
  pen.strokeRect(x + 0.5, y + 0.5, width - 1, height - 1);
}

function paintGpu(pen: CanvasRenderingContext2D, gpu: LiveGpu, box: Box, { mode, palette }: TileLook): void {
  const [x, y, side] = box;
  const step = stepOf(gpu, mode);
  const state = gpu[4];
  if (state === "critical" && step === null) {
    // A cross: it is gone.
    const [near, far] = [side * 0.15, side * 0.85];
    pen.beginPath();
    pen.moveTo(x + near, y + near);
    pen.lineTo(x + far, y + far);
    pen.moveTo(x + far, y + near);
    pen.lineTo(x + near, y + far);
    pen.strokeStyle = palette.critical;
    pen.lineWidth = 2;
    pen.stroke();
    pen.lineWidth = 1;
  } else if (state === "critical" || state === "warning")
    paintSign(pen, state === "critical", box, palette[state], null);
  // An empty frame: no value is neither high nor low.
  else if (step === null) outline(pen, palette.unknown, box);
  else fill(pen, palette.scale[step] ?? palette.line, box);
}

function paintDrained(pen: CanvasRenderingContext2D, box: Box, palette: Palette): void {
  const [x, y, width, height] = box;
  pen.globalAlpha = 1;
  pen.setLineDash([3, 2]);
  outline(pen, palette.unknown, box);
  pen.setLineDash([]);
  pen.fillStyle = palette.text;
  pen.fillText(width < 48 ? "D" : "drained", x + width / 2, y + height / 2 + 1);
}

/** A square for critical and a triangle for a warning. @param around the colour of a rim that sets it off */
function paintSign(
  pen: CanvasRenderingContext2D,
  isCritical: boolean,
  [x, y, side]: Box,
  colour: string,
  around: string | null,
): void {
  pen.beginPath();
  if (isCritical) pen.rect(x, y, side, side);
  else {
    pen.moveTo(x + side / 2, y);
    pen.lineTo(x + side, y + side);
    pen.lineTo(x, y + side);
    pen.closePath();
  }
  if (around !== null) {
    pen.strokeStyle = around;
    pen.lineWidth = 2;
    pen.stroke();
    pen.lineWidth = 1;
  }
  pen.fillStyle = colour;
  pen.fill();
}
