import { readPage } from "@ringrift/dashboard";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { mayRead } from "@ringrift/endpoints/internal";
import { commandName, isLoopbackAddress } from "@ringrift/protocol";
import { cors } from "hono/cors";

/** Adds the page. It may read from the other servers, so that it goes on when this one stops. */
export function addDashboardRoute(
  app: EndpointsApp,
  mesh: { servers(): readonly { readonly url: string }[] },
): void {
  const origins = (): readonly string[] => mesh.servers().map(({ url }) => originOf(url));
  const pageNow = () => ({ origins: origins().join(), page: readPage(origins(), commandName(process.env)) });
  let shown = pageNow();
  let withoutServers: ReturnType<typeof readPage> | undefined;
  const anonymousPage = (): ReturnType<typeof readPage> =>
    (withoutServers ??= readPage([], commandName(process.env)));
  const addRoute = routeAdder(app, "status");
  addRoute("GET /", {
    does: "Serves the dashboard.",
    role: "public",
    answers: { 200: { meaning: "An HTML page that updates in real time.", texts: ["text/html"] } },
    handle: async (_, context) => {
      if (shown.origins !== origins().join()) shown = pageNow();
      const page = (await mayRead(app, context)) ? shown.page : anonymousPage();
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
  const isFriend = (origin: string): boolean =>
    origin !== "" && origins().flatMap(alsoLocalhost).includes(origin);
  app.use(
    "/v1/*",
    // Without credentials: what changes something goes to the page's own server.
    cors({ origin: (origin) => (isFriend(origin) ? origin : null), allowMethods: ["GET"] }),
  );
}

/** `http://coord-1:8790` of `ws://coord-1:8790/mesh`. */
function originOf(server: string): string {
  return new URL(server.replace(/^ws/, "http")).origin;
}

/** People open a server of their own machine under either name. */
function alsoLocalhost(origin: string): readonly string[] {
  const url = new URL(origin);
  if (!isLoopbackAddress(url.hostname)) return [origin];
  url.hostname = "localhost";
  return [origin, url.origin];
}
