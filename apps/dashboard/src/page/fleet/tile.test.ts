import type { LiveNode } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { type Mode, modes, type Palette } from "./colours.ts";
import { paintTile, type TileLook, tileShape } from "./tile.ts";

const palette: Palette = {
  scale: ["load"],
  line: "line",
  card: "card",
  unknown: "unknown",
  warning: "warning",
  critical: "critical",
  waiting: "waiting",
  text: "text",
};
const idle = [0, 40, 0, 80, "ok"];

/** What is drawn for a node with one GPU: each shape with its colour. */
function drawn(
  severity: string | null,
  gpu: readonly unknown[] = idle,
  look: Partial<TileLook> = {},
): readonly string[] {
  const strokes: string[] = [];
  let shape = "";
  const nothing = (): void => undefined;
  const pen = {
    ...{ fillStyle: "", strokeStyle: "", moveTo: nothing, lineTo: nothing, setLineDash: nothing },
    beginPath: () => (shape = "cross"),
    rect: () => (shape = "square"),
    closePath: () => (shape = "triangle"),
    stroke: () => shape === "cross" && strokes.push(`cross ${pen.strokeStyle}`),
    fill: () => strokes.push(`${shape} ${pen.fillStyle}`),
    fillRect: () => strokes.push(pen.fillStyle),
    strokeRect: () => strokes.push(`frame ${pen.strokeStyle}`),
    fillText: (text: string) => strokes.push(`${text} ${pen.fillStyle}`),
  };
  const node = { id: "gpu-1", fault: severity === null ? null : { severity }, gpus: [gpu] };
  paintTile(
    pen as unknown as CanvasRenderingContext2D,
    node as unknown as LiveNode,
    { x: 0, y: 0 },
    tileShape(24, 1),
    {
      ...{ mode: modes[0] as Mode, palette, drained: new Set<string>(), waiting: new Set<string>() },
      ...look,
    },
  );
  return strokes;
}

it.each([
  [null, ["load", "gpu-1 unknown"]],
  ["info", ["load", "gpu-1 unknown"]],
  ["warning", ["load", "frame warning", "triangle warning", "gpu-1 warning"]],
  ["critical", ["load", "frame critical", "square critical", "gpu-1 critical"]],
])("a node whose worst fault is %s is drawn as %j", (severity, strokes) => {
  expect(drawn(severity)).toEqual(strokes);
});

it.each([
  [[0, 40, 0, 80, "warning"], "triangle warning"],
  [[0, 40, 0, 80, "critical"], "square critical"],
  [[null, null, null, null, "critical"], "cross critical"],
  [[null, 40, 0, 80, "ok"], "frame unknown"],
])("the GPU %j is drawn as %s", (gpu, stroke) => {
  expect(drawn(null, gpu)[0]).toBe(stroke);
});

it("writes on a drained node that it is, and underlines one whose job stands still", () => {
  const own = new Set(["gpu-1"]);
  expect(drawn(null, idle, { drained: own })).toEqual([
    "load",
    "frame unknown",
    "drained text",
    "gpu-1 unknown",
  ]);
  expect(drawn(null, idle, { waiting: own })).toEqual(["waiting", "critical", "load", "gpu-1 unknown"]);
});
