import type { Drain } from "@ringrift/protocol";
import type { MaintenanceOrder, Validation } from "@ringrift/protocol/internal";
import { LeaderFabric } from "../fabric/leader-fabric.ts";
import { hasTestingPeer, peerBandwidth, type TestedNode } from "./peer-bandwidth.ts";
import type { MaintenanceLinks } from "./start-validation.ts";

export interface LeaderValidationsOptions extends Pick<MaintenanceLinks, "inventory" | "send"> {
  /** Includes retired nodes, which operators validate before they return them. */
  readonly nodes: () => readonly TestedNode[];
  readonly nowSeconds: () => number;
}

/** An agent aborts its validation after 120 s without a renewal. */
const renewSeconds = 20;
/** A node under load can miss heartbeats, and its partners need it to judge their ports. */
const partnerWaitSeconds = 60;
const peerWaitSeconds = 300;
/** Per tick. It leaves most of the mesh's request limit to others. */
const maxOrders = 40;

interface Run {
  readonly node: string;
  readonly labels: TestedNode["labels"];
  readonly validation: Validation;
  sentAt: number;
  comparingSince?: number;
}

/** Renews the lease of each running validation while its node is drained and empty, and aborts it otherwise. */
export class LeaderValidations {
  readonly #options: LeaderValidationsOptions;
  readonly #fabric: LeaderFabric;
  #runs: readonly Run[] = [];
  /** Listing a large fleet is expensive, and validations are rare. */
  #mayHaveRuns = true;

  constructor(options: LeaderValidationsOptions) {
    this.#options = options;
    this.#fabric = new LeaderFabric(options.send);
  }

  /** Call it when a node reports a running validation. */
  wake(): void {
    this.#mayHaveRuns = true;
  }

  /** Ticks must not overlap. @throws SchedulerError */
  async tick(): Promise<void> {
    if (!this.#mayHaveRuns) return;
    const { send, nowSeconds } = this.#options;
    const nodes = this.#options.nodes();
    const known = new Map(this.#runs.map((run) => [run.validation.id, run]));
    this.#runs = nodes.flatMap(({ id, labels, link, maintenance: { validation } = {} }) =>
      validation?.result === null && (link === "alive" || link === "suspect")
        ? { sentAt: 0, ...known.get(validation.id), node: id, labels, validation }
        : [],
    );
    this.#mayHaveRuns = this.#runs.length > 0;
    const drains = await this.#listDrains();
    const reserved = this.#runs.filter((run) => isReserved(run, drains.get(run.node)));
    const unreachable = nodes.flatMap(
      ({ id, labels, link, lastSeenSeconds, maintenance: { validation } = {} }) =>
        validation?.result === null && link === "down" && (lastSeenSeconds ?? Infinity) < partnerWaitSeconds
          ? { node: id, labels, validation, isUnreachable: true }
          : [],
    );
    const ordered = this.#fabric.tick([...reserved, ...unreachable], nowSeconds());
    for (const run of reserved) if (ordered.has(run.node)) run.sentAt = nowSeconds();
    const urgency = (run: Run): number =>
      isReserved(run, drains.get(run.node)) ? run.sentAt : run.sentAt - renewSeconds;
    const due = this.#runs.filter(
      (run) => run.validation.comparing !== undefined || nowSeconds() - urgency(run) >= renewSeconds,
    );
    for (const run of due.sort((a, b) => urgency(a) - urgency(b)).slice(0, maxOrders)) {
      run.sentAt = nowSeconds();
      const order = isReserved(run, drains.get(run.node))
        ? this.#continueOrder(run, nodes)
        : await this.#abortOrder(run);
      // The order is repeated, and the lease covers an agent that never receives it.
      if (order !== null) void send(run.node, order).catch(() => undefined);
    }
  }

  /** A scheduler that fails confirms no drain, so the leases of its nodes expire. */
  async #listDrains(): Promise<ReadonlyMap<string, Drain>> {
    const { inventory } = this.#options;
    const lists = inventory.schedulers.map((from) => {
      const recheck = this.#runs.flatMap(({ node, validation }) =>
        validation.scheduler === from.scheduler ? node : [],
      );
      return recheck.length === 0 ? [] : inventory.drains(from, { recheck });
    });
    return new Map((await Promise.all(lists)).flat().map((drain) => [drain.node, drain]));
  }

  #continueOrder(run: Run, nodes: readonly TestedNode[]): MaintenanceOrder {
    const { id, comparing } = run.validation;
    if (comparing === undefined) return { type: "renew", id };
    const now = this.#options.nowSeconds();
    run.comparingSince ??= now;
    const peers = peerBandwidth(run.node, comparing.setup, nodes);
    const waits =
      peers === null && now - run.comparingSince < peerWaitSeconds && hasTestingPeer(run.node, nodes);
    return waits ? { type: "renew", id } : { type: "compare", id, peers };
  }

  /** Reads the node itself first, because Kubernetes lists can lag behind a cordon. */
  async #abortOrder(run: Run): Promise<MaintenanceOrder | null> {
    const found = await this.#options.inventory.read(run.node);
    if (found !== null && isReserved(run, found.drain)) return null;
    const change =
      found?.drain === null ? "The node was undrained." : "The scheduler placed a job on the node.";
    const reason = found === null ? "The leader cannot find the node in its scheduler." : change;
    return { type: "abort", id: run.validation.id, reason };
  }
}

/** The node was empty at the start, so an unknown job count is acceptable while it remains drained. */
function isReserved({ validation }: Run, drain: Drain | null | undefined): boolean {
  return (
    validation.scheduler === null || (drain != null && drain.state === undefined && (drain.jobs ?? 0) === 0)
  );
}
