import { takeTurn } from "@ringrift/metrics/internal";
import { RingRiftError, type Shape } from "@ringrift/protocol";
import type { z } from "zod";
import { changeRecord } from "./access/audit-record.ts";
import { callers, guard, type Requirement } from "./access/authorize.ts";
import { policies, singleTokenPolicy } from "./access/policy.ts";
import type { EndpointsApp, RequestContext } from "./endpoints-app.ts";
import { jsonBody } from "./json-body.ts";
import { jsonParts, type Lazy } from "./json-parts.ts";
import { exceededLimit, type ParameterLimits } from "./parameters.ts";
import { problem, problemOf, QueryError, type Refusals } from "./problem.ts";
import { sendParts } from "./send-blocks.ts";

/** A schema, or the meaning of a parameter that takes any text. */
type Parameters = Readonly<Record<string, z.ZodType | string>>;
type Answers = Readonly<Record<number, Answer>>;

/** A schema: JSON of this shape. A text: a problem, and why there is one. */
export type Answer = z.ZodType | string | SpecialAnswer;

interface SpecialAnswer {
  readonly meaning: string;
  readonly json?: z.ZodType;
  /** Media types of answers that are not JSON. */
  readonly texts?: readonly string[];
  /** What the events of a stream hold. */
  readonly events?: readonly z.ZodType[];
}

/** What one call does, takes and answers. It is checked and described from here. */
interface RouteFacts<Taken = Parameters, Body = unknown, Given = Answers> extends Partial<Requirement> {
  /** One plain sentence. */
  readonly does: string;
  /** By name: those of the path, headers (with a capital letter), and others in the query. */
  readonly parameters?: Taken;
  /** By name, for the parameters that need other limits than the default ones. */
  readonly limits?: { readonly [Name in keyof Taken]?: Partial<ParameterLimits> };
  /** A call may leave it out where the schema takes `{}`. */
  readonly body?: z.ZodType<Body>;
  /** For callers whose JSON is not quite right. It throws where nothing can be read. */
  readonly readBody?: (text: string) => unknown;
  /** For an application without an access policy: the token that the call needs, or null while there is none. */
  readonly token?: string | null;
  /** The request never waits for other reads. Its handler must be cheap. */
  readonly isUrgent?: boolean;
  /** By status. */
  readonly answers: Given;
}

type NamesIn<Path> = Path extends `${string}:${infer Name}/${infer Rest}`
  ? Name | NamesIn<Rest>
  : Path extends `${string}:${infer Name}`
    ? Name
    : never;
type Checked<Path, Taken, Body> = {
  readonly [Name in keyof Taken]: Taken[Name] extends z.ZodType<infer Value>
    ? Value
    : Name extends NamesIn<Path>
      ? string
      : string | undefined;
} & { readonly body: Body };
type Json<Given> = Given extends {
  readonly 200: z.ZodType<infer Data> | { readonly json: z.ZodType<infer Data> };
}
  ? Shape<z.ZodType<Data>>
  : never;

interface Route<Path, Taken, Body, Given> extends RouteFacts<Taken, Body, Given> {
  /**
   * Describes the change for the audit log, in the imperative and without secrets. Null if the request is not a change.
   * A `reason` in the body is appended.
   *
   * @param result What `handle` returned, unless it failed or built its own response.
   */
  audit?(checked: Checked<Path, Taken, Body>, result: Json<Given> | undefined): string | null;
  /** Returns what the answer 200 holds, or any other answer. */
  handle(
    checked: Checked<Path, Taken, Body>,
    context: RequestContext,
  ): Response | Lazy<Json<Given>> | Promise<Response | Lazy<Json<Given>>>;
}

export type AddRoute = <
  Path extends string,
  Taken extends Parameters = Record<never, never>,
  Body = undefined,
  Given extends Answers = Answers,
>(
  call: `${"GET" | "POST" | "DELETE"} ${Path}`,
  route: Route<Path, Taken, Body, Given>,
) => void;

/** The parts of the description on `/docs`. */
export type ApiSection = "status" | "cluster" | "alerts and decisions" | "access" | "agent";

/** A route as `/docs` shows it. */
export interface DescribedRoute {
  /** `GET /v1/nodes/:id` */
  readonly call: string;
  readonly part: ApiSection;
  readonly facts: RouteFacts;
}

const descriptions = new WeakMap<object, DescribedRoute>();

/** The routes of an app that were added with a description. */
export function describedRoutes(app: EndpointsApp): readonly DescribedRoute[] {
  return app.routes.flatMap(({ handler }) => descriptions.get(handler) ?? []);
}

/**
 * Gives the function that adds routes to an app. The declaration of a route is all that it needs:
 * its guard, the check of its input and its place on `/docs` come from there.
 *
 * The role is checked first, then the parameters, then the body. While no token is configured, only root
 * and the user of the program may call a route that needs one, on its own host.
 *
 * @param refusals How errors of these routes are answered.
 */
export function routeAdder(app: EndpointsApp, part: ApiSection, refusals: Refusals = {}): AddRoute {
  return (call, route) => {
    const { body, readBody, token } = route;
    const isQueued = call.startsWith("GET") && route.role !== "public" && !route.isUrgent;
    const refuse = (error: unknown, context: RequestContext): Response => {
      const found = problemOf(error, refusals);
      if (found === null) throw error;
      return problem(context, found);
    };
    const handle = async (context: RequestContext): Promise<Response> => {
      let input: { readonly body: unknown } | undefined;
      let result: unknown;
      let response: Response | undefined;
      try {
        const checked = checkedParameters(context, route);
        const read = body && (await jsonBody(context.req.raw, body, readBody));
        if (read && "status" in read) return problem(context, read);
        input = { ...checked, body: read?.value };
        // Hono's `app.request` has no connection, and its caller decides when it runs.
        if (isQueued && context.env?.outgoing !== undefined) await awaitTurn();
        // The check gives what the types of the schemas say.
        result = await route.handle(input as never, context);
        response = result instanceof Response ? result : await sendJson(context, result);
      } catch (error) {
        response = refuse(error, context);
      } finally {
        if (input !== undefined) audit(context, input, result, response?.status);
      }
      return response;
    };
    const audit = (
      context: RequestContext,
      input: { readonly body: unknown },
      result: unknown,
      status: number = 500,
    ): void => {
      const change = route.audit?.(
        input as never,
        (result instanceof Response ? undefined : result) as never,
      );
      const caller = callers.get(context);
      if (change != null) caller?.audit(changeRecord(change, input.body, status, caller.actor));
    };
    descriptions.set(handle, { call, part, facts: route });
    const [method = "", path = ""] = call.split(" ");
    const policy = policies.get(app);
    const role = route.role ?? (policy === undefined && token === undefined ? "public" : "admin");
    app.on(
      method,
      [path],
      guard(policy ?? singleTokenPolicy(token ?? null), { ...route, role }, call),
      handle,
    );
  };
}

/** @throws QueryError naming the parameter that cannot be read */
function checkedParameters(
  { req }: RequestContext,
  { parameters = {}, limits }: Pick<RouteFacts, "parameters" | "limits">,
): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    Object.entries(parameters).map(([name, schema]) => {
      const isHeader = /[A-Z]/.test(name);
      const single = isHeader ? req.header(name) : req.param(name);
      const [given, repeated] = isHeader || single !== undefined ? [single] : (req.queries(name) ?? []);
      const subject = isHeader ? name : `Parameter ${name}`;
      const limit = repeated === undefined ? exceededLimit(given ?? "", limits?.[name]) : "1 occurrence";
      if (limit !== null) throw new QueryError(name, `${subject} exceeds the limit of ${limit}.`);
      if (typeof schema === "string") return [name, given];
      const { success, data, error } = schema.safeParse(given);
      if (success) return [name, data];
      const shown = `${subject} is "${given?.slice(0, 50) ?? ""}"`;
      throw new QueryError(name, `${shown}; ${error.issues[0]?.message}.`);
    }),
  );
}

const maxWaitingReads = 1000;
let waitingReads = 0;

async function awaitTurn(): Promise<void> {
  if (waitingReads >= maxWaitingReads)
    throw new RingRiftError("Too many requests are waiting.", { code: "TOO_MANY_READS" });
  waitingReads += 1;
  await takeTurn();
  waitingReads -= 1;
}

function sendJson(context: RequestContext, body: unknown): Response | Promise<Response> {
  const parts = jsonParts(body);
  return parts === null ? context.json(body) : sendParts(context, parts, "application/json");
}
