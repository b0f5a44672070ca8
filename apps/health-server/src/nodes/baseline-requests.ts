import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterState } from "@ringrift/cluster-state/internal";
import { proposalText } from "@ringrift/decisions/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import type { Mesh } from "@ringrift/mesh";
import { type AcceptAnswer, acceptAnswerSchema } from "@ringrift/protocol/internal";
import {
  assertAgent,
  decisionRefusals,
  emptyBody,
  propose,
  refusedOrUndecided,
} from "../decisions/proposals.ts";

/** A connected agent responds within two heartbeats. */
const confirmTimeoutMs = 5_000;
const pollMs = 100;

export interface BaselineRequestParts {
  readonly mesh: Pick<Mesh, "propose" | "publishAccepts">;
  readonly cluster: Pick<ClusterState, "orchestrator" | "onMeshEvent" | "isSettled">;
}

/**
 * Requests for agents to accept their current hardware as the baseline. A request stays in the replicated state until the
 * agent confirms it, so that a disconnected agent receives it later.
 */
export class BaselineRequests {
  readonly #parts: BaselineRequestParts;
  #pending: ReadonlyMap<string, string> = new Map();

  constructor(parts: BaselineRequestParts) {
    this.#parts = parts;
  }

  /** Publishes the replicated request IDs, by node, to the agents. */
  setPending(pending: ReadonlyMap<string, string>): void {
    this.#pending = pending;
    this.#parts.mesh.publishAccepts(pending);
  }

  /** On the leader, closes one request that its node has confirmed, or whose node was forgotten. */
  async closeOne(): Promise<void> {
    if (this.#pending.size === 0) return;
    const { cluster } = this.#parts;
    const isForgotten = (node: string): boolean =>
      cluster.isSettled() && !cluster.orchestrator.agents.has(node);
    const done = [...this.#pending].find(
      ([node, order]) => this.#isConfirmed(node, order) || isForgotten(node),
    );
    if (done === undefined) return;
    const [node, order] = done;
    await this.#parts.mesh.propose(proposalText({ type: "accepted", node, order }));
  }

  addRoute(app: EndpointsApp): void {
    const { cluster } = this.#parts;
    const addRoute = routeAdder(app, "alerts and decisions", decisionRefusals);
    addRoute("POST /v1/nodes/:id/accept", {
      does: "Sets the node's current hardware as its baseline.",
      role: "operator",
      audit: ({ id }) => `Accept the hardware of node ${id}`,
      parameters: { id: "Node ID." },
      body: emptyBody,
      answers: {
        200: { meaning: "The agent updated its baseline.", json: acceptAnswerSchema },
        202: {
          meaning: "The agent is unreachable and will update its baseline when it reconnects.",
          json: acceptAnswerSchema,
        },
        404: "Node not found.",
        ...refusedOrUndecided,
      },
      handle: async ({ id: node }, context) => {
        assertAgent(cluster.orchestrator, node);
        const order = randomBytes(8).toString("hex");
        await propose(this.#parts, { type: "accept", node, order });
        const confirmed = await this.#confirmation(node, order);
        const response: AcceptAnswer = { schema: "ringrift.accept/1", node, confirmed };
        return context.json(response, confirmed ? 200 : 202);
      },
    });
  }

  async #confirmation(node: string, order: string): Promise<boolean> {
    const end = performance.now() + confirmTimeoutMs;
    while (!this.#isConfirmed(node, order) && performance.now() < end) await sleep(pollMs);
    return this.#isConfirmed(node, order);
  }

  #isConfirmed(node: string, order: string): boolean {
    return this.#parts.cluster.orchestrator.getNodeHealth(node)?.acceptedOrder === order;
  }
}
