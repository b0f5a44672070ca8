import { type EndpointsApp, logLines, type Refusals, routeAdder } from "@ringrift/endpoints";
import type { Mesh } from "@ringrift/mesh";
import type { Overview } from "@ringrift/overview";
import {
  type AgentAnswer,
  type AgentQuestion,
  daemonActs,
  daemonAnswerSchema,
  daemonLogsSchema,
  drillAnswerSchema,
  drillOrderSchema,
  RingRiftError,
  shellWord,
} from "@ringrift/protocol";
import { assertAgent, nodeRefusals } from "./node-decision.ts";

export interface DaemonOrderParts {
  readonly mesh: Pick<Mesh, "ask">;
  readonly overview: Pick<Overview, "orchestrator">;
  readonly token: string | null;
}

/**
 * Adds the routes by which an operator reads the log of a daemon on any node, acts on it, or starts
 * a drill. The agent gets the order over its connection to this server.
 */
export function addDaemonOrders(app: EndpointsApp, parts: DaemonOrderParts): void {
  const addRoute = routeAdder(app, "cluster", agentRefusals);
  const { token } = parts;
  const id = "Id of the node.";
  const onDaemon = { token, parameters: { id, name: "Name of the daemon." } };
  addRoute("GET /v1/nodes/:id/daemons/:name/logs", {
    ...onDaemon,
    does: "Gives the last lines that a daemon on any node wrote, as many as fit into 256 KiB.",
    parameters: { ...onDaemon.parameters, lines: logLines },
    answers: { 200: daemonLogsSchema, ...fromAgent },
    handle: async ({ id, name, lines }, context) =>
      context.json(await askAgent(parts, id, { type: "daemon_logs", daemon: name, lines })),
  });
  const late = "It may still do this. See what became of the daemon: ringrift daemons";
  const does = {
    start: "Starts a daemon on any node.",
    stop: "Stops a daemon on any node.",
    restart: "Stops a daemon on any node and starts it again.",
  };
  for (const act of daemonActs)
    addRoute(`POST /v1/nodes/:id/daemons/:name/${act}`, {
      ...onDaemon,
      does: does[act],
      answers: { 200: daemonAnswerSchema, ...fromAgent, 409: "It is not possible now. The answer says why." },
      handle: async ({ id, name }, context) =>
        context.json(await askAgent(parts, id, { type: "daemon_act", daemon: name, act }, late)),
    });
  addRoute("POST /v1/nodes/:id/drill", {
    does: "Begins a drill on any node: a harmless test fault that becomes an alert and ends by itself.",
    token,
    parameters: { id },
    body: drillOrderSchema,
    answers: { 200: drillAnswerSchema, ...fromAgent, 409: "The node has a drill already." },
    handle: async ({ id: node, body: order }, context) => {
      const drillLate = "The drill may still begin. See whether it is an alert: ringrift alerts";
      return context.json(await askAgent(parts, node, { type: "drill", order }, drillLate));
    },
  });
}

/** What every call that an agent answers through a server may answer. */
const fromAgent = {
  404: "There is no such node or daemon.",
  501: "The agent is too old for this.",
  503: "The node has no connection to this server.",
  504: "The node did not answer within 10 s. It may still do it.",
} as const;

const busy = { status: 503, title: "Not possible now", retryAfterSeconds: 1 } as const;

/** The answers where an agent refuses, or does not answer. */
const agentRefusals: Refusals = {
  ...nodeRefusals,
  DAEMON_UNKNOWN: { status: 404, title: "No such daemon" },
  AGENT_TOO_OLD: { status: 501, title: "Agent too old" },
  NOT_CONNECTED: { status: 503, title: "No connection to the node" },
  QUESTIONS_FULL: busy,
  AGENT_BUSY: busy,
  NO_ANSWER: { status: 504, title: "No answer" },
  default: { status: 409, title: "Not possible now" },
};

/**
 * Passes a question on to an agent.
 *
 * @param whenLate What to do where an order got no answer.
 * @throws RingRiftError with what to do next
 */
async function askAgent(
  { mesh, overview: { orchestrator } }: DaemonOrderParts,
  node: string,
  question: AgentQuestion,
  whenLate: string = seeNode(node),
): Promise<AgentAnswer> {
  assertAgent(orchestrator, node);
  try {
    return await mesh.ask(node, question);
  } catch (error) {
    if (!(error instanceof RingRiftError) || error.nextStep !== undefined) throw error;
    const isElsewhere = orchestrator.getNodeHealth(node)?.link === "alive";
    const nextSteps: Readonly<Record<string, string>> = {
      NO_ANSWER: whenLate,
      NOT_CONNECTED: isElsewhere
        ? "It is connected to other servers: send this to one of them."
        : seeNode(node),
    };
    const { code, message } = error;
    throw new RingRiftError(message, { code, nextStep: nextSteps[code] ?? "" });
  }
}

function seeNode(node: string): string {
  return `See what is wrong with it: ringrift node ${shellWord(node)}`;
}
