import type { HttpBindings } from "@hono/node-server";
import type { StatusDocument } from "@ringrift/protocol";
import { errorText, healthCheckResultSchema, statusDocumentSchema } from "@ringrift/protocol/internal";
import { Hono } from "hono";
import { guard } from "./access/authorize.ts";
import { policies, singleTokenPolicy } from "./access/policy.ts";
import { type EndpointSources, hostFilterOf, readinessFor } from "./endpoint-sources.ts";
import type { EndpointsApp } from "./endpoints-app.ts";
import { checkHost } from "./host-check.ts";
import { problem } from "./problem.ts";
import { readinessSchema, readinessText } from "./readiness.ts";
import { routeAdder } from "./route.ts";
import { sendBlocks } from "./send-blocks.ts";

/** They show nothing of the cluster, and a page needs them before the sign-in. */
const openPaths: ReadonlySet<string> = new Set([
  "/",
  "/v1/session",
  "/docs",
  "/openapi.json",
  "/ringrift.py",
]);
/**
 * Runbooks, manual and downloads say nothing of the cluster, and people open runbooks from a message on their phone. Trainers only
 * report, and hosts that join have a token of their own: these routes have their own guards.
 */
const isOpen = (path: string, method: string): boolean =>
  openPaths.has(path) ||
  /^\/(?:runbooks|manual|downloads)(?:\/|$)/.test(path) ||
  (method === "POST" && (path.startsWith("/v1/pipeline/") || path === "/v1/join"));

/**
 * The endpoints that server and agent have in common. Each adds its own routes to this app.
 *
 * `/health` is 200 while the process answers. `/livez` fails while the main loop stands still. `/ready`
 * and `/readyz` are 503 while one readiness check fails, and while there is none.
 */
export function createEndpoints(sources: EndpointSources<object>): EndpointsApp {
  const app: EndpointsApp = new Hono<{ Bindings: HttpBindings }>();
  const { access, readToken } = sources;
  if (access !== undefined) policies.set(app, access);

  app.use(async (context, next) => {
    await next();
    context.res.headers.set("x-content-type-options", "nosniff");
    if (!context.res.headers.has("cache-control")) context.res.headers.set("cache-control", "no-store");
  });

  const addRoute = routeAdder(app, "status");
  addRoute("GET /health", {
    does: "Succeeds while the process is running, regardless of cluster health.",
    role: "public",
    answers: { 200: healthCheckResultSchema },
    handle: () => sources.health(),
  });
  addRoute("GET /livez", {
    does: "Liveness probe: checks that the main loop is running.",
    role: "public",
    answers: {
      200: { meaning: "The main loop is running.", texts: ["text/plain"] },
      503: { meaning: "The main loop has stalled. Restart the process.", texts: ["text/plain"] },
    },
    handle: (_, context) =>
      sources.beat.isFresh()
        ? context.text("ok\n")
        : context.text(`main loop stalled for ${Math.round(sources.beat.ageMs())} ms\n`, 503),
  });
  for (const [path, does] of [
    ["/ready", "Readiness probe: checks that the server has quorum and a leader."],
    ["/readyz", "Alias of `/ready`."],
  ] as const)
    addRoute(`GET ${path}`, {
      does,
      role: "public",
      parameters: { verbose: "If set, returns plain text in the Kubernetes format." },
      answers: {
        200: { meaning: "Ready.", json: readinessSchema, texts: ["text/plain"] },
        503: {
          meaning: "Not ready. The body contains the reason.",
          json: readinessSchema,
          texts: ["text/plain"],
        },
      },
      handle: async ({ verbose }, context) => {
        const answer = await readinessFor(sources, context);
        const status = answer.ready ? 200 : 503;
        return verbose === undefined
          ? context.json(answer, status)
          : context.text(readinessText(answer), status);
      },
    });
  // The routes above answer under any host name: load balancers ask with names of their own.
  app.use(checkHost(hostFilterOf(sources)));

  if (readToken != null) {
    const reading = guard(
      { ...singleTokenPolicy(readToken), anonymousReaders: "nobody" },
      { role: "viewer" },
    );
    app.use((context, next) =>
      isOpen(context.req.path, context.req.method) ? next() : reading(context, next),
    );
  }

  addRoute("GET /metrics", {
    does: "Returns Prometheus metrics.",
    role: "viewer",
    parameters: { nodes: "`no` omits the metrics collected by agents." },
    answers: {
      200: {
        meaning: "Metrics in the format requested by the `Accept` header.",
        texts: ["text/plain", "application/openmetrics-text"],
      },
    },
    handle: async ({ nodes }, context) => {
      const { contentType, blocks } = await sources.metrics(context.req.header("accept"), nodes !== "no");
      return sendBlocks(context, blocks, { "content-type": contentType, vary: "Accept" });
    },
  });
  addRoute("GET /status", {
    does: "Returns the cluster status: health score, nodes that need attention, leader, daemons, pipeline and alerts.",
    role: "viewer",
    answers: { 200: statusDocumentSchema },
    // The schema documents servers and agents. Other applications return their own status.
    handle: () => sources.status() as StatusDocument,
  });

  app.notFound((context) =>
    problem(context, {
      status: 404,
      title: "Not found",
      code: "NOT_FOUND",
      detail: `No route for ${context.req.method} ${context.req.path}. If this is a node-agent, query a health-server instead: ringrift --server URL`,
    }),
  );
  app.onError((error, context) => {
    sources.onError(error, context.req.path);
    return problem(context, {
      status: 500,
      title: "Internal error",
      code: "INTERNAL",
      detail: `${context.req.path} failed: ${errorText(error)}. See the log for details.`,
    });
  });
  return app;
}
