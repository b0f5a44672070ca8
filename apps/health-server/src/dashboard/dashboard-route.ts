import { memoize } from "@ringrift/cluster-state/internal";
import { readPage } from "@ringrift/dashboard";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { mayRead } from "@ringrift/endpoints/internal";
import { commandName } from "@ringrift/presentation/internal";
import { isLoopbackAddress } from "@ringrift/protocol/internal";
import { cors } from "hono/cors";

/** Serves the dashboard. It may read from the other servers, so that it keeps working when this one stops. */
export function addDashboardRoute(
  app: EndpointsApp,
  mesh: { servers(): readonly { readonly url: string }[] },
): void {
  const origins = (): readonly string[] => mesh.servers().map(({ url }) => originOf(url));
  const pageFor = memoize((_origins: string) => readPage(origins(), commandName(process.env)));
  const anonymousPage = memoize(() => readPage([], commandName(process.env)));
  const addRoute = routeAdder(app, "status");
  addRoute("GET /", {
    does: "Serves the dashboard.",
    role: "public",
    answers: { 200: { meaning: "An HTML page that updates in real time.", texts: ["text/html"] } },
    handle: async (_, context) => {
      const page = (await mayRead(app, context)) ? pageFor(origins().join()) : anonymousPage();
      context.header("vary", "Accept-Encoding");
      context.header("etag", page.etag);
      context.header("cache-control", "no-cache");
      context.header("content-security-policy", page.contentSecurityPolicy);
      if (context.req.header("if-none-match") === page.etag) return context.body(null, 304);
      context.header("content-type", "text/html; charset=utf-8");
      if (!/\bgzip\b/.test(context.req.header("accept-encoding") ?? "")) return context.body(page.html);
      context.header("content-encoding", "gzip");
      return context.body(page.gzip);
    },
  });
  const isServerOrigin = (origin: string): boolean =>
    origin !== "" && origins().flatMap(withLocalhost).includes(origin);
  app.use(
    "/v1/*",
    // No credentials: the dashboard sends changes only to its own server.
    cors({ origin: (origin) => (isServerOrigin(origin) ? origin : null), allowMethods: ["GET"] }),
  );
}

/** Converts `ws://coord-1:8790/mesh` to `http://coord-1:8790`. */
function originOf(server: string): string {
  return new URL(server.replace(/^ws/, "http")).origin;
}

/** A local server can be opened by its loopback address or as localhost. */
function withLocalhost(origin: string): readonly string[] {
  const url = new URL(origin);
  if (!isLoopbackAddress(url.hostname)) return [origin];
  url.hostname = "localhost";
  return [origin, url.origin];
}
