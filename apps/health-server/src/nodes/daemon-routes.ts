import type { ClusterState } from "@ringrift/cluster-state/internal";
import { type EndpointsApp, type Refusals, routeAdder } from "@ringrift/endpoints";
import { logLines } from "@ringrift/endpoints/internal";
import type { Mesh } from "@ringrift/mesh";
import { type AgentAnswer, type AgentQuestion, RingRiftError } from "@ringrift/protocol";
import {
  capitalized,
  daemonActs,
  daemonAnswerSchema,
  daemonLogsSchema,
  drillAnswerSchema,
  drillOrderSchema,
  shellWord,
} from "@ringrift/protocol/internal";
import { assertAgent, nodeRefusals } from "../decisions/proposals.ts";

export interface DaemonRouteParts {
  readonly mesh: Pick<Mesh, "ask">;
  readonly cluster: Pick<ClusterState, "orchestrator">;
}

/**
 * Adds the routes that control a daemon, read its log or start a drill on any node. Requests are forwarded over the
 * agent's connection to this server.
 */
export function addDaemonRoutes(app: EndpointsApp, parts: DaemonRouteParts): void {
  const addRoute = routeAdder(app, "cluster", agentRefusals);
  const id = "Node ID.";
  const parameters = { id, name: "Daemon name." };
  addRoute("GET /v1/nodes/:id/daemons/:name/logs", {
    does: "Returns the most recent log lines of a daemon on any node, up to 256 KiB.",
    role: "operator",
    parameters: { ...parameters, lines: logLines },
    answers: { 200: daemonLogsSchema, ...agentResponses },
    handle: async ({ id, name, lines }, context) =>
      context.json(await sendAgentRequest(parts, id, { type: "daemon_logs", daemon: name, lines })),
  });
  const daemonTimeoutAdvice = "The operation may still complete. Check the daemon's state: ringrift daemons";
  for (const act of daemonActs)
    addRoute(`POST /v1/nodes/:id/daemons/:name/${act}`, {
      parameters,
      does: `${capitalized(act)}s a daemon on any node.`,
      role: "admin",
      audit: ({ id, name }) => `Daemon ${name} on node ${id}: ${act}`,
      answers: {
        200: daemonAnswerSchema,
        ...agentResponses,
        409: "The operation conflicts with the daemon's current state. See `detail`.",
      },
      handle: async ({ id, name }, context) =>
        context.json(
          await sendAgentRequest(parts, id, { type: "daemon_act", daemon: name, act }, daemonTimeoutAdvice),
        ),
    });
  addRoute("POST /v1/nodes/:id/drill", {
    does: "Starts a drill on any node: a simulated fault that fires an alert and resolves automatically.",
    role: "operator",
    audit: ({ id, body }) => `Start drill ${body.drill} on node ${id}`,
    parameters: { id },
    body: drillOrderSchema,
    answers: { 200: drillAnswerSchema, ...agentResponses, 409: "A drill is already running on the node." },
    handle: async ({ id: node, body: order }, context) => {
      const drillTimeoutAdvice = "The drill may still start. Check for its alert: ringrift alerts";
      return context.json(await sendAgentRequest(parts, node, { type: "drill", order }, drillTimeoutAdvice));
    },
  });
}

/** Responses common to all routes that forward a request to an agent. */
export const agentResponses = {
  404: "Node or daemon not found.",
  501: "The agent's version does not support this operation.",
  503: "The node is not connected to this server.",
  504: "The node did not respond within 10 s. The operation may still complete.",
} as const;

const busy = { status: 503, title: "Currently unavailable", retryAfterSeconds: 1 } as const;

/** The error responses for an agent that rejects a request or does not respond. */
export const agentRefusals: Refusals = {
  ...nodeRefusals,
  DAEMON_UNKNOWN: { status: 404, title: "Daemon not found" },
  AGENT_TOO_OLD: { status: 501, title: "Agent too old" },
  NOT_CONNECTED: { status: 503, title: "Node not connected" },
  QUESTIONS_FULL: busy,
  AGENT_BUSY: busy,
  NO_ANSWER: { status: 504, title: "Request timed out" },
  default: { status: 409, title: "Currently unavailable" },
};

/**
 * Forwards a request to an agent.
 *
 * @param timeoutAdvice The next step if the agent does not respond.
 * @throws RingRiftError with a next step
 */
export async function sendAgentRequest(
  { mesh, cluster: { orchestrator } }: DaemonRouteParts,
  node: string,
  request: AgentQuestion,
  timeoutAdvice: string = inspectAdvice(node),
): Promise<AgentAnswer> {
  assertAgent(orchestrator, node);
  try {
    return await mesh.ask(node, request);
  } catch (error) {
    if (!(error instanceof RingRiftError) || error.nextStep !== undefined) throw error;
    const isElsewhere = orchestrator.getNodeHealth(node)?.link === "alive";
    const nextSteps: Readonly<Record<string, string>> = {
      NO_ANSWER: timeoutAdvice,
      NOT_CONNECTED: isElsewhere
        ? "The node is connected to other servers. Send the request to one of them."
        : inspectAdvice(node),
    };
    const { code, message } = error;
    throw new RingRiftError(message, { code, nextStep: nextSteps[code] ?? "" });
  }
}

function inspectAdvice(node: string): string {
  return `Inspect the node: ringrift node ${shellWord(node)}`;
}
