// core: pure
import { stateText } from "@ringrift/presentation/internal";
import { type ClusterView, type NodeRow, remarkOf } from "./cluster-view.ts";

const sorts = ["severity", "utilization", "temperature", "name"] as const;
type Sort = (typeof sorts)[number];

/** Columns and lines of the terminal. */
export interface Size {
  readonly columns: number;
  readonly rows: number;
}

/** Why there is no newer cluster view. */
interface Failure {
  /** Seconds since 1970. */
  readonly since: number;
  readonly reason: string;
}

/** All that the screen depends on, besides the time. */
export interface TopState {
  readonly size: Size;
  /** Null before the first answer. */
  readonly clusterView: ClusterView | null;
  /** Null while the servers answer. */
  readonly failure: Failure | null;
  readonly sort: Sort;
  readonly filter: string;
  readonly isTyping: boolean;
  /** The nodes that fit the filter, as they are sorted. */
  readonly rows: readonly NodeRow[];
  /** Id of a node; null is whichever node comes first. */
  readonly selected: string | null;
  readonly view: "nodes" | "node" | "keys";
  /** Lines of the node's view above the screen. */
  readonly scrolled: number;
}

export function startState(size: Size): TopState {
  return {
    size,
    clusterView: null,
    failure: null,
    sort: "severity",
    filter: "",
    isTyping: false,
    rows: [],
    selected: null,
    view: "nodes",
    scrolled: 0,
  };
}

export function showView(state: TopState, clusterView: ClusterView): TopState {
  const isGone = !clusterView.rows.some(({ node }) => node.id === state.selected);
  const view = state.view === "node" && isGone ? "nodes" : state.view;
  return arrange({ ...state, view, clusterView, failure: null });
}

/** Keeps the last cluster view. */
export function showFailure(state: TopState, reason: string, now: number): TopState {
  return { ...state, failure: { since: state.failure?.since ?? now, reason } };
}

/** The node that the keys are about; null where none is listed. */
export function selectedRow({ view, clusterView, rows, selected }: TopState): NodeRow | null {
  // An open node stays open when it does not fit the filter any more.
  const listed = view === "node" ? (clusterView?.rows ?? []) : rows;
  return listed.find(({ node }) => node.id === selected) ?? rows[0] ?? null;
}

/** How many lines the view of a node has. */
type NodeLength = (row: NodeRow, columns: number) => number;

/** What a key does; null ends the program. */
export function press(state: TopState, key: string, lengthOf: NodeLength): TopState | null {
  if (key === "ctrl-c") return null;
  if (state.isTyping) return type(state, key);
  if (key === "q") return null;
  if (state.view === "keys") return { ...state, view: "nodes" };
  if (key === "?") return { ...state, view: "keys" };
  return state.view === "node" ? pressInNode(state, key, lengthOf) : pressInNodes(state, key);
}

function type(state: TopState, key: string): TopState {
  if (key === "enter") return { ...state, isTyping: false };
  if (key === "escape") return arrange({ ...state, isTyping: false, filter: "" });
  if (key === "backspace") return arrange({ ...state, filter: state.filter.slice(0, -1) });
  if ([...key].length > 1) return move(state, key);
  return arrange({ ...state, filter: state.filter + key });
}

function pressInNodes(state: TopState, key: string): TopState {
  switch (key) {
    case "enter": {
      const row = selectedRow(state);
      return row === null ? state : { ...state, view: "node", selected: row.node.id, scrolled: 0 };
    }
    case "s":
      return arrange({ ...state, sort: sorts[(sorts.indexOf(state.sort) + 1) % sorts.length] ?? "severity" });
    case "/":
      return { ...state, isTyping: true };
    case "escape":
      return arrange({ ...state, filter: "" });
    default:
      return move(state, key);
  }
}

function pressInNode(state: TopState, key: string, lengthOf: NodeLength): TopState {
  if (key === "escape" || key === "backspace") return { ...state, view: "nodes" };
  const row = selectedRow(state);
  if (row === null) return state;
  const below = lengthOf(row, state.size.columns) - bodyHeight(state.size);
  const scrolled = Math.max(0, Math.min(below, state.scrolled + steps(key, state.size)));
  return { ...state, scrolled };
}

function move(state: TopState, key: string): TopState {
  const by = steps(key, state.size);
  if (by === 0) return state;
  const at = state.rows.findIndex(({ node }) => node.id === selectedRow(state)?.node.id);
  const row = state.rows[Math.max(0, Math.min(state.rows.length - 1, at + by))];
  return row === undefined ? state : { ...state, selected: row.node.id };
}

/** How many lines a key moves, down or (below 0) up. */
function steps(key: string, size: Size): number {
  const page = Math.max(1, Math.floor(bodyHeight(size) / 2));
  const known: Readonly<Record<string, number>> = {
    up: -1,
    k: -1,
    down: 1,
    j: 1,
    "page up": -page,
    "page down": page,
    home: Number.NEGATIVE_INFINITY,
    end: Number.POSITIVE_INFINITY,
  };
  return known[key] ?? 0;
}

/** Lines between the first ones and the last one. */
export function bodyHeight({ rows }: Size): number {
  return Math.max(1, rows - 3);
}

function arrange(state: TopState): TopState {
  const wanted = state.filter.toLowerCase();
  const all = state.clusterView?.rows ?? [];
  const rows = wanted === "" ? all : all.filter((row) => searchText(row).includes(wanted));
  return { ...state, rows: state.sort === "severity" ? rows : rows.toSorted(orders[state.sort]) };
}

function searchText(row: NodeRow): string {
  return `${row.node.id} ${stateText(row.node.state)} ${remarkOf(row)}`.toLowerCase();
}

const byName = new Intl.Collator("en", { numeric: true });
const most = (a: number | null, b: number | null): number => (b ?? -1) - (a ?? -1);
const orders: Readonly<Record<Exclude<Sort, "severity">, (a: NodeRow, b: NodeRow) => number>> = {
  utilization: (a, b) => most(a.load, b.load),
  temperature: (a, b) => most(a.hottestCelsius, b.hottestCelsius),
  name: (a, b) => byName.compare(a.node.id, b.node.id),
};
