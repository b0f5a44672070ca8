import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { go, link, nodeLink } from "./address.ts";
import { fleet, summary } from "./live.ts";

interface Hit {
  readonly text: string;
  readonly more: string;
  readonly target: string;
}

const words = signal("");
const chosen = signal(0);
const mostHits = 8;
const usageTerms = "usage gpu-hours hours costs price idle losses accounting repeat offenders csv".split(" ");
export const searchId = "search";

/** Nodes by name, label, job and fault, then what needs a person. */
function findAll(text: string): readonly Hit[] {
  const parts = text.toLowerCase().split(/\s+/).filter(Boolean);
  if (parts.length === 0) return [];
  const hits: Hit[] = [];
  const fits = (line: string): boolean => parts.every((part) => line.toLowerCase().includes(part));
  for (const { id, labels, jobs, fault } of fleet.values()) {
    if (hits.length >= mostHits) return hits;
    const more = fault?.summary ?? jobs.join(", ");
    if (fits([id, more, ...Object.values(labels), ...jobs].join(" ")))
      hits.push({ text: id, more, target: nodeLink(id) });
  }
  for (const { node, fault } of summary.value?.needs ?? [])
    if (node === null && fits(fault.summary))
      hits.push({ text: "cluster", more: fault.summary, target: link(["alerts"], { q: fault.summary }) });
  if (parts.every((part) => usageTerms.some((term) => term.startsWith(part))))
    hits.push({ text: "Usage", more: "GPU-hours, losses and cost", target: link(["usage"]) });
  return hits.length > 0
    ? hits
    : [{ text: "Events", more: `matching "${text}"`, target: link(["events"], { q: text }) }];
}

export function Search(): JSX.Element {
  const hits = findAll(words.value);
  const open = (hit: Hit | undefined): void => {
    if (hit === undefined) return;
    words.value = "";
    document.getElementById(searchId)?.blur();
    go(hit.target);
  };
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
        aria-controls="hits"
        aria-label="Search nodes, jobs and faults"
        placeholder="Search"
        value={words.value}
        autocomplete="off"
        onInput={(event) => {
          words.value = event.currentTarget.value;
          chosen.value = 0;
        }}
        onKeyDown={(event) => {
          const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
          if (step !== undefined) {
            event.preventDefault();
            chosen.value = Math.min(hits.length - 1, Math.max(0, chosen.value + step));
          } else if (event.key === "Enter") open(hits[chosen.value]);
          else if (event.key === "Escape") {
            words.value = "";
            event.currentTarget.blur();
          }
        }}
      />
      <kbd title="Search shortcut">/</kbd>
      <div id="hits" role="listbox" aria-label="Search results" class="card" hidden={hits.length === 0}>
        {hits.map((hit, index) => (
          // biome-ignore lint/a11y/useKeyWithClickEvents: the field above takes the keys.
          <div
            key={hit.target}
            role="option"
            tabIndex={-1}
            aria-selected={index === chosen.value}
            onClick={() => open(hit)}
          >
            <b>{hit.text}</b> <span class="dim">{hit.more}</span>
          </div>
        ))}
      </div>
    </div>
  );
}
