import { expect } from "vitest";
import type { EndpointsApp } from "../endpoints-app.ts";
import { describedRoutes } from "../route.ts";

/** Independent of the route declarations. Any other GET needs a viewer, and any other change an admin. */
const exceptions: Readonly<Record<string, RegExp>> = {
  public:
    /^\/(?:$|health|livez|ready|docs|openapi|runbooks|manual|downloads|ringrift\.py|v1\/(?:session|join))/,
  operator:
    /\/(?:(?:un)?(?:ack|drain|retire)|repair(?:\/cancel)?|automation\/\w+|forget|accept|drill|logs|stacks|nccl-ras|validate(?:\/abort|\/fabric)?|silences\/\{id\}|\{stage\})$/,
  admin: /\/(?:tokens|fields)$/,
};
/** Sessions write their own records, and progress reports are too frequent. */
const unaudited = ["/v1/session", "/v1/pipeline/{stage}"];

/** @param path With parameters in OpenAPI notation. */
export function expectedRole(method: string, path: string): string {
  if (method === "POST" && path === "/v1/silences") return "operator";
  const role = Object.keys(exceptions).find((each) => exceptions[each]?.test(path));
  return role ?? (method === "GET" ? "viewer" : "admin");
}

/** Checks who may call each declared route, and that each change is audited. */
export function expectRouteRoles(app: EndpointsApp, program: "server" | "agent"): void {
  const routes = describedRoutes(app);
  expect(routes).not.toEqual([]);
  for (const { call, facts } of routes) {
    const [method = "", path = ""] = call.replace(/:(\w+)/g, "{$1}").split(" ");
    const { role, byAnyUser = false, needsSignIn = false } = facts;
    expect({ role, byAnyUser, needsSignIn }, call).toEqual({
      role: expectedRole(method, path),
      byAnyUser: program === "agent" && path.startsWith("/v1/pipeline/"),
      needsSignIn: path === "/v1/audit",
    });
    if (method !== "GET" && !unaudited.includes(path)) expect(facts, call).toHaveProperty("audit");
  }
}
