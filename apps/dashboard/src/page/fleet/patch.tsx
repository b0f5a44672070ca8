import { effect, type ReadonlySignal } from "@preact/signals";
import type { LiveNode } from "@ringrift/protocol/internal";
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

interface Props {
  readonly nodes: readonly string[];
  /** Tiles side by side. */
  readonly columns: number;
  readonly shape: TileShape;
  readonly look: ReadonlySignal<Look>;
}

/** How much of a pale tile the card covers. */
const paleness = 0.7;
/** Above each tile, for its sign. */
const margin = 3;
const mostAtOnce = 300;

/** Canvases are used again: to collect their memory would make a frame long. */
const spare: HTMLCanvasElement[] = [];

/** Some rows of tiles. They have a canvas only near the screen: the browser works on every canvas in every frame. */
export function Patch(props: Props): JSX.Element {
  const { nodes, columns, shape, look } = props;
  const place = useRef<HTMLDivElement>(null);
  const width = columns * shape.width;
  const height = Math.ceil(nodes.length / columns) * shape.height;
  useEffect(() => {
    const { current } = place;
    if (current === null) return;
    let end: (() => void) | undefined;
    const observer = new IntersectionObserver(
      (entries) => {
        end?.();
        end = entries.at(-1)?.isIntersecting ? keepPainted(current, props, width, height) : undefined;
      },
      { root: current.closest(".map"), rootMargin: "100px" },
    );
    observer.observe(current);
    return () => {
      // What it has seen already could still be told, and would give the canvas back twice.
      observer.takeRecords();
      observer.disconnect();
      end?.();
    };
  }, [nodes.join(), columns, JSON.stringify(shape), look]);
  return (
    <div
      ref={place}
      class="patch"
      style={{ width: `${width}px`, height: `${height}px` }}
      data-first={nodes[0]}
    />
  );
}

/** Puts a canvas there, and draws the tiles again that change. @returns how to end it */
function keepPainted(
  place: HTMLElement,
  { nodes, columns, shape, look }: Props,
  width: number,
  height: number,
): () => void {
  const canvas = spare.pop() ?? document.createElement("canvas");
  const dots = { width: Math.round(width * devicePixelRatio), height: Math.round(height * devicePixelRatio) };
  if (canvas.width !== dots.width || canvas.height !== dots.height) Object.assign(canvas, dots);
  const pen = canvas.getContext("2d");
  if (pen === null) return () => undefined;
  pen.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
  pen.translate(1, margin);
  pen.font = "11px system-ui, sans-serif";
  pen.textAlign = "center";
  pen.textBaseline = "middle";
  let painted: { readonly look: Look | null; readonly nodes: (LiveNode | undefined)[] } = {
    look: null,
    nodes: [],
  };
  let hasEnded = false;
  const paint = (): void => {
    if (hasEnded) return;
    const now = look.peek();
    const isNew = now !== painted.look;
    if (isNew) {
      painted = { look: now, nodes: [] };
      // Until now it may have shown other nodes.
      if (!canvas.isConnected) place.append(canvas);
      pen.clearRect(-1, -margin, width, height);
    }
    for (const [index, id] of nodes.entries()) {
      const node = fleet.get(id);
      if (node === undefined || node === painted.nodes[index]) continue;
      const [x, y] = [(index % columns) * shape.width, Math.floor(index / columns) * shape.height];
      // The signs in the corners reach a little beyond the tile.
      const room = [x - 1, y - margin, shape.width, shape.height] as const;
      if (!isNew) pen.clearRect(...room);
      paintTile(pen, node, { x, y }, shape, now);
      if (now.bright?.has(id) === false) {
        pen.fillStyle = now.palette.card;
        pen.globalAlpha = paleness;
        pen.fillRect(...room);
        pen.globalAlpha = 1;
      }
      painted.nodes[index] = node;
    }
  };
  const stop = effect(() => {
    fleetChange.value;
    look.value;
    // A small map fits into one frame, and so does not flicker.
    if (fleet.size <= mostAtOnce) paint();
    else paintSoon(paint);
  });
  return () => {
    stop();
    hasEnded = true;
    canvas.remove();
    spare.push(canvas);
  };
}
