import { reasonSchema } from "@ringrift/decisions/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { type RetirementAnswer, retirementAnswerSchema } from "@ringrift/protocol/internal";
import { z } from "zod";
import {
  assertAgent,
  decisionRefusals,
  emptyBody,
  type ProposalParts,
  propose,
  refusedOrUndecided,
} from "../decisions/proposals.ts";

const retireBody = z.strictObject({ reason: reasonSchema.default("") }).meta({ id: "RetireBody" });

export function addRetireRoutes(
  app: EndpointsApp,
  parts: ProposalParts<"orchestrator" | "wallSeconds">,
): void {
  const addRoute = routeAdder(app, "alerts and decisions", decisionRefusals);
  const common = {
    parameters: { id: "Node ID." },
    answers: { 200: retirementAnswerSchema, 404: "Node not found.", ...refusedOrUndecided },
  } as const;
  const decide = async (
    proposal: Parameters<typeof propose>[1] & { readonly node: string },
  ): Promise<RetirementAnswer> => {
    const { node } = proposal;
    assertAgent(parts.cluster.orchestrator, node);
    const { stamp } = await propose(parts, proposal);
    const retired = parts.cluster.orchestrator.retirement(node);
    return { schema: "ringrift.retirement/1", node, retired, stamp };
  };
  addRoute("POST /v1/nodes/:id/retire", {
    ...common,
    does: "Retires a node, excluding it from alerts and cluster totals.",
    role: "operator",
    audit: ({ id }) => `Retire node ${id}`,
    body: retireBody,
    handle: ({ id: node, body: { reason } }) =>
      decide({ type: "retire", node, reason, at: parts.cluster.wallSeconds() }),
  });
  addRoute("POST /v1/nodes/:id/unretire", {
    ...common,
    does: "Restores a retired node.",
    role: "operator",
    audit: ({ id }) => `Unretire node ${id}`,
    body: emptyBody,
    handle: ({ id: node }) => decide({ type: "unretire", node }),
  });
}
