import { computed, signal } from "@preact/signals";
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { go, nodeLink, setQuery, view } from "../address.ts";
import { Choices } from "../choices.tsx";
import { fleet, fleetShape, home, summary } from "../live.ts";
import { nodeSet, openNodes } from "../open-row.ts";
import { counted, withUnit } from "../words.ts";
import { modes, readPalette } from "./colours.ts";
import { groupings } from "./grouping.ts";
import { type Look, Patch } from "./patch.tsx";
import { layOut } from "./plan.ts";
import { type PointedTile, Tip } from "./pointed.tsx";
import { tileAt, tileBeside, tileOf } from "./pointing.ts";

const palette = signal(readPalette());
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => {
  palette.value = readPalette();
});
const modeName = computed(() => view.value.query.colour ?? "Utilization");
const drained = nodeSet(() => summary.value?.drained);
const waiting = nodeSet(() =>
  home.value?.jobs.flatMap(({ progress, nodes }) => (progress?.motion.endsWith("stuck") ? nodes : [])),
);
const look = computed<Look>(() => ({
  mode: modes.find(({ name }) => name === modeName.value) ?? (modes[0] as Look["mode"]),
  palette: palette.value,
  bright: openNodes.value.size === 0 ? null : openNodes.value,
  drained: drained.value,
  waiting: waiting.value,
}));
const groupBy = computed(() => view.value.query.by ?? null);

/** The map: a tile is a node, a cell a GPU. */
export function Fleet(): JSX.Element {
  const room = useRef<HTMLDivElement>(null);
  const pointer = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const element = room.current;
    if (element === null) return;
    const observer = new ResizeObserver(() => setWidth(element.clientWidth));
    observer.observe(element);
    setWidth(element.clientWidth);
    return () => observer.disconnect();
  }, []);
  const shapeNumber = fleetShape.value;
  const names = useMemo(() => groupings(fleet.values()), [shapeNumber]);
  const by = groupBy.value ?? (names.includes("rack") ? "rack" : "");
  const patches = useMemo(() => layOut([...fleet.values()], by, width), [shapeNumber, by, width]);
  // The same elements are not compared again, however often the pointer moves.
  const groups = useMemo(
    () =>
      patches.groups.map((group) => (
        <div key={group.name} class="group">
          {group.name !== "" && <h3>{group.name}</h3>}
          {group.patches.map((patch) => (
            <Patch key={patch.nodes[0]} {...patch} shape={patches.shape} look={look} />
          ))}
        </div>
      )),
    [patches],
  );
  const [pointed, setPointed] = useState<PointedTile | null>(null);
  // The tip follows its tile.
  const [, setScrolled] = useState(0);
  const [firstBright] = openNodes.value;
  useEffect(() => {
    const map = room.current;
    if (map === null || firstBright === undefined) return;
    const { top = 0 } = tileOf(firstBright, patches, map) ?? {};
    const isInView = top >= map.scrollTop && top + patches.shape.height <= map.scrollTop + map.clientHeight;
    if (!isInView) map.scrollTop = top - patches.shape.height;
  }, [firstBright]);
  return (
    <section class="card fleet" aria-labelledby="fleet">
      <div class="head">
        <h2 id="fleet">{counted(fleet.size, "node")}</h2>
        <Colours />
      </div>
      <div
        class={patches.nameWidth > 0 ? "map rows" : "map"}
        style={{ "--names": `${patches.nameWidth}px` }}
        ref={room}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: the arrow keys move over the tiles.
        tabIndex={0}
        role="application"
        aria-label={`Map of ${counted(fleet.size, "node")}. Use the arrow keys to navigate and Enter to open a node.`}
        onPointerMove={(event) => setPointed(tileAt(event, patches))}
        onPointerLeave={() => setPointed(null)}
        onBlur={() => setPointed(null)}
        onScroll={pointed === null ? undefined : (event) => setScrolled(event.currentTarget.scrollTop)}
        onClick={(event) => {
          const tile = tileAt(event, patches);
          if (tile !== null) go(nodeLink(tile.id));
        }}
        onKeyDown={(event) => {
          if (event.key === "Enter" && pointed !== null) go(nodeLink(pointed.id));
          const next = tileBeside(event, patches, pointed);
          if (next === null) return;
          event.preventDefault();
          setPointed(next);
          requestAnimationFrame(() => pointer.current?.scrollIntoView({ block: "nearest" }));
        }}
      >
        {groups}
        {pointed !== null && (
          <div
            class="pointer"
            ref={pointer}
            style={{
              left: `${pointed.left - 1}px`,
              top: `${pointed.top + 1}px`,
              width: `${patches.shape.width}px`,
              height: `${patches.shape.height}px`,
            }}
          />
        )}
      </div>
      {pointed !== null && room.current !== null && (
        <Tip tile={pointed} height={patches.shape.height} map={room.current} />
      )}
      <Legend>
        {names.length > 0 && (
          <select
            aria-label="Group by"
            value={by}
            onChange={(event) => setQuery({ by: event.currentTarget.value })}
          >
            <option value="">No grouping</option>
            {names.map((name) => (
              <option key={name} value={name}>
                Group by {name}
              </option>
            ))}
          </select>
        )}
      </Legend>
    </section>
  );
}

/** Apart from the map, so that another colour does not compose the map anew. */
function Colours(): JSX.Element {
  const of = modes.map((mode) => [mode.name, mode] as const);
  return <Choices name="colour" label="Color by" of={of} chosen={look.value.mode.name} />;
}

function Legend({ children }: { children: ComponentChildren }): JSX.Element {
  const { mode, bright, drained, waiting } = look.value;
  return (
    <div class="legend dim">
      <span title="Each tile is a node; each cell is a GPU.">
        {mode.from} <i class="scale" /> {withUnit([String(mode.to), mode.unit])}
      </span>
      <span>
        <b class="critical">■</b> critical
      </span>
      <span>
        <b class="warning">▲</b> warning
      </span>
      <span>
        <i /> unknown
      </span>
      {waiting.size > 0 && (
        <span>
          <i class="waiting" /> job stuck
        </span>
      )}
      {drained.size > 0 && (
        <span>
          <i class="dashed" /> drained
        </span>
      )}
      {bright !== null && <span>Highlighted: nodes affected by the selected alert.</span>}
      {children}
    </div>
  );
}
