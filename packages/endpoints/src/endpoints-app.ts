import type { HttpBindings } from "@hono/node-server";
import type { Context, Hono } from "hono";

export type EndpointsApp = Hono<{ Bindings: HttpBindings }>;
export type RequestContext = Context<{ Bindings: HttpBindings }>;

/** The part of a request context that identifies the client. It can be built without Hono. */
export interface RequestSource {
  readonly req: { header(name: string): string | undefined };
  readonly env: HttpBindings;
}
