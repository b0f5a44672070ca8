import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { etag } from "hono/etag";
import { notice, type PlainPage } from "../api/plain-page.ts";
import { sendPage } from "../api/send-page.ts";
import { readManual } from "../manual/manual.ts";
import { manualPage } from "../manual/manual-page.ts";
import { runbookPage } from "./runbook-page.ts";

/** Adds the pages that alerts link to, such as `/runbooks/gpu_lost`. */
export function addRunbookRoutes(app: EndpointsApp): void {
  app.use("/runbooks/*", etag());
  const addRoute = routeAdder(app, "status");
  addRoute("GET /runbooks", {
    does: "Returns the runbooks for all fault kinds.",
    role: "public",
    answers: { 200: { meaning: "A static HTML page.", texts: ["text/html"] } },
    handle: async (_, context) => sendPage(context, await listPage("")),
  });
  addRoute("GET /runbooks/:kind", {
    does: "Returns the runbook for a fault kind: its meaning, diagnosis and mitigation.",
    role: "public",
    parameters: { kind: "The `kind` of a fault or an alert, such as `gpu_lost` or `custom:scratch`." },
    answers: {
      200: { meaning: "A static HTML page.", texts: ["text/html"] },
      404: { meaning: "Unknown fault kind. The response lists all kinds.", texts: ["text/html"] },
    },
    handle: async ({ kind }, context) => {
      const page = runbookPage(kind);
      if (page !== null) return sendPage(context, page);
      const why = `No runbook exists for \`${kind.slice(0, 100)}\`. An alert of this kind comes from a different version of RingRift Health. Run \`ringrift node NODE\` for its details and recommended action.`;
      return sendPage(context, await listPage(notice(why)), 404);
    },
  });
}

async function listPage(above: string): Promise<PlainPage> {
  return manualPage(await readManual(), "/runbooks", above);
}
