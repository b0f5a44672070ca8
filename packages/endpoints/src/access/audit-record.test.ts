import { maxAuditSummaryLength } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { z } from "zod";
import { routeAdder } from "../route.ts";
import { guardedApp, viaProxy } from "./guarded-app.test.kit.ts";
import { bearer, type Caller, send, signIn } from "./requests.test.kit.ts";

const operator = bearer("operator-secret");
const actor = { name: "operator", via: "token", role: "operator" };
const secret = `rrt_${"ab".repeat(32)}`;

/** The audit records of one request. Its handler responds with the status in the body, or throws without one. */
async function audited(request: string, caller: Caller, body?: object) {
  const { app, records } = guardedApp();
  for (const [path, role] of [
    ["change", "operator"],
    ["join", "public"],
  ] as const)
    routeAdder(app, "access")(`POST /${path}/:name`, {
      does: "",
      role,
      parameters: { name: "" },
      body: z.object({ status: z.number().default(0), reason: z.string().optional() }),
      answers: {},
      audit: ({ name }) => `Change ${name}`,
      handle: ({ body: { status } }) => {
        if (status === 0) throw new Error("crashed");
        return new Response(null, { status });
      },
    });
  await send(app, request, caller, body);
  return records;
}

it("records who changed what, from where and why", async () => {
  expect(await audited("POST /change/a", operator, { status: 200, reason: "RMA" })).toEqual([
    {
      actor,
      address: "192.0.2.7",
      route: "POST /change/:name",
      summary: "Change a: RMA",
      category: "change",
      outcome: "succeeded",
    },
  ]);
});

it.each([
  ["change", 400, "refusal", "failed"],
  ["change", 403, "refusal", "denied"],
  ["change", 502, "change", "unknown"],
  ["change", 503, "refusal", "failed"],
  ["change", 504, "change", "unknown"],
  ["change", undefined, "change", "unknown"],
  ["join", 200, "node", "succeeded"],
  ["join", 504, "refusal", "failed"],
])("records a %s with status %s as %s, %s", async (path, status, category, outcome) => {
  expect(await audited(`POST /${path}/a`, operator, { status })).toMatchObject([{ category, outcome }]);
});

it.each<[string, string, Caller, object | null, object?]>([
  ["a change without a token", "POST /change/a", {}, null],
  ["an insufficient role", "POST /change/a", bearer("viewer-secret"), { name: "viewer" }],
  ["a read with a wrong token", "GET /status", bearer("wrong"), null],
  ["a sign-in with a wrong token", "POST /v1/session", {}, null, { token: "wrong" }],
])("records the denial of %s", async (_, request, caller, actor, body) => {
  expect(await audited(request, caller, body)).toMatchObject([
    { category: "refusal", outcome: "denied", actor },
  ]);
});

it.each([{}, operator])("does not record a read by %j", async (caller) => {
  expect(await audited("GET /status", caller)).toEqual([]);
});

it("records sign-in and sign-out without the token's hash", async () => {
  const { app, records } = guardedApp();
  await send(app, "DELETE /v1/session", await signIn(app, "operator-secret"));
  expect(records.map((each) => [each.category, each.actor])).toEqual(Array(2).fill(["session", actor]));
});

it.each([
  ["a reason", "a", operator, { status: 200, reason: secret }],
  ["a rejected name", secret, operator, { status: 404 }],
  ["a denied path", secret, {}, {}],
])("masks a secret in %s", async (_, name, caller, body) => {
  const [record] = await audited(`POST /change/${name}`, caller, body);
  expect(record?.summary).toContain("rrt_***");
});

it("limits a summary to one bounded line", async () => {
  const [record] = await audited("POST /change/a", operator, { status: 200, reason: "a\n".repeat(2000) });
  expect(record?.summary).toMatch(new RegExp(`^.{${maxAuditSummaryLength}}$`));
});

it.each([
  ["192.0.2.9", viaProxy("ada", { "x-forwarded-for": "192.0.2.8, 192.0.2.9" })],
  ["192.0.2.7", viaProxy("ada", { "x-forwarded-for": "text" })],
  ["192.0.2.7", { headers: { "x-forwarded-for": "192.0.2.9" } }],
])("takes only an address that the verified proxy wrote: %s", async (address, caller) => {
  expect(await audited("POST /change/a", caller, { status: 200 })).toMatchObject([{ address }]);
});
