import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { etag } from "hono/etag";
import { notice, type PlainPage } from "./api/plain-page.ts";
import { sendPage } from "./api/send-page.ts";
import { readManual } from "./manual/manual.ts";
import { manualPage } from "./manual/manual-page.ts";
import { runbookPage } from "./runbook-page.ts";

/** Adds the pages that alerts link to, such as `/runbooks/gpu_lost`. */
export function addRunbookRoutes(app: EndpointsApp): void {
  app.use("/runbooks/*", etag());
  const addRoute = routeAdder(app, "status");
  addRoute("GET /runbooks", {
    does: "Shows the runbooks of all kinds of faults on one page.",
    answers: { 200: { meaning: "A page without any script.", texts: ["text/html"] } },
    handle: async (_, context) => sendPage(context, await listPage("")),
  });
  addRoute("GET /runbooks/:kind", {
    does: "Says what a fault means, how to confirm it and what to do.",
    parameters: { kind: "The `kind` of a fault or an alert, such as `gpu_lost` or `custom:scratch`." },
    answers: {
      200: { meaning: "A page that is easy to read on a phone.", texts: ["text/html"] },
      404: { meaning: "No fault has this kind. The page lists all kinds.", texts: ["text/html"] },
    },
    handle: async ({ kind }, context) => {
      const page = runbookPage(kind);
      if (page !== null) return sendPage(context, page);
      const why = `There is no runbook for \`${kind.slice(0, 100)}\`. If an alert has this kind, it comes from another version of RingRift Health. \`ringrift node NODE\` shows what was found and what to do.`;
      return sendPage(context, await listPage(notice(why)), 404);
    },
  });
}

async function listPage(above: string): Promise<PlainPage> {
  return manualPage((await readManual()).pages["/runbooks"], above);
}
