import type { HttpBindings } from "@hono/node-server";
import type { Context, Hono } from "hono";

export type EndpointsApp = Hono<{ Bindings: HttpBindings }>;
export type RequestContext = Context<{ Bindings: HttpBindings }>;
