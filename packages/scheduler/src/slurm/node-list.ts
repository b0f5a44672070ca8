import type { PollOptions } from "../adapter.ts";
import type { SlurmCall } from "./commands.ts";
import type { SlurmNodes } from "./node.ts";
import { readNodeSummary, readNodes } from "./queries.ts";

/** For more nodes, one listing is cheaper than individual queries. */
const maxRechecked = 8;
const maxSummaries = 1000;

/** Slurm's nodes, shared by everything that polls them. All methods throw SchedulerError. */
export class NodeList {
  readonly #call: SlurmCall;
  readonly #options: PollOptions;
  #latest: { readonly at: number; readonly nodes: Promise<SlurmNodes> } | null = null;
  /** What sinfo printed for a node before the latest listing. */
  readonly #summaries = new Map<string, string>();

  constructor(call: SlurmCall, options: PollOptions) {
    this.#call = call;
    this.#options = options;
  }

  /** Always starts a new query. */
  read(): Promise<SlurmNodes> {
    const nodes = readNodes(this.#call);
    this.#latest = { at: this.#options.nowSeconds(), nodes };
    nodes.catch(() => this.expire());
    return nodes;
  }

  /** No older than the given age or the poll interval. */
  recent(maxAgeSeconds: number = Number.POSITIVE_INFINITY): Promise<SlurmNodes> {
    const { nowSeconds, intervalSeconds } = this.#options;
    const latest = this.#latest;
    const isRecent = latest !== null && nowSeconds() - latest.at < Math.min(maxAgeSeconds, intervalSeconds);
    return isRecent ? latest.nodes : this.read();
  }

  /** The named nodes are up to date, and the others recent. */
  async recheck(names: readonly string[]): Promise<SlurmNodes> {
    // A listing costs as many requests as the query for one node.
    const maxNames = this.#call.budget?.limit ? 1 : maxRechecked;
    if (names.length > maxNames || this.#options.intervalSeconds === 0) return await this.read();
    if (this.#summaries.size > maxSummaries) this.#summaries.clear();
    await Promise.all(
      names.map(async (name) => {
        const summary = await readNodeSummary(this.#call, name);
        // sinfo omits a node that is in no partition.
        if (summary === "" || summary !== this.#summaries.get(name)) this.expire();
        this.#summaries.set(name, summary);
      }),
    );
    return await this.recent();
  }

  expire(): void {
    this.#latest = null;
  }
}
