import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { proposalText } from "@ringrift/decisions/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { type AcceptAnswer, acceptAnswerSchema } from "@ringrift/protocol/internal";
import {
  assertAgent,
  decisionRefusals,
  emptyBody,
  type ProposalParts,
  propose,
  refusedOrUndecided,
} from "../decisions/proposals.ts";

/** A connected agent responds within two heartbeats. */
const confirmTimeoutMs = 5_000;
const pollMs = 100;

type BaselineParts = ProposalParts<"orchestrator" | "operatorDecisions" | "isSettled">;

/** On the leader, closes one request that its node has confirmed, or whose node was forgotten. */
export async function closeBaselineRequest({ mesh, cluster }: BaselineParts): Promise<void> {
  const isForgotten = (node: string): boolean =>
    cluster.isSettled() && !cluster.orchestrator.agents.has(node);
  const done = [...cluster.operatorDecisions().accepts].find(
    ([node, order]) => isConfirmed(cluster, node, order) || isForgotten(node),
  );
  if (done === undefined) return;
  const [node, order] = done;
  await mesh.propose(proposalText({ type: "accepted", node, order }));
}

/**
 * Adds the request for an agent to accept its current hardware as the baseline. It stays in the replicated state until the
 * agent confirms it, so that a disconnected agent receives it later.
 */
export function addBaselineRoute(app: EndpointsApp, { mesh, cluster }: BaselineParts): void {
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
      await propose({ mesh, cluster }, { type: "accept", node, order });
      const end = performance.now() + confirmTimeoutMs;
      while (!isConfirmed(cluster, node, order) && performance.now() < end) await sleep(pollMs);
      const confirmed = isConfirmed(cluster, node, order);
      const response: AcceptAnswer = { schema: "ringrift.accept/1", node, confirmed };
      return context.json(response, confirmed ? 200 : 202);
    },
  });
}

function isConfirmed({ orchestrator }: BaselineParts["cluster"], node: string, order: string): boolean {
  return orchestrator.getNodeHealth(node)?.acceptedOrder === order;
}
