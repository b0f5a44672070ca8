import { computed, signal } from "@preact/signals";
import { singleJobId } from "@ringrift/protocol/internal";

/** What the page shows: `#/nodes/gpu-01?sort=-since`, so that a link shows a colleague the same. */
export interface View {
  readonly path: readonly string[];
  readonly query: Readonly<Record<string, string>>;
}

function read(): View {
  const [path = "", query = ""] = location.hash.replace(/^#\/?/, "").split("?");
  return {
    path: path.split("/").map(decoded),
    query: Object.fromEntries(new URLSearchParams(query)),
  };
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

export const view = signal<View>(read());
addEventListener("hashchange", () => {
  view.value = read();
});

/** The usage ledger's days begin at midnight UTC. Every other page uses the browser's time zone. */
export const isUtcPage = computed(() => view.value.path[0] === "usage");

export function link(path: readonly string[], query: Readonly<Record<string, string>> = {}): string {
  const text = new URLSearchParams(query).toString();
  return `#/${path.map(encodeURIComponent).join("/")}${text === "" ? "" : `?${text}`}`;
}

export function nodeLink(id: string): string {
  return link(["nodes", id]);
}

export function jobLink(job: Parameters<typeof singleJobId>[0]): string {
  return link(["jobs", singleJobId(job)]);
}

/** Makes a path from the API, such as `/#/jobs/1`, independent of a proxy's path prefix. */
export function localLink(path: string): string {
  return `#${path.replace(/^\/#/, "")}`;
}

export function go(hash: string): void {
  location.hash = hash;
}

const addressMs = 150;
let timer = 0;

/** Changes parts of the query; an empty text removes one. It adds no step to the browser's history. */
export function setQuery(changes: Readonly<Record<string, string>>): void {
  const { path, query } = view.value;
  const next = Object.entries({ ...query, ...changes }).filter(([, value]) => value !== "");
  const shown = { path, query: Object.fromEntries(next) };
  const before = location.hash;
  view.value = shown;
  // The browser does much for a new address. It waits until the change is drawn, and until people have stopped typing.
  clearTimeout(timer);
  timer = setTimeout(() => {
    if (view.value === shown && location.hash === before)
      history.replaceState(null, "", link(path, shown.query));
  }, addressMs);
}
