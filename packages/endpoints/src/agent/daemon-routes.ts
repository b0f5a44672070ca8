import type { DaemonManager } from "@ringrift/daemon-supervisor";
import {
  capitalized,
  daemonActs,
  daemonAnswerSchema,
  daemonLogsSchema,
  logLineCount,
} from "@ringrift/protocol/internal";
import type { EndpointsApp } from "../endpoints-app.ts";
import { wholeNumber } from "../parameters.ts";
import { routeAdder } from "../route.ts";
import { StreamReaders } from "../stream-readers.ts";
import { actOnDaemon, describeDaemon, lastLines } from "./daemon-answers.ts";
import { sendLog } from "./log-stream.ts";

const maxLogStreams = 16;

/** How many lines of a log a call asks for. */
export const logLines = wholeNumber(0, logLineCount.most)
  .default(logLineCount.standard)
  .describe("Maximum number of lines.");

export interface DaemonRouteParts {
  readonly daemons: DaemonManager;
  readonly token: string | null;
}

/**
 * Adds the routes that tell of one daemon and act on it. What a daemon writes may be secret, so its
 * log needs the token too.
 */
export function addDaemonRoutes(app: EndpointsApp, { daemons, token }: DaemonRouteParts): void {
  const addRoute = routeAdder(app, "agent", {
    DAEMON_UNKNOWN: { status: 404, title: "Daemon not found" },
    default: { status: 409, title: "Currently unavailable" },
  });
  const parameters = { name: "Daemon name." };
  const noDaemon = "Daemon not found on this agent.";
  addRoute("GET /v1/daemons/:name", {
    does: "Returns the state of a daemon.",
    role: "viewer",
    parameters,
    answers: { 200: daemonAnswerSchema, 404: noDaemon },
    handle: ({ name }) => describeDaemon(daemons, name),
  });
  for (const act of daemonActs)
    addRoute(`POST /v1/daemons/:name/${act}`, {
      does: `${capitalized(act)}s a daemon.`,
      role: "admin",
      audit: ({ name }) => `Daemon ${name}: ${act}`,
      token,
      parameters,
      answers: {
        200: daemonAnswerSchema,
        404: noDaemon,
        409: "The operation conflicts with the daemon's current state. See `detail`.",
      },
      handle: ({ name }) => actOnDaemon(daemons, name, act),
    });

  const readers = new StreamReaders(maxLogStreams);
  addRoute("GET /v1/daemons/:name/logs", {
    does: "Returns the most recent log lines of a daemon.",
    role: "operator",
    token,
    parameters: { ...parameters, lines: logLines },
    answers: {
      200: {
        meaning: "With `Accept: text/event-stream`, new lines are streamed.",
        json: daemonLogsSchema,
        texts: ["text/event-stream"],
      },
      404: noDaemon,
      503: "Too many open log streams.",
    },
    handle: ({ name, lines }, context) => {
      const answer = lastLines(daemons, name, lines);
      if (context.req.header("accept")?.includes("text/event-stream") !== true) return answer;
      return readers.answer(context, (stream, waker) => sendLog(daemons, name, lines, stream, waker));
    },
  });
}
