import { STATUS_CODES } from "node:http";
import type { Answer } from "@ringrift/endpoints";
import { type DescribedRoute, problemSchema } from "@ringrift/endpoints/internal";
import { z } from "zod";
import type { ApiDocument, ApiOperation, ApiParameter, ApiResponse, JsonSchema } from "./openapi-document.ts";

type Part = DescribedRoute["part"];

const parts: Readonly<Record<Part, string>> = {
  status: "Cluster status, and the endpoints for load balancers, Kubernetes probes and Prometheus.",
  cluster:
    "Nodes, GPUs, jobs, daemons and pipeline stages. Every server serves these endpoints, even without a leader.",
  "alerts and decisions":
    "Alerts and operator actions. Any server accepts a change, which is then replicated to all servers.",
  access: "Named tokens and the audit log.",
  agent:
    "Endpoints served only by the node agent, on port 8791. The agent also serves most of the GET endpoints above for its own node.",
};
const agentAddress = { url: "http://127.0.0.1:8791", description: "Node agent" };

const about = `RingRift Health monitors the nodes of a GPU cluster. The API uses JSON over HTTP.

Timestamps are Unix time in seconds. Field name suffixes indicate units: \`Seconds\`, \`Bytes\`, \`Celsius\`. A \`Ratio\` ranges from 0 to 1. \`null\` means unknown unless stated otherwise; an unknown value is never reported as healthy or 0.

New versions may add fields and enum values, so clients should ignore those they do not recognize. \`schema\` identifies the response format; its version changes when a field is removed.

Errors are returned as JSON: \`detail\` describes the problem and how to fix it, and \`code\` is machine-readable.`;

const aboutToken =
  "Send a token as `Authorization: Bearer TOKEN`. Each endpoint names the lowest role that can call it: viewer, operator or admin. Viewer endpoints, except the audit log, need no token unless `RINGRIFT_TOKEN_TO_READ` is enabled. Create tokens with `ringrift token create`. The token in `RINGRIFT_API_TOKEN_FILE` has the admin role; without it, root and the service user on the same host do.";

/** Describes these routes as OpenAPI 3.1. @throws Error naming the call whose schema has no name */
export function composeDocument(routes: readonly DescribedRoute[], version: string): ApiDocument {
  const paths: Record<string, Record<string, ApiOperation>> = {};
  for (const { call, part, facts } of routes) {
    const [method = "", path = ""] = call.replace(/:(\w+)(?:\{.*?\})?/g, "{$1}").split(" ");
    paths[path] = { ...paths[path], [method.toLowerCase()]: operation(`${method} ${path}`, part, facts) };
  }
  return {
    openapi: "3.1.0",
    info: { title: "RingRift Health API", version, description: about },
    tags: Object.entries(parts).map(([name, description]) => ({ name, description })),
    paths,
    components: {
      schemas: namedSchemas(),
      securitySchemes: { token: { type: "http", scheme: "bearer", description: aboutToken } },
    },
  };
}

function operation(call: string, part: Part, facts: DescribedRoute["facts"]): ApiOperation {
  const { does, parameters = {}, body, role, needsSignIn, answers } = facts;
  if (role === undefined) throw new Error(`${call} declares no role.`);
  const needsToken = role === "operator" || role === "admin" || needsSignIn === true;
  const all: Record<string, Answer> = {
    ...(Object.keys(parameters).length > 0 && { 400: "Invalid parameter." }),
    ...(body !== undefined && {
      400: "Invalid request body. `field` identifies the invalid field.",
      413: "The request body exceeds 64 KiB.",
    }),
    ...(needsToken && {
      401: "Missing token.",
      403: "Invalid token, or insufficient role.",
    }),
    ...answers,
    default: "Any other error.",
  };
  return {
    operationId: operationId(call),
    tags: [part],
    summary: does,
    "x-role": role,
    ...(part === "agent" && { servers: [agentAddress] }),
    ...(needsToken && { security: [{ token: [] }] }),
    parameters: callParameters(call, parameters),
    ...(body !== undefined && {
      requestBody: {
        required: !body.safeParse({}).success,
        content: { "application/json": { schema: reference(body, call) } },
      },
    }),
    responses: Object.fromEntries(
      Object.entries(all).map(([status, answer]) => [status, response(call, status, answer)]),
    ),
  };
}

/** `GET /v1/nodes/{id}` is `getNodesById`. */
function operationId(call: string): string {
  const [method = "", ...words] = call.replace("/v1/", "/").split(/[^A-Za-z{]+/);
  const upper = words.map((word) =>
    word.replace("{", "by-").replace(/(^|-)(.)/g, (_all, _dash, letter) => letter.toUpperCase()),
  );
  return method.toLowerCase() + (upper.join("") || "Page");
}

function callParameters(
  call: string,
  declared: NonNullable<DescribedRoute["facts"]["parameters"]>,
): ApiParameter[] {
  const schemas = Object.entries(declared).map(([name, schema]) => [
    name,
    typeof schema === "string" ? z.string().describe(schema) : schema,
  ]);
  const { properties = {} } = z.toJSONSchema(z.object(Object.fromEntries(schemas)));
  return Object.entries(properties).map(([name, property]) => {
    const { description = "", ...schema } = typeof property === "boolean" ? {} : property;
    const inPath = call.includes(`{${name}}`);
    const place = inPath ? "path" : /[A-Z]/.test(name) ? "header" : "query";
    return { name, in: place, required: inPath, description, schema };
  });
}

function response(call: string, status: string, answer: Answer): ApiResponse {
  if (typeof answer === "string")
    return {
      description: answer,
      content: { "application/problem+json": { schema: reference(problemSchema, call) } },
    };
  const special = "meaning" in answer ? answer : { meaning: STATUS_CODES[status] ?? "", json: answer };
  const { meaning, json, texts = [], events } = special;
  const ofText = events && { schema: { anyOf: events.map((schema) => reference(schema, call)) } };
  return {
    description: meaning,
    content: {
      ...(json !== undefined && { "application/json": { schema: reference(json, call) } }),
      ...Object.fromEntries(texts.map((type) => [type, ofText ?? {}])),
    },
  };
}

const placeOf = (id: string): string => `#/components/schemas/${id}`;

function reference(schema: z.ZodType, call: string): JsonSchema {
  const id = z.globalRegistry.get(schema)?.id;
  if (id === undefined)
    throw new Error(
      `A schema of ${call} has no name. Give it one with .register(z.globalRegistry, { id: "…" }).`,
    );
  return { $ref: placeOf(id) };
}

/**
 * As callers see them: what may be left out of a body is optional, and an answer may have more
 * fields than those listed.
 */
function namedSchemas(): Record<string, JsonSchema> {
  const { schemas } = z.toJSONSchema(z.globalRegistry, { io: "input", uri: placeOf });
  return Object.fromEntries(
    Object.entries(schemas).map(([id, { $schema: _, $id: _id, ...schema }]) => [id, schema]),
  );
}
