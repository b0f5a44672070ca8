import { signal } from "@preact/signals";
import type { SearchHit, SearchResults } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { go, link, localLink, nodeLink } from "./address.ts";
import { useAnswer } from "./ask.ts";
import { fleet, summary } from "./live.ts";
import { searchTerm, textMatcher } from "./search-text.ts";

const words = signal("");
/** The term after debouncing. */
const requested = signal("");
/** The result selected with the arrow keys, by its key, because the server's results change the order. */
const chosen = signal("");
/** Enter was pressed before the server responded. */
const isSubmitted = signal(false);
/** Part of the request path, so that a repeated search does not use the previous response. */
let searches = 0;
const maxHits = 8;
const debounceMs = 200;
const usageTerms = "usage gpu-hours hours costs price idle losses accounting repeat offenders csv".split(" ");
const reliabilityTerms = "reliability report availability uptime mtbf mttr".split(" ");
export const searchId = "search";
const keyOf = (hit: SearchHit): string => hit.link + hit.text;

/** Searches the live data: nodes, labels, Xids and faults. */
function localHits(term: string): readonly SearchHit[] {
  const text = term.toLowerCase();
  const hits: SearchHit[] = [];
  const add = (name: string, detail: string, target: string, isExact = false): unknown =>
    hits.push({ text: name, detail, link: target, isExact });
  const xid = /^1?\d{1,2}$/.test(term) ? `Xid ${term}` : /^S?Xid \d+$/.exec(term)?.[0];
  const fits = textMatcher(xid === term ? `"${xid}"` : term);
  const labels = new Set<string>();
  for (const node of fleet.values()) {
    const detail = node.fault?.summary ?? node.jobs.join(", ");
    // A pasted host name can include the domain.
    const isNamed = `${text}.`.startsWith(`${node.id.toLowerCase()}.`);
    if (isNamed || fits([node.id, detail, ...Object.values(node.labels), ...node.jobs].join(" ")))
      add(node.id, detail, nodeLink(node.id), isNamed);
    for (const label of Object.entries(node.labels)) labels.add(label.join("="));
  }
  for (const label of labels)
    if (
      [label, label.replace("=", " "), label.replace(/.*?=/, "")].some((form) => form.toLowerCase() === text)
    )
      add(label.replace("=", " "), "Nodes", link(["nodes"], { label }), true);
  if (xid) add(xid, "GPU error events", link(["events"], { event: "GPU_ERROR", q: `"${xid}"` }), true);
  for (const { node, fault } of summary.value?.needs ?? [])
    if (node === null && fits(fault.summary))
      add("cluster", fault.summary, link(["alerts"], { q: fault.summary }));
  const matchesScope = (terms: readonly string[]): boolean =>
    text.split(" ").every((part) => terms.some((each) => each.startsWith(part)));
  if (matchesScope(usageTerms)) add("Usage", "GPU-hours, losses and cost", link(["usage"]));
  if (matchesScope(reliabilityTerms))
    add("Reliability", "Availability and fault rates", link(["usage", "reliability"]));
  return hits;
}

function setWords(text: string): void {
  if (text === "") searches += 1;
  words.value = text;
  chosen.value = "";
  isSubmitted.value = false;
}

function open(hit: SearchHit | undefined): void {
  if (hit === undefined) return;
  setWords("");
  document.getElementById(searchId)?.blur();
  go(hit.link);
}

export function Search(): JSX.Element {
  const term = searchTerm(words.value);
  const path =
    term !== "" && requested.value === term ? `v1/live/search?q=${encodeURIComponent(term)}#${searches}` : "";
  const { value, problem } = useAnswer<SearchResults>(path, 30);
  const local = term === "" ? [] : localHits(term);
  const remote = value?.hits.map((hit) => ({ ...hit, link: localLink(hit.link) })) ?? [];
  const node = local.find((hit) => hit.isExact && fleet.has(hit.text));
  // A number is a job ID rather than an Xid, and a node wins over a job with its name.
  const exact = [...(node ? [node] : []), ...remote, ...local].filter(({ isExact }) => isExact);
  const found = [...new Set([...exact, ...local, ...remote])];
  if (found.length === 0 && value !== null)
    found.push({
      text: "Events",
      detail: `matching "${term}"`,
      link: link(["events"], { q: term }),
      isExact: false,
    });
  const hits = found.slice(0, maxHits);
  const index = Math.max(0, hits.map(keyOf).indexOf(chosen.value));
  const notes = [
    problem !== "" && `Failed to search jobs, GPUs and versions. ${problem}`,
    term !== "" && value === null && problem === "" && "Searching…",
    value?.incomplete && "Part of the job history is unavailable.",
    (found.length > maxHits || value?.truncated) && `Showing the first ${maxHits} results.`,
  ].filter(Boolean);
  // Only a signal that is read while rendering causes another render.
  const shouldOpen = isSubmitted.value;
  useEffect(() => {
    const timer = setTimeout(() => {
      requested.value = term;
    }, debounceMs);
    return () => clearTimeout(timer);
  }, [term]);
  useEffect(() => {
    if (!shouldOpen || !isSubmitted.value || term !== searchTerm(words.value)) return;
    if (value !== null || node || chosen.value !== "") open(hits[index]);
    // After a failure, the first result may not be the intended one. A second Enter opens it.
    else if (problem !== "") isSubmitted.value = false;
  });
  return (
    <div class="search">
      <svg viewBox="0 0 20 20" aria-hidden="true">
        <circle cx="8.5" cy="8.5" r="6" />
        <path d="m13 13 5 5" />
      </svg>
      <input
        id={searchId}
        role="combobox"
        aria-expanded={hits.length > 0}
        aria-controls="hit-list"
        aria-label="Search nodes, jobs, users, serial numbers and faults"
        placeholder="Search"
        value={words.value}
        autocomplete="off"
        onInput={(event) => setWords(event.currentTarget.value)}
        onBlur={() => {
          isSubmitted.value = false;
        }}
        onKeyDown={(event) => {
          const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
          if (step !== undefined) {
            event.preventDefault();
            const next = hits[index + step] ?? hits[index];
            chosen.value = next ? keyOf(next) : "";
          } else if (event.key === "Enter" && problem !== "") open(hits[index]);
          else if (event.key === "Enter") {
            requested.value = searchTerm(words.value);
            isSubmitted.value = true;
          } else if (event.key === "Escape") {
            setWords("");
            event.currentTarget.blur();
          }
        }}
      />
      <kbd title="Search shortcut">/</kbd>
      <div id="hits" class="card" hidden={term === ""}>
        <span id="hit-list" role="listbox" aria-label="Search results" hidden={hits.length === 0}>
          {hits.map((hit, at) => (
            // biome-ignore lint/a11y/useKeyWithClickEvents: the field above takes the keys.
            <div
              key={keyOf(hit)}
              role="option"
              tabIndex={-1}
              aria-selected={at === index}
              onClick={() => open(hit)}
            >
              <b>{hit.text}</b> <span class="dim">{hit.detail}</span>
            </div>
          ))}
        </span>
        <p role="status" class={problem === "" ? "dim" : "critical"} hidden={notes.length === 0}>
          {notes.join(" ")}
        </p>
      </div>
    </div>
  );
}
