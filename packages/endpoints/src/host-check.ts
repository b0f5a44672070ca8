import type { HttpBindings } from "@hono/node-server";
import type { MiddlewareHandler } from "hono";
import { isKnownHost, nameInUrl, plainName } from "./host-names.ts";
import { leadsHere } from "./leads-here.ts";
import { problem } from "./problem.ts";

const mostNames = 1000;

/** @param calledAt The local address of the connection. */
export type HostFilter = (host: string, calledAt: string | undefined) => Promise<boolean>;

/** Allows a `Host` that is an address, a name of this host, `listenHost`, or the host of one of these URLs. */
export function createHostFilter(listenHost: string, urls: () => readonly string[]): HostFilter {
  const names = new Set(["localhost", plainName(listenHost)]);
  // Each with the local address: a name can be valid on one address and not on another.
  const found = new Set<string>();
  return async (host, calledAt) => {
    if (isKnownHost(host, names) || isKnownHost(host, new Set(urls().map(nameInUrl)))) return true;
    // Resolved for each unknown name, because DNS can learn this host's name after the process has started.
    const name = plainName(/^([\w.-]{1,253})(?::\d+)?$/.exec(host)?.[1] ?? "");
    const call = `${name} ${calledAt}`;
    const isAllowed = found.has(call) || (name !== "" && (await leadsHere(name, calledAt)));
    if (isAllowed && found.size < mostNames) found.add(call);
    return isAllowed;
  };
}

/** Rejects requests whose `Host` the filter does not allow. */
export function checkHost(isAllowed: HostFilter): MiddlewareHandler {
  return async (context, next) => {
    // Only HTTP/1.0 allows a request without Host, and no browser sends one. The URL then has the listen address.
    const host = context.req.header("host") ?? new URL(context.req.url).host;
    const calledAt = (context.env as Partial<HttpBindings> | undefined)?.incoming?.socket.localAddress;
    if (await isAllowed(host, calledAt)) return next();
    const shown = host.slice(0, 100).replace(/[^ -~]/g, "?");
    return problem(context, {
      status: 421,
      title: "Unknown host name",
      code: "HOST_UNKNOWN",
      detail: `The host name "${shown}" is not allowed for this service. Use its IP address, or set RINGRIFT_PUBLIC_URL to its external URL.`,
    });
  };
}
