import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { HttpBindings } from "@hono/node-server";
import { createStages } from "@ringrift/pipeline";
import type { JobOwner } from "@ringrift/protocol";
import { Hono } from "hono";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { EndpointsApp } from "../endpoints-app.ts";
import { type Listening, listen } from "../listen.ts";
import { addTrainerRoutes, type ReportCaller } from "./trainer-routes.ts";

const now = 1_800_000_000;
const job = (id: string): JobOwner => ({ kind: "slurm", id, name: "", user: "ada" });
let stages = createStages();
const callers: ReportCaller[] = [];
let listening: Listening;

beforeAll(async () => {
  const app: EndpointsApp = new Hono<{ Bindings: HttpBindings }>();
  addTrainerRoutes(app, {
    stages: {
      record: (...report) => stages.record(...report),
      recordProgress: (...report) => stages.recordProgress(...report),
      definitionOf: (stage) => stages.definitionOf(stage),
    },
    token: "secret",
    jobOf: async (caller, id) => {
      callers.push(caller);
      return id === null ? job("1") : id === "1" || caller.isOperator ? job(id) : null;
    },
    onStageReport: () => undefined,
    clock: { nowSeconds: () => now, wallSeconds: () => now },
  });
  listening = await listen({ app, host: "127.0.0.1", port: 0 });
});
afterAll(() => listening.close());
beforeEach(() => {
  stages = createStages();
  callers.length = 0;
});

const url = (stage: string): string => `http://127.0.0.1:${listening.port}/v1/pipeline/${stage}`;
async function report(
  body: string,
  headers: Readonly<Record<string, string>> = {},
): Promise<[number, string]> {
  const answer = await fetch(url("training"), { method: "POST", body, headers });
  return [answer.status, ((await answer.json()) as { code?: string }).code ?? "recorded"];
}
const ranks = () => stages.runs(now).flatMap((run) => run.ranks.map(({ rank }) => [run.id, rank]));

describe("the report of a trainer on this host", () => {
  it("needs no token, and may hold a loss of NaN as Python writes it", async () => {
    const body = '{"step": 5, "loss": NaN, "rank": "3", "world": 4, "lr": 0.1}';
    expect(await report(body)).toEqual([200, "recorded"]);
    expect(stages.runs(now)).toMatchObject([
      { id: "1", world: 4, ranks: [{ rank: 3, progress: { step: 5, loss: "NaN" } }] },
    ]);
  });

  it("is refused when it is no JSON, has a bad field, or names an unknown stage", async () => {
    expect(await report('{"step": 5')).toEqual([400, "BODY_NOT_JSON"]);
    expect(await report('{"step": "five"}')).toEqual([400, "BODY_INVALID"]);
    expect(await report("{}")).toEqual([400, "BODY_INVALID"]);
    const unknown = await fetch(url("trainnig"), { method: "POST", body: '{"step": 5}' });
    expect([unknown.status, await unknown.json()]).toMatchObject([400, { code: "STAGE_UNKNOWN" }]);
  });

  it("needs the token where a proxy passed it on, and may then be about any job", async () => {
    const proxied = { "x-forwarded-for": "10.0.0.7" };
    expect(await report('{"step": 5}', proxied)).toEqual([401, "TOKEN_MISSING"]);
    const withToken = { ...proxied, authorization: "Bearer secret" };
    expect(await report('{"step": 5, "job": 2}', withToken)).toEqual([200, "recorded"]);
    expect(ranks()).toEqual([["2", 0]]);
  });
});

// Only root can act as somebody else.
it.runIf(process.geteuid?.() === 0)("A user may report on the user's own jobs alone", async () => {
  const nobody = 65_534;
  const reportAs = async (body: string): Promise<string> => {
    const args = ["-s", "-d", body, url("training")];
    const { stdout } = await promisify(execFile)("curl", args, { uid: nobody, gid: nobody });
    const { code = "recorded" } = JSON.parse(stdout) as { code?: string };
    return code;
  };
  expect(await reportAs('{"step": 5, "job": "1"}')).toBe("recorded");
  expect(await reportAs('{"step": 6, "job": "2"}')).toBe("JOB_NOT_OWN");
  expect(callers.every(({ user, isOperator }) => user === nobody && !isOperator)).toBe(true);
  // In `details` it was always accepted.
  expect(await reportAs('{"step": 7, "details": {"job": "2", "rank": 1}}')).toBe("recorded");
  expect(ranks()).toEqual([
    ["1", 0],
    ["1", 1],
  ]);
});
