// core: pure
import type { LiveHome, LiveSummary, NodeHealth } from "@ringrift/protocol";
import { liveNode } from "./live-node.ts";

const nodesInEvent = 200;

interface Entry {
  /** As it was looked at last. */
  readonly node: NodeHealth;
  readonly text: string;
  readonly changedAt: number;
}

/**
 * What readers of the page follow: the summary, the rest of the first screen and every node, each with the number of its last
 * change. A reader gets what changed since its own number, however slowly it reads, so nothing
 * waits for it in memory.
 */
export class LiveFeed {
  readonly #start: string;
  #number = 0;
  /** What is sent as a whole, by the name of its event. */
  readonly #wholes = new Map<string, { readonly text: string; readonly changedAt: number }>();
  #nodes: ReadonlyMap<string, Entry> = new Map();
  /** A reader that has less needs every node: one is gone since. */
  #wholeSince = 0;
  /** Most readers have the same number. */
  #last = { from: -1, to: -1, text: "" };

  /** @param start Names this start of the server: numbers of another one mean nothing here. */
  constructor(start: string) {
    this.#start = start;
  }

  get id(): string {
    return `${this.#start}.${this.#number}`;
  }

  takeSummary(summary: LiveSummary): void {
    this.#take("summary", summary);
  }

  takeHome(home: LiveHome): void {
    this.#take("home", home);
  }

  #take(event: string, value: object): void {
    const text = JSON.stringify(value);
    if (text === this.#wholes.get(event)?.text) return;
    this.#number += 1;
    this.#wholes.set(event, { text, changedAt: this.#number });
  }

  /** Takes over all nodes of the map. */
  takeNodes(nodes: readonly NodeHealth[]): void {
    const next = new Map<string, Entry>();
    const number = this.#number + 1;
    for (const node of nodes) {
      const known = this.#nodes.get(node.id);
      if (known !== undefined && looksSame(known.node, node)) {
        next.set(node.id, known);
        continue;
      }
      const text = JSON.stringify(liveNode(node));
      next.set(node.id, { node, text, changedAt: known?.text === text ? known.changedAt : number });
      if (known?.text !== text) this.#number = number;
    }
    const isGone = [...this.#nodes.keys()].some((id) => !next.has(id));
    if (isGone) this.#number = this.#wholeSince = number;
    this.#nodes = next;
  }

  /** The changes since the event with this id, as server-sent events; empty without changes. */
  since(id: string | undefined): string {
    const from = this.#numberOf(id);
    if (this.#last.from !== from || this.#last.to !== this.#number)
      this.#last = { from, to: this.#number, text: this.#compose(from) };
    return this.#last.text;
  }

  /** 0 for a reader that has nothing, or something of another start. */
  #numberOf(id: string | undefined): number {
    const [start, digits] = id?.split(".") ?? [];
    const number = Number(digits);
    return start === this.#start && number <= this.#number ? number : 0;
  }

  #compose(from: number): string {
    if (from === this.#number) return "";
    const all = from === 0 || from < this.#wholeSince;
    const changed = [...this.#nodes.values()].filter(({ changedAt }) => all || changedAt > from);
    const events = [...this.#wholes].flatMap(([event, { text, changedAt }]) =>
      changedAt > from ? `event: ${event}\ndata: ${text}\n\n` : [],
    );
    // The page takes over one event after the other, and can draw in between.
    for (let first = 0; first < changed.length || (all && first === 0); first += nodesInEvent) {
      const texts = changed.slice(first, first + nodesInEvent).map(({ text }) => text);
      events.push(`event: nodes\ndata: {"all":${all && first === 0},"nodes":[${texts.join(",")}]}\n\n`);
    }
    return events.join("");
  }
}

/** Most reports change nothing that the map shows, and what did not change is the same object. */
function looksSame(a: NodeHealth, b: NodeHealth): boolean {
  const [first] = a.faults;
  const [second] = b.faults;
  return (
    a.gpus === b.gpus &&
    a.jobs === b.jobs &&
    a.labels === b.labels &&
    a.state === b.state &&
    a.link === b.link &&
    a.expectedGpus === b.expectedGpus &&
    a.provider === b.provider &&
    a.faults.length === b.faults.length &&
    first?.summary === second?.summary &&
    first?.severity === second?.severity &&
    first?.backSeconds === second?.backSeconds
  );
}
