import { memoize } from "@ringrift/cluster-state/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { type AgentRouteParts, addAgentRoutes, describedRoutes } from "@ringrift/endpoints/internal";
import { Hono } from "hono";
import { etag } from "hono/etag";
import { composeDocument } from "./openapi.ts";
import { referencePage } from "./reference-page.ts";
import { sendPage } from "./send-page.ts";

/** Adds the description of all routes. It is made at the first request. */
export function addApiRoutes(
  app: EndpointsApp,
  { version, publicUrl }: { readonly version: string; readonly publicUrl: string | null },
): void {
  const description = memoize(() => composeDocument([...describedRoutes(app), ...agentRoutes()], version));
  const text = memoize(() => JSON.stringify(description()));
  const pageAt = memoize((url: string) => referencePage(description(), url));
  app.on("GET", ["/openapi.json", "/docs"], etag());
  const addRoute = routeAdder(app, "status");
  addRoute("GET /docs", {
    does: "Returns the API reference as HTML.",
    role: "public",
    answers: { 200: { meaning: "A static HTML page.", texts: ["text/html"] } },
    handle: (_, context) => {
      const url = (publicUrl ?? new URL(context.req.url).origin).replace(/\/$/, "");
      return sendPage(context, pageAt(url));
    },
  });
  addRoute("GET /openapi.json", {
    does: "Returns the OpenAPI 3.1 specification.",
    role: "public",
    answers: { 200: { meaning: "An OpenAPI document.", texts: ["application/json"] } },
    handle: (_, context) =>
      context.body(text(), 200, { "cache-control": "no-cache", "content-type": "application/json" }),
  });
}

/** Only described here: the agent has the parts that answer them. */
function agentRoutes(): ReturnType<typeof describedRoutes> {
  const agent: EndpointsApp = new Hono();
  addAgentRoutes(agent, { token: null } as AgentRouteParts);
  return describedRoutes(agent);
}
