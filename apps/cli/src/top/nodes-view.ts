import { briefAdvice, planAdvice } from "@ringrift/presentation/internal";
import { clusterStateOf } from "../screens/cluster-state.ts";
import { causeName, concernText } from "../screens/concern-text.ts";
import { faultTone } from "../screens/fault-tone.ts";
import { gpusText } from "../screens/gpu-cells.ts";
import { glyphs, highlight, stateWord, table, tint, wrap } from "../screens/table.ts";
import { type ClusterView, type NodeRow, remarkOf } from "./cluster-view.ts";
import { degrees, kilowatts, percent } from "./gauges.ts";
import { bodyHeight, selectedRow, type TopState } from "./state.ts";

const mostAlerts = 4;
const mostActionLines = 2;

/** The alerts, with what to do about the selected node, then the nodes around the selected one. */
export function nodesLines(state: TopState): readonly string[] {
  const { clusterView, rows, size, filter } = state;
  if (clusterView === null) return [];
  const height = bodyHeight(size);
  const selected = selectedRow(state);
  const alerts = alertLines(clusterView, selected, size.columns);
  // Some nodes stay in sight on the smallest screen.
  const shown = alerts.slice(0, height < 4 ? 0 : Math.floor(height / 2));
  const listed =
    selected === null
      ? [filter === "" ? "No nodes have reported yet." : "No nodes match the filter."]
      : tableLines(rows, selected, size.columns, height - shown.length);
  return [...shown, ...listed];
}

function alertLines(
  { concerns, rows, status }: ClusterView,
  selected: NodeRow | null,
  columns: number,
): readonly string[] {
  const chosen = concerns.find(({ nodes }) => nodes.includes(selected?.node.id ?? "")) ?? concerns[0];
  if (chosen === undefined) return [];
  const first = concerns.slice(0, mostAlerts);
  const shown = first.includes(chosen) ? first : [...first.slice(0, -1), chosen];
  const lines = shown.flatMap((concern) => {
    const { nodes, fault } = concern;
    const ids = new Set(nodes);
    const tone = faultTone(fault);
    const own = rows.flatMap(({ node }) => (ids.has(node.id) ? [node] : []));
    const line = `${tint(`${glyphs[tone]} ${shortName(causeName(concern), Math.floor(columns / 3))}`, tone)}  ${concernText(concern, own)}`;
    const advice = concern === chosen ? briefAdvice(planAdvice(fault, nodes, clusterStateOf(status))) : "";
    return advice === "" ? [line] : [line, ...wrap(advice, 4, columns).split("\n").slice(0, mostActionLines)];
  });
  return [...lines, ""];
}

/** Values of a node's GPUs, with the least width of a terminal that shows them. */
const gaugeColumns: readonly {
  readonly title: string;
  readonly from: number;
  readonly show: (row: NodeRow) => string;
}[] = [
  { title: "UTIL", from: 52, show: ({ load }) => percent(load) },
  { title: " TEMP", from: 60, show: ({ hottestCelsius }) => degrees(hottestCelsius) },
  { title: " MEM", from: 70, show: ({ memory }) => percent(memory) },
  { title: " POWER", from: 78, show: ({ powerWatts }) => kilowatts(powerWatts) },
];

function tableLines(
  rows: readonly NodeRow[],
  selected: NodeRow,
  columns: number,
  height: number,
): readonly string[] {
  const room = Math.max(1, height - 1);
  const at = rows.indexOf(selected);
  const start = Math.max(0, Math.min(at - Math.floor(room / 2), rows.length - room));
  const visible = rows.slice(start, start + room);
  const gauges = gaugeColumns.filter(({ from }) => columns >= from);
  const cells = visible.map((row) => {
    const { node } = row;
    const start = [
      `${row === selected ? ">" : " "} ${stateWord(node.state)}`,
      shortName(node.id, Math.max(12, Math.floor(columns / 5))),
    ];
    if (node.role === "server") return [...start, "", "", remarkOf(row) || "server"];
    return [...start, gpusText(node), gauges.map(({ show }) => show(row)).join(" "), remarkOf(row)];
  });
  const titles = gauges.map(({ title }) => title).join(" ");
  const heading = ["  STATE", "NODE", "GPUS", titles, "FAULT OR JOB"];
  return table(heading, cells, Number.POSITIVE_INFINITY)
    .split("\n")
    .map((line, place) => (place === at - start + 1 ? highlight(line) : line));
}

/**
 * The name without its domain where it is too long, then without its middle: nodes differ at the
 * end.
 */
function shortName(name: string, width: number): string {
  if (name.length <= width) return name;
  const host = name.split(".", 1)[0] ?? name;
  if (host.length < width) return `${host}…`;
  const start = Math.floor((width - 1) / 3);
  return `${host.slice(0, start)}…${host.slice(start + 1 - width)}`;
}
