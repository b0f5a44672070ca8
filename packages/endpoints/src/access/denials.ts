import type { Actor, Role } from "@ringrift/protocol/internal";
import { isFromForeignPage } from "../caller.ts";
import type { RequestSource } from "../endpoints-app.ts";
import type { Problem } from "../problem.ts";
import { bearerOf, findToken, isFromHere } from "./authenticate.ts";
import type { AccessPolicy } from "./policy.ts";
import { isFromProxy, proxySecretHeader, proxyUser } from "./trusted-proxy.ts";

/** Null for a request from a non-browser client, or from a page of this origin. */
export function crossOrigin({ req }: RequestSource): Problem | null {
  const [host, origin, secFetchSite] = ["host", "origin", "sec-fetch-site"].map((name) => req.header(name));
  if (!isFromForeignPage({ host, origin, secFetchSite })) return null;
  return {
    status: 403,
    title: "Cross-origin request rejected",
    code: "FOREIGN_ORIGIN",
    detail:
      "The request came from a web page with a different origin. Use this server's dashboard, or a client such as ringrift or curl. A reverse proxy must forward the Host header.",
  };
}

export function insufficientRole({ name, via, role }: Actor, needed: Role): Problem {
  const denied = { status: 403, title: `Requires the ${needed} role`, code: "ROLE_INSUFFICIENT" } as const;
  if (via === "node_key")
    return {
      ...denied,
      detail: `This request requires a token with the ${needed} role; a node key can only read cluster status. Use sudo on a server, or specify --token-file.`,
    };
  const has = role === null ? "no role" : `the ${role} role`;
  const fix = via === "proxy" ? "map your user or group to it" : "create a token with that role";
  return {
    ...denied,
    detail: `This request requires the ${needed} role, but ${name} has ${has}. Ask an administrator to ${fix}.`,
  };
}

/** For a secret that did not authenticate. */
export function invalidToken(secret: string, policy: AccessPolicy): Problem {
  const expired = findToken(secret, policy);
  return expired === undefined
    ? {
        status: 403,
        title: "Invalid token",
        code: "TOKEN_WRONG",
        detail: "Invalid API token. Check that it is complete and has not been revoked.",
      }
    : {
        status: 403,
        title: `Token ${expired.name} has expired`,
        code: "TOKEN_EXPIRED",
        detail: `Token ${expired.name} has expired. Ask an administrator to create a new one.`,
      };
}

/** Explains why a caller was not authenticated. */
export function unauthenticated(policy: AccessPolicy, context: RequestSource): Problem {
  const proxy = policy.proxy?.() ?? null;
  const isProxied = proxy !== null && isFromProxy(proxy, context);
  if (proxy !== null && !isProxied && context.req.header(proxySecretHeader) !== undefined)
    return {
      status: 403,
      title: "Invalid proxy secret",
      code: "PROXY_UNTRUSTED",
      detail: `The ${proxySecretHeader} header does not match the server's RINGRIFT_PROXY_SECRET_FILE.`,
    };
  if (policy.apiToken() === null && policy.tokens().length === 0 && !isProxied) return noToken(context);
  const bearer = bearerOf(context);
  const problem: Problem =
    bearer === undefined
      ? {
          status: 401,
          title: "Authentication required",
          code: "TOKEN_MISSING",
          detail: "Sign in to the dashboard, or send the API token as `Authorization: Bearer …`.",
        }
      : invalidToken(bearer, policy);
  // A proxy passes named tokens on without a user.
  const missing = bearer?.startsWith("rrt_") ? null : missingProxyUser(policy, context);
  return missing === null ? problem : { ...problem, title: "The proxy sent no user", detail: missing };
}

/** Explains a request from the verified proxy that names no user. Null for any other request. */
export function missingProxyUser(policy: AccessPolicy, context: RequestSource): string | null {
  const proxy = policy.proxy?.() ?? null;
  if (proxy === null || !isFromProxy(proxy, context) || proxyUser(proxy, context) !== null) return null;
  return `The proxy sent no user: the ${proxy.userHeader} header is empty or invalid. Check the proxy's configuration against \`ringrift manual sso\`, or use a token.`;
}

function noToken(context: RequestSource): Problem {
  const detail = isFromHere(context)
    ? "only root and the service's own user can make changes or read logs. Use sudo, or set"
    : "only local clients can make this request. Set";
  return {
    status: 403,
    title: "Permission denied",
    code: "TOKEN_NOT_CONFIGURED",
    detail: `No API token is configured, so ${detail} RINGRIFT_API_TOKEN_FILE.`,
  };
}
