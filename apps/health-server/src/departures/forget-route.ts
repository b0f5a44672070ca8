import type { ClusterState } from "@ringrift/cluster-state/internal";
import { reasonSchema } from "@ringrift/decisions/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import type { Mesh } from "@ringrift/mesh";
import { type NodeHealth, RingRiftError } from "@ringrift/protocol";
import {
  expandNodeList,
  type ForgetAnswer,
  forgetAnswerSchema,
  matchNodes,
} from "@ringrift/protocol/internal";
import { z } from "zod";
import { decisionRefusals, propose, refusedOrUndecided } from "../decisions/proposals.ts";

/** This many IDs of the maximum length fit into one proposal. */
const nodesPerProposal = 60;

const forgetBody = z
  .strictObject({
    nodes: z
      .array(z.string())
      .min(1)
      .describe("Node IDs, ranges such as `gpu-[01-04]`, or patterns with `*`."),
    offlineSeconds: z
      .number()
      .min(0)
      .optional()
      .describe("Select only nodes that have been offline for this long."),
    unretire: z.boolean().default(false).describe("Also forget retired nodes, and end their retirement."),
    dryRun: z.boolean().default(false).describe("List the nodes without forgetting them."),
    reason: reasonSchema.default(""),
  })
  .meta({ id: "ForgetBody" });
type ForgetBody = z.output<typeof forgetBody>;
type Selection = Pick<ForgetAnswer, "forgotten" | "skipped">;

export interface ForgetParts {
  readonly mesh: Pick<Mesh, "forgetNodes" | "propose">;
  readonly cluster: Pick<ClusterState, "orchestrator" | "onMeshEvent" | "isSettled">;
  /** Writes the node list to disk. */
  readonly save: () => Promise<void>;
}

export function addForgetRoute(app: EndpointsApp, parts: ForgetParts): void {
  const addRoute = routeAdder(app, "alerts and decisions", {
    ...decisionRefusals,
    NODE_LIST_INVALID: { status: 400, title: "Invalid node list" },
    NODES_UNKNOWN: { status: 503, title: "Nodes not ready", retryAfterSeconds: 10 },
  });
  addRoute("POST /v1/nodes/forget", {
    does: "Forgets disconnected nodes that have left permanently. Their history is kept.",
    role: "operator",
    audit: ({ body }, result) =>
      body.dryRun || result?.forgotten.length === 0
        ? null
        : `Forget nodes ${(result?.forgotten ?? body.nodes).join(", ")}`,
    body: forgetBody,
    answers: { 200: forgetAnswerSchema, ...refusedOrUndecided },
    handle: async ({ body }): Promise<ForgetAnswer> => {
      const selection = select(body, parts.cluster);
      const isChange = !body.dryRun && selection.forgotten.length > 0;
      const outcome = isChange ? await forget(selection, body, parts) : selection;
      return { schema: "ringrift.forget/1", dryRun: body.dryRun, ...outcome };
    },
  });
}

/** @throws RingRiftError `NODE_LIST_INVALID`, `NODES_UNKNOWN` */
function select(body: ForgetBody, { orchestrator, isSettled }: ForgetParts["cluster"]): Selection {
  const nodes = orchestrator.getNodes();
  const matches = [
    ...matchNodes(
      expandNodeList(body.nodes.join(" ")),
      nodes.map(({ id }) => id),
    ),
  ];
  const matched = new Set(matches.flatMap(([, ids]) => ids));
  const named = new Set(matches.flatMap(([name, ids]) => (name.includes("*") ? [] : ids)));
  const forgotten: string[] = [];
  const skipped = matches.flatMap(([node, ids]) => (ids.length === 0 ? [{ node, cause: "not_found" }] : []));
  for (const node of nodes.filter(({ id }) => matched.has(id))) {
    const cause = skipCause(node, body, orchestrator.isRefused(node.id));
    const isUnheard = node.link === "suspect" && node.reportAgeSeconds === null && node.retired === null;
    if (isUnheard && node.role === "agent" && !isSettled() && !named.has(node.id))
      throw new RingRiftError("This server has just started and does not know yet which nodes are offline.", {
        code: "NODES_UNKNOWN",
        nextStep: "Try again in 1 minute, or specify the nodes by name.",
      });
    if (cause === null) forgotten.push(node.id);
    // Patterns are expected to match running nodes too.
    else if (cause === "retired" || named.has(node.id)) skipped.push({ node: node.id, cause });
  }
  return { forgotten, skipped };
}

function skipCause(
  node: NodeHealth,
  { offlineSeconds, unretire }: ForgetBody,
  isRefused: boolean,
): string | null {
  if (node.role === "server") return "server";
  if (node.link === "alive" || isRefused) return "running";
  if ((node.lastSeenSeconds ?? Number.POSITIVE_INFINITY) < (offlineSeconds ?? 0)) return "recently_seen";
  return node.retired === null || unretire ? null : "retired";
}

async function forget(
  selection: Selection,
  { reason, unretire }: ForgetBody,
  parts: ForgetParts,
): Promise<Selection> {
  const { orchestrator } = parts.cluster;
  const text = `The node was forgotten by an operator${reason === "" ? "." : `: ${reason}`}`;
  await parts.mesh.forgetNodes(new Map(selection.forgotten.map((id) => [id, text])));
  const { forgotten = [], returned = [] } = Object.groupBy(selection.forgotten, (id) =>
    orchestrator.agents.has(id) ? "returned" : "forgotten",
  );
  await parts.save();
  // In this order, the nodes never count as offline.
  const retired = unretire ? forgotten.filter((id) => orchestrator.retirement(id) !== null) : [];
  for (let from = 0; from < retired.length; from += nodesPerProposal)
    await propose(parts, { type: "unretire_nodes", nodes: retired.slice(from, from + nodesPerProposal) });
  return {
    forgotten,
    skipped: [...selection.skipped, ...returned.map((node) => ({ node, cause: "running" }))],
  };
}
