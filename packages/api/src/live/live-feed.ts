// core: pure
import type { LiveHome, LiveSummary, NodeHealth } from "@ringrift/protocol";
import { liveNode } from "./live-node.ts";

const nodesInEvent = 200;

interface Entry {
  /** The node's health when it was last serialized. */
  readonly node: NodeHealth;
  readonly text: string;
  changedAt: number;
}

/**
 * The dashboard's update feed: the summary, the home page and every node, each with the sequence number of
 * its last change. Clients get the changes since their own number, so nothing is buffered for a slow one.
 */
export class LiveFeed {
  readonly #runId: string;
  #seq = 0;
  /** Payloads that are always sent in full, by event name. */
  readonly #snapshots = new Map<string, { readonly text: string; readonly changedAt: number }>();
  #nodes: ReadonlyMap<string, Entry> = new Map();
  /** The sequence number of the last node removal. A client that is behind it needs every node again. */
  #lastRemovalSeq = 0;
  /** Cached, because most clients are at the same sequence number. */
  #cached = { from: -1, to: -1, text: "" };

  /** @param runId Identifies this server run. Sequence numbers from another run are invalid. */
  constructor(runId: string) {
    this.#runId = runId;
  }

  get id(): string {
    return `${this.#runId}.${this.#seq}`;
  }

  update(...[event, value]: ["summary", LiveSummary] | ["home", LiveHome]): void {
    const text = JSON.stringify(value);
    if (text === this.#snapshots.get(event)?.text) return;
    this.#seq += 1;
    this.#snapshots.set(event, { text, changedAt: this.#seq });
  }

  /** Replaces all nodes of the cluster map when the iteration ends. It pauses after each node that it serializes. */
  *updateNodes(nodes: readonly NodeHealth[]): Generator<void> {
    const next = new Map<string, Entry>();
    const changed: Entry[] = [];
    for (const node of nodes) {
      const known = this.#nodes.get(node.id);
      if (known !== undefined && isUnchangedOnMap(known.node, node)) {
        next.set(node.id, known);
        continue;
      }
      const entry = { node, text: JSON.stringify(liveNode(node)), changedAt: known?.changedAt ?? 0 };
      next.set(node.id, entry);
      if (known?.text !== entry.text) changed.push(entry);
      yield;
    }
    const number = this.#seq + 1;
    for (const entry of changed) entry.changedAt = this.#seq = number;
    const hasRemoval = [...this.#nodes.keys()].some((id) => !next.has(id));
    if (hasRemoval) this.#seq = this.#lastRemovalSeq = number;
    this.#nodes = next;
  }

  /** The changes since the event with this id, as server-sent events; empty without changes. */
  since(id: string | undefined): string {
    const from = this.#seqOf(id);
    if (this.#cached.from !== from || this.#cached.to !== this.#seq)
      this.#cached = { from, to: this.#seq, text: this.#compose(from) };
    return this.#cached.text;
  }

  /** 0 for a new client, or for an ID from another server run. */
  #seqOf(id: string | undefined): number {
    const [runId, digits] = id?.split(".") ?? [];
    const number = Number(digits);
    return runId === this.#runId && number <= this.#seq ? number : 0;
  }

  #compose(from: number): string {
    if (from === this.#seq) return "";
    const all = from === 0 || from < this.#lastRemovalSeq;
    const changed = [...this.#nodes.values()].filter(({ changedAt }) => all || changedAt > from);
    const events = [...this.#snapshots].flatMap(([event, { text, changedAt }]) =>
      changedAt > from ? `event: ${event}\ndata: ${text}\n\n` : [],
    );
    // The dashboard processes one event at a time, and can render between batches.
    for (let first = 0; first < changed.length || (all && first === 0); first += nodesInEvent) {
      const texts = changed.slice(first, first + nodesInEvent).map(({ text }) => text);
      events.push(`event: nodes\ndata: {"all":${all && first === 0},"nodes":[${texts.join(",")}]}\n\n`);
    }
    return events.join("");
  }
}

/** Most reports change nothing on the map, and unchanged fields keep their object identity. */
function isUnchangedOnMap(a: NodeHealth, b: NodeHealth): boolean {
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
