import {
  type DrillAnswer,
  type DrillOrder,
  drillAnswerSchema,
  drillOrderSchema,
} from "@ringrift/protocol/internal";
import type { EndpointsApp } from "../endpoints-app.ts";
import { routeAdder } from "../route.ts";
import { addDaemonRoutes, type DaemonRouteParts } from "./daemon-routes.ts";
import { addTrainerRoutes, type TrainerRouteParts } from "./trainer-routes.ts";

export interface AgentRouteParts extends DaemonRouteParts, TrainerRouteParts {
  /** @throws RingRiftError while the drill before goes on */
  readonly drills: { begin(order: DrillOrder): DrillAnswer };
  /** Reads `ringrift.py`. Without it there is no such file. */
  readonly readTrainerModule?: () => Promise<string>;
}

/**
 * Adds the routes that only an agent answers. Servers describe them too, so this package imports no
 * more than types of the supervisor.
 */
export function addAgentRoutes(app: EndpointsApp, parts: AgentRouteParts): void {
  addDaemonRoutes(app, parts);
  const addRoute = routeAdder(app, "agent", { default: { status: 409, title: "Currently unavailable" } });
  addRoute("POST /v1/drill", {
    does: "Starts a drill on this node: a simulated fault that fires an alert and resolves automatically.",
    role: "operator",
    audit: ({ body }) => `Start drill ${body.drill}`,
    token: parts.token,
    body: drillOrderSchema,
    answers: { 200: drillAnswerSchema, 409: "A drill is already running on the node." },
    handle: ({ body }) => parts.drills.begin(body),
  });
  addRoute("GET /ringrift.py", {
    does: "Returns the Python module that training scripts use to report progress.",
    role: "public",
    answers: {
      200: {
        meaning: "A single file. Save it in any directory on the Python path.",
        texts: ["text/x-python"],
      },
    },
    handle: async (_, context) => {
      const text = await parts.readTrainerModule?.();
      if (text === undefined) return context.notFound();
      return context.body(text, 200, { "content-type": "text/x-python; charset=utf-8" });
    },
  });
  addTrainerRoutes(app, parts);
}
