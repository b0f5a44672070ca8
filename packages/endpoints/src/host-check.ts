import type { HttpBindings } from "@hono/node-server";
import type { MiddlewareHandler } from "hono";
import { isKnownHost, nameInUrl, plainName } from "./host-names.ts";
import { leadsHere } from "./leads-here.ts";
import { problem } from "./problem.ts";

const mostNames = 1000;

/** Refuses calls whose `Host` is neither an address, nor a name of this host, nor `listenHost`, nor the host of one of these URLs. */
export function checkHost(listenHost: string, urls: () => readonly string[]): MiddlewareHandler {
  const names = new Set(["localhost", plainName(listenHost)]);
  // Each with the address that was called: a name may count on one address and not on another.
  const found = new Set<string>();
  return async (context, next) => {
    // Only HTTP/1.0 allows a call without Host, and no browser sends one. The URL then has the address listened on.
    const host = context.req.header("host") ?? new URL(context.req.url).host;
    if (isKnownHost(host, names) || isKnownHost(host, new Set(urls().map(nameInUrl)))) return next();
    // Looked up only now, and again for each unknown name: the network may name this host after this program started.
    const name = plainName(/^([\w.-]{1,253})(?::\d+)?$/.exec(host)?.[1] ?? "");
    const calledAt = (context.env as Partial<HttpBindings> | undefined)?.incoming?.socket.localAddress;
    const call = `${name} ${calledAt}`;
    if (found.has(call) || (name !== "" && (await leadsHere(name, calledAt)))) {
      if (found.size < mostNames) found.add(call);
      return next();
    }
    const shown = host.slice(0, 100).replace(/[^ -~]/g, "?");
    return problem(context, {
      status: 421,
      title: "Unknown host name",
      code: "HOST_UNKNOWN",
      detail: `The host name "${shown}" is not allowed for this service. Use its IP address, or set RINGRIFT_PUBLIC_URL to its external URL.`,
    });
  };
}
