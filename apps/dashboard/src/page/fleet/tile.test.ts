import type { LiveNode } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { type Mode, modes, type Palette } from "./colours.ts";
import { paintTile, tileShape } from "./tile.ts";

const palette: Palette = {
  scale: ["load"],
  line: "line",
  card: "card",
  unknown: "unknown",
  warning: "warning",
  critical: "critical",
  text: "text",
};

/** What is drawn for a node with one GPU, with its colour: frame, inside, GPU, sign and name. */
function drawn(
  severity: string | null,
  gpu: readonly (number | string | null)[] = [0, 40, 0, 80, "ok"],
): readonly string[] {
  const strokes: string[] = [];
  let sign = "";
  const nothing = (): void => undefined;
  const pen = {
    ...{
      fillStyle: "",
      strokeStyle: "",
      beginPath: nothing,
      moveTo: nothing,
      lineTo: nothing,
      stroke: nothing,
    },
    fillRect: () => strokes.push(pen.fillStyle),
    strokeRect: () => strokes.push(`empty ${pen.strokeStyle}`),
    rect: () => (sign = "square"),
    closePath: () => (sign = "triangle"),
    fill: () => strokes.push(`${sign} ${pen.fillStyle}`),
    fillText: () => strokes.push(`name ${pen.fillStyle}`),
  };
  const node = {
    id: "gpu-1",
    fault: severity === null ? null : { severity },
    gpus: [gpu],
  } as unknown as LiveNode;
  paintTile(
    pen as unknown as CanvasRenderingContext2D,
    node,
    { x: 0, y: 0 },
    { shape: tileShape(1, 1), mode: modes[0] as Mode, palette },
  );
  return strokes;
}

it.each([
  [null, ["line", "card", "load", "name text"]],
  ["info", ["line", "card", "load", "name text"]],
  ["warning", ["warning", "card", "load", "triangle warning", "name warning"]],
  ["critical", ["critical", "card", "load", "square critical", "name critical"]],
])("a node whose worst fault is %s is drawn as %j", (severity, strokes) => {
  expect(drawn(severity)).toEqual(strokes);
});

it.each([
  [[0, 40, 0, 80, "warning"], "warning"],
  [[0, 40, 0, 80, "critical"], "critical"],
  [[null, 40, 0, 80, "ok"], "empty unknown"],
])("the GPU %j is drawn as %s", (gpu, stroke) => {
  expect(drawn(null, gpu)[2]).toBe(stroke);
});
