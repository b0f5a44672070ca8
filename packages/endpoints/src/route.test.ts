import { RingRiftError } from "@ringrift/protocol";
import { Hono } from "hono";
import { beforeEach, describe, expect, it } from "vitest";
import { z } from "zod";
import type { EndpointsApp } from "./endpoints-app.ts";
import { pastSeconds, seconds, wholeNumber } from "./parameters.ts";
import { describedRoutes, routeAdder } from "./route.ts";

let app: EndpointsApp;
const seen: unknown[] = [];
beforeEach(() => {
  app = new Hono();
  seen.length = 0;
});

/** A route that notes what it gets. */
function addEcho(): void {
  routeAdder(app, "cluster")("GET /v1/echo/:id", {
    does: "Gives back what it takes.",
    parameters: {
      id: z.string(),
      after: wholeNumber(0).optional(),
      limit: wholeNumber(1, 10).default(5),
      since: seconds,
      from: pastSeconds,
      "Last-Event-ID": z.string().optional(),
    },
    answers: { 200: z.object({ ok: z.boolean() }) },
    handle: ({ body: _, ...taken }) => {
      seen.push(taken);
      return { ok: true };
    },
  });
}

describe("the parameters of a route", () => {
  it.each([
    ["x", {}, { limit: 5 }],
    ["a%20b", {}, { id: "a b", limit: 5 }],
    ["x?id=y&other=1", {}, { limit: 5 }],
    ["x?limit=10&after=0", {}, { limit: 10, after: 0 }],
    ["x?limit=007.0", {}, { limit: 7 }],
    ["x?since=1700000000000&from=1800000000.25", {}, { limit: 5, since: 1.7e12, from: 1_800_000_000.25 }],
    ["x", { "last-event-id": "7" }, { limit: 5, "Last-Event-ID": "7" }],
  ])("of %s %j are checked and have their types", async (path, headers, taken) => {
    addEcho();
    const answer = await app.request(`/v1/echo/${path}`, { headers });
    expect([answer.status, await answer.json()]).toEqual([200, { ok: true }]);
    expect(seen).toEqual([{ id: "x", ...taken }]);
  });

  it.each([
    ["limit=0", "limit", 'Parameter limit is "0"; expected an integer from 1 to 10.'],
    ["limit=1&limit=2", "limit", "Parameter limit exceeds the limit of 1 occurrence."],
    [`after=${"1".repeat(1001)}`, "after", "Parameter after exceeds the limit of 1000 characters."],
    [
      `after=${"1%2C".repeat(20)}1`,
      "after",
      "Parameter after exceeds the limit of 20 comma-separated items.",
    ],
    [`after=${"*".repeat(21)}`, "after", "Parameter after exceeds the limit of 20 wildcards."],
    ["limit=", "limit", 'Parameter limit is ""; expected an integer from 1 to 10.'],
    ["after=-1", "after", 'Parameter after is "-1"; expected an integer of at least 0.'],
    ["after=1.5", "after", 'Parameter after is "1.5"; expected an integer of at least 0.'],
    ["since=2h", "since", 'Parameter since is "2h"; expected a Unix timestamp in seconds.'],
    [
      "from=1700000000000",
      "from",
      'Parameter from is "1700000000000"; expected a Unix timestamp in seconds.',
    ],
    [
      `since=${"x".repeat(99)}`,
      "since",
      `Parameter since is "${"x".repeat(50)}"; expected a Unix timestamp in seconds.`,
    ],
  ])("are refused by name in %s", async (query, field, detail) => {
    addEcho();
    const answer = await app.request(`/v1/echo/x?${query}`);
    expect(answer.headers.get("content-type")).toBe("application/problem+json");
    expect(await answer.json()).toMatchObject({ status: 400, code: "QUERY_INVALID", field, detail });
    expect(seen).toEqual([]);
  });
});

describe("a route that takes a body and needs the token", () => {
  const add = (body: z.ZodType, token: string | null): void =>
    routeAdder(app, "cluster")("POST /v1/change", {
      does: "Changes something.",
      token,
      parameters: { limit: wholeNumber(1, 10).optional() },
      body,
      answers: { 200: z.unknown() },
      handle: (taken) => taken.body,
    });
  const post = async (body: string, authorization = "Bearer secret", query = ""): Promise<unknown[]> => {
    const answer = await app.request(`/v1/change${query}`, {
      method: "POST",
      body,
      headers: { authorization },
    });
    const { code, field, ...rest } = (await answer.json()) as Record<string, unknown>;
    return code === undefined ? [answer.status, rest] : [answer.status, code, field];
  };

  it.each([
    ["", [200, { step: 7 }]],
    ['{"step":1}', [200, { step: 1 }]],
    ['{"step":"x"}', [400, "BODY_INVALID", "step"]],
    ["{", [400, "BODY_NOT_JSON", undefined]],
    ["x".repeat(70_000), [413, "BODY_TOO_LARGE", undefined]],
  ])("answers %.20s as its schema says", async (body, expected) => {
    add(z.object({ step: z.number().default(7) }), "secret");
    expect(await post(body)).toEqual(expected);
  });

  it("wants a body where the schema does", async () => {
    add(z.object({ step: z.number() }), "secret");
    expect(await post("")).toEqual([400, "BODY_NOT_JSON", undefined]);
  });

  it("looks at the token first", async () => {
    add(z.object({}), "secret");
    expect(await post("{", "Bearer wrong", "?limit=x")).toEqual([403, "TOKEN_WRONG", undefined]);
  });
});

describe("an error of a route", () => {
  const fail = async (error: Error): Promise<Response> => {
    const refusals = {
      BUSY: { status: 503, title: "Not now", retryAfterSeconds: 5 },
      default: { status: 409, title: "Refused" },
    } as const;
    routeAdder(
      app,
      "cluster",
      refusals,
    )("GET /v1/fail", {
      does: "Fails.",
      answers: {},
      handle: () => {
        throw error;
      },
    });
    app.onError(({ message }, context) => context.text(message, 500));
    return await app.request("/v1/fail");
  };

  it.each([
    ["BUSY", 503, "5"],
    ["OTHER", 409, null],
  ])("%s is answered as the table says, with what to do next", async (code, status, retryAfter) => {
    const answer = await fail(new RingRiftError("No.", { code, nextStep: "Wait." }));
    expect(answer.headers.get("retry-after")).toBe(retryAfter);
    expect(await answer.json()).toEqual({
      type: "about:blank",
      status,
      title: expect.any(String),
      code,
      detail: "No. Wait.",
    });
  });

  it("is a fault of the program where it is none of ours", async () => {
    expect((await fail(new Error("broken"))).status).toBe(500);
  });
});

it("is listed with what describes it", () => {
  addEcho();
  app.get("/v1/other", (context) => context.text(""));
  expect(describedRoutes(app)).toMatchObject([
    { call: "GET /v1/echo/:id", part: "cluster", facts: { does: "Gives back what it takes." } },
  ]);
});

it("limits the reads that wait for a turn, and serves an urgent one before them", async () => {
  const addRoute = routeAdder(app, "cluster");
  for (const name of ["read", "urgent"])
    addRoute(`GET /${name}`, {
      does: "Records the order of the requests.",
      isUrgent: name === "urgent",
      answers: { 200: z.object({ position: z.number() }) },
      handle: () => ({ position: seen.push(name) }),
    });
  const paths = [...Array(1001).fill("/read"), "/urgent"];
  const responses = await Promise.all(paths.map((path) => app.request(path, {}, { outgoing: {} })));
  expect(responses.map(({ status }) => status)).toEqual([...Array(1000).fill(200), 503, 200]);
  expect(seen[0]).toBe("urgent");
  expect((await app.request("/read", {}, { outgoing: {} })).status).toBe(200);
});
