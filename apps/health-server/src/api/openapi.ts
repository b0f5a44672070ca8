import { STATUS_CODES } from "node:http";
import { type Answer, type DescribedRoute, problemSchema } from "@ringrift/endpoints";
import { z } from "zod";
import type { ApiDocument, ApiOperation, ApiParameter, ApiResponse, JsonSchema } from "./openapi-document.ts";

type Part = DescribedRoute["part"];

const parts: Readonly<Record<Part, string>> = {
  status: "The whole status at once, and what load balancers, Kubernetes and Prometheus ask for.",
  cluster:
    "What the servers know about nodes, GPUs, jobs, daemons and the pipeline. Every server answers, also without a leader.",
  "alerts and decisions":
    "What needs a person, and what operators decided about it. Any server takes a decision, and all servers keep it.",
  agent:
    "Only the agent on a node answers these, on port 8791. It also answers most GET calls of the parts above, for its own node.",
};
const agentAddress = { url: "http://127.0.0.1:8791", description: "The agent on a node" };

const about = `RingRift Health watches the nodes of a GPU cluster. Every call here is plain HTTP with JSON, so \`curl\` and any language will do.

Times are seconds since 1970. A name that ends in a unit has that unit: \`Seconds\`, \`Bytes\`, \`Celsius\`. A \`Ratio\` goes from 0 to 1. \`null\` means unknown, unless a field says otherwise. Unknown is never healthy and never 0.

New versions add fields and values: ignore those that you do not know. \`schema\` names the shape of an answer; its number changes when a field is removed.

Errors are JSON too: \`detail\` says what is wrong and what to do, and \`code\` is for programs.`;

const aboutToken =
  "Reading needs no token, unless the server is set to `RINGRIFT_TOKEN_TO_READ`. A call that changes something does, as does one that reads the log of a daemon. The token is the text in the file of `RINGRIFT_API_TOKEN_FILE`; send it as `Authorization: Bearer TOKEN`. Without that setting, these calls work without a token, but only from the same host.";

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
  const { does, parameters = {}, body, token, answers } = facts;
  const all: Record<string, Answer> = {
    ...(Object.values(parameters).some(refusesText) && { 400: "A parameter cannot be read." }),
    ...(body !== undefined && {
      400: "The body is wrong. `field` names the place.",
      413: "The body is larger than 64 KiB.",
    }),
    ...(token !== undefined && {
      401: "The token is missing.",
      403: "The token is wrong, or the caller may not change anything.",
    }),
    ...answers,
    default: "Any other error.",
  };
  return {
    operationId: operationId(call),
    tags: [part],
    summary: does,
    ...(part === "agent" && { servers: [agentAddress] }),
    ...(token !== undefined && { security: [{ token: [] }] }),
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

function refusesText(parameter: z.ZodType | string): boolean {
  return typeof parameter !== "string" && !parameter.safeParse("?").success;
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
