import type { IncomingMessage, ServerResponse } from "node:http";
import { hasReadAccess } from "./access/authorize.ts";
import { type EndpointSources, hostFilterOf, readinessFor } from "./endpoint-sources.ts";
import type { RequestSource } from "./endpoints-app.ts";
import { writeBlocks } from "./send-blocks.ts";

/** Resolves with false if it has sent nothing, and the app must respond. */
export type PolledRoutes = (incoming: IncomingMessage, outgoing: ServerResponse) => Promise<boolean>;

/**
 * Serves ordinary scrapes and probes exactly as `createEndpoints` does, but without Hono. Its `Request` and `Response`
 * load Node's whole fetch client, and most agents receive no other request. Denials, errors and query parameters are
 * left to the app.
 */
export function createPolledRoutes(
  sources: EndpointSources<object> & { readonly readToken?: never },
): PolledRoutes {
  const isAllowedHost = hostFilterOf(sources);

  async function respond(incoming: IncomingMessage, outgoing: ServerResponse): Promise<boolean> {
    const header = (name: string): string | undefined =>
      incoming.headersDistinct[name.toLowerCase()]?.join(name === "cookie" ? "; " : ", ");
    const client: RequestSource = { req: { header }, env: { incoming, outgoing } };
    switch (incoming.url) {
      case "/health":
        return send(outgoing, 200, "application/json", JSON.stringify(sources.health()));
      case "/livez":
        return sources.beat.isFresh() && send(outgoing, 200, "text/plain; charset=UTF-8", "ok\n");
      case "/ready":
      case "/readyz": {
        const readiness = await readinessFor(sources, client);
        return send(outgoing, readiness.ready ? 200 : 503, "application/json", JSON.stringify(readiness));
      }
      case "/metrics": {
        if (!(await isAllowedHost(header("host") ?? "", incoming.socket.localAddress))) return false;
        if (!(await hasReadAccess(sources.access, client))) return false;
        const { contentType, blocks } = await sources.metrics(header("accept"), true);
        await writeBlocks(outgoing, blocks, { "content-type": contentType, vary: "Accept" });
        return true;
      }
      default:
        return false;
    }
  }

  return async (incoming, outgoing) =>
    incoming.method === "GET" && (await respond(incoming, outgoing).catch(() => outgoing.headersSent));
}

function send(outgoing: ServerResponse, status: number, contentType: string, body: string): true {
  outgoing.writeHead(status, {
    "cache-control": "no-store",
    "content-length": Buffer.byteLength(body),
    "content-type": contentType,
    "x-content-type-options": "nosniff",
  });
  outgoing.end(body);
  return true;
}
