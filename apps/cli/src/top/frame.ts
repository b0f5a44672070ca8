import { stripVTControlCharacters } from "node:util";
import { durationText } from "@ringrift/protocol/internal";
import { cut, glyphs, tint, wrap } from "../screens/table.ts";
import { nodeLines } from "./node-view.ts";
import { nodesLines } from "./nodes-view.ts";
import { bodyHeight, selectedRow, type TopState } from "./state.ts";

const headlineTones = { ok: "ok", warning: "warn", critical: "bad", unknown: "dim" } as const;

const keyLines = [
  "Up, Down, j, k        select a node",
  "Page Up, Page Down    move by half a page",
  "Home, End             go to the first or the last node",
  "Enter                 show node details",
  "Esc, Backspace        go back",
  "s                     sort by severity, utilization, temperature or name",
  "/                     filter nodes (Esc clears the filter)",
  "q, Ctrl-C             quit",
  "",
  "UTIL is mean GPU utilization. TEMP is the highest GPU temperature.",
  "MEM is GPU memory usage. POWER is total GPU power draw.",
  "Press any key to close this help.",
];

/** Every line of the screen, each as long as it may be. `now`: seconds since 1970. */
export function frame(state: TopState, now: number): readonly string[] {
  const { size, failure } = state;
  const height = bodyHeight(size);
  const body = bodyLines(state).slice(0, height);
  // What is old must not look like what is true now.
  const shown = failure === null ? body : body.map((line) => tint(stripVTControlCharacters(line), "dim"));
  const empty = Array.from({ length: height - shown.length }, () => "");
  return [...headLines(state, now), ...shown, ...empty, footLine(state)]
    .slice(0, size.rows)
    .map((line) => cut(line, size.columns));
}

function bodyLines(state: TopState): readonly string[] {
  const { view, clusterView, failure, size } = state;
  if (view === "keys") return keyLines;
  if (clusterView === null) return wrap(failure?.reason ?? "", 0, size.columns).split("\n");
  const row = selectedRow(state);
  if (view === "nodes" || row === null) return nodesLines(state);
  return nodeLines(row, size.columns).slice(state.scrolled);
}

function headLines({ clusterView, failure }: TopState, now: number): readonly [string, string] {
  if (clusterView === null)
    return failure === null ? ["Connecting...", ""] : [tint(`${glyphs.bad} Servers unreachable`, "bad"), ""];
  const { headline, cluster, node } = clusterView.status;
  const age = durationText(Math.round(Math.max(0, now - clusterView.receivedAt)));
  const source = tint(`   ${cluster.id}, via ${node.id}, ${age} old`, "dim");
  if (failure !== null) {
    const title = `${glyphs.bad} Servers unreachable for ${durationText(Math.round(Math.max(0, now - failure.since)))}`;
    return [tint(title, "bad") + source, `Last known status: ${headline.title}. ${failure.reason}`];
  }
  const tone = headlineTones[headline.tone ?? headline.severity];
  return [tint(`${glyphs[tone]} ${headline.title}`, tone) + source, ""];
}

function footLine({ view, isTyping, filter, rows, clusterView, sort }: TopState): string {
  const found = `${rows.length} of ${clusterView?.rows.length ?? 0} nodes`;
  if (isTyping) return `/${filter}_   ${found}   Enter apply  Esc clear`;
  if (view === "node") return tint("Esc back  Up/Down scroll  ? keys  q quit", "dim");
  const kept = filter === "" ? "/ filter" : `/${filter} (${found}, Esc clears)`;
  return tint(`Enter open  s sort: ${sort}  ${kept}  ? keys  q quit`, "dim");
}
