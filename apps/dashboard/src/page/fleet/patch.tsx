import { effect, type ReadonlySignal } from "@preact/signals";
import type { LiveNode } from "@ringrift/protocol";
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { fleet, fleetChange } from "../live.ts";
import { paintSoon } from "./paint-queue.ts";
import { paintTile, type TileLook, type TileShape } from "./tile.ts";

/** What all patches of the map draw with. */
export interface Look extends TileLook {
  /** The nodes that stand out, since the others are pale; null for all. */
  readonly bright: ReadonlySet<string> | null;
}

/** Some rows of tiles: one canvas. Only tiles that changed are drawn again, and only near the screen. */
export function Patch(props: {
  nodes: readonly string[];
  /** Tiles side by side. */
  columns: number;
  shape: TileShape;
  look: ReadonlySignal<Look>;
}): JSX.Element {
  const { nodes, columns, shape, look } = props;
  const canvas = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    const { current } = canvas;
    const pen = current?.getContext("2d");
    if (current === null || pen == null) return;
    const painted: { look: Look | null; nodes: (LiveNode | undefined)[] } = { look: null, nodes: [] };
    let isNear = false;
    const paint = (): void => {
      const now = look.peek();
      if (now !== painted.look) {
        painted.look = now;
        painted.nodes = [];
        prepare(pen, {
          width: columns * shape.width,
          height: Math.ceil(nodes.length / columns) * shape.height,
          colour: now.palette.card,
        });
      }
      for (const [index, id] of nodes.entries()) {
        const node = fleet.get(id);
        if (node === undefined || node === painted.nodes[index]) continue;
        const [x, y] = [(index % columns) * shape.width, Math.floor(index / columns) * shape.height];
        // The signs in the corners reach a little beyond the tile.
        pen.fillStyle = now.palette.card;
        pen.fillRect(x - 1, y - margin, shape.width, shape.height);
        paintTile(pen, node, { x, y }, shape, now);
        if (now.bright?.has(id) === false) {
          pen.fillStyle = now.palette.card;
          pen.globalAlpha = paleness;
          pen.fillRect(x - 1, y - margin, shape.width, shape.height);
          pen.globalAlpha = 1;
        }
        painted.nodes[index] = node;
      }
    };
    const observer = new IntersectionObserver(
      (entries) => {
        isNear = entries.at(-1)?.isIntersecting ?? false;
        if (isNear) paintSoon(paint);
      },
      { rootMargin: "500px", scrollMargin: "500px" },
    );
    observer.observe(current);
    const stop = effect(() => {
      fleetChange.value;
      look.value;
      if (isNear) paintSoon(paint);
    });
    return () => {
      observer.disconnect();
      stop();
    };
  }, [nodes, columns, shape, look]);
  const width = columns * shape.width;
  const height = Math.ceil(nodes.length / columns) * shape.height;
  return <canvas ref={canvas} style={{ width: `${width}px`, height: `${height}px` }} data-first={nodes[0]} />;
}

/** How much of a pale tile the card covers. */
const paleness = 0.7;
/** Above each tile, for its sign. */
const margin = 3;

/** An empty canvas with the dots of this screen, measured in CSS pixels. */
function prepare(
  pen: CanvasRenderingContext2D,
  { width, height, colour }: { readonly width: number; readonly height: number; readonly colour: string },
): void {
  pen.canvas.width = width * devicePixelRatio;
  pen.canvas.height = height * devicePixelRatio;
  pen.fillStyle = colour;
  pen.fillRect(0, 0, pen.canvas.width, pen.canvas.height);
  pen.scale(devicePixelRatio, devicePixelRatio);
  pen.translate(1, margin);
  pen.font = "11px system-ui, sans-serif";
  pen.textAlign = "center";
  pen.textBaseline = "middle";
}
