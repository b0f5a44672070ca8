import { applyProposal, proposalText, readDecisions } from "@ringrift/decisions/internal";
import { AlertMessages, completeReceiver } from "@ringrift/notify";
import { RingRiftError } from "@ringrift/protocol";
import type { ReceiverList } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { addReceiverRoutes } from "./receiver-routes.ts";

function setUp(isLeaderOld = false) {
  let agreed = "";
  const ofFile = completeReceiver({ name: "file", type: "ntfy", target: "https://ntfy.example.org/topic" });
  const notifier = new AlertMessages({
    cluster: "test",
    nodeId: "server-1",
    servers: () => ({ isLeader: false, leaderId: "server-2", members: [] }),
    alerts: () => ({
      notifications: () => [],
      changeNotification: () => undefined,
      isHandled: () => true,
      adviseOn: () => ({ effects: [], command: null }),
      notifiedAlerts: () => [],
      leaderView: () => null,
    }),
    receivers: () => [ofFile, ...readDecisions(agreed).receivers],
    pageUrl: null,
    nowSeconds: () => 1,
    wallSeconds: () => 1,
    file: { load: () => null, save: () => undefined },
  });
  const app = createApp({ token: "token" });
  addReceiverRoutes(app, {
    notifier,
    isInFile: (name) => name === "file",
    wallSeconds: () => 1,
    propose: async (proposal) => {
      await new Promise((resolve) => setTimeout(resolve, 5));
      if (isLeaderOld && proposal.type === "add_receiver")
        throw new RingRiftError("Rejected.", { code: "PROPOSAL_INVALID" });
      agreed = applyProposal(agreed, proposalText(proposal));
    },
  });
  const call = async (
    method: string,
    path: string,
    body?: object,
  ): Promise<[number, ReceiverList & { detail: string }]> => {
    const response = await app.request(path, {
      method,
      headers: { authorization: "Bearer token", "content-type": "application/json", host: "localhost" },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    return [response.status, (await response.json()) as ReceiverList & { detail: string }];
  };
  return { call, targetOf: (name: string) => notifier.settingsOf(name)?.target };
}

it("A receiver is added, shown without its secret, replaced and removed", async () => {
  const { call } = setUp();
  const target = "https://hooks.slack.com/services/T0/B0/SECRET";
  expect(await call("POST", "/v1/receivers", { type: "slack", target })).toMatchObject([
    200,
    {
      receivers: [
        { name: "slack", target: "https://hooks.slack.com/…", severity: "warning", remindSeconds: 14_400 },
      ],
    },
  ]);
  await call("POST", "/v1/receivers", { type: "slack", target, severity: "critical", replace: true });
  const [, listed] = await call("GET", "/v1/receivers");
  expect(listed.receivers.map(({ name, severity }) => `${name} ${severity}`)).toEqual([
    "file warning",
    "slack critical",
  ]);
  expect(JSON.stringify(listed)).not.toContain("SECRET");
  expect((await call("DELETE", "/v1/receivers/slack"))[1].receivers.map(({ name }) => name)).toEqual([
    "file",
  ]);
  expect((await call("DELETE", "/v1/receivers/slack"))[0]).toBe(404);
});

it("A change without a secret keeps the existing one, and no response reveals it", async () => {
  const { call, targetOf } = setUp();
  await call("POST", "/v1/receivers", { type: "slack", fields: { target: " https://example.org/SECRET\n" } });
  const [, changed] = await call("POST", "/v1/receivers", {
    type: "slack",
    fields: { target: "" },
    replace: true,
    severity: "critical",
  });
  expect([changed.receivers[0]?.severity, targetOf("slack")]).toEqual([
    "critical",
    "https://example.org/SECRET",
  ]);
  expect(await call("GET", "/v1/receivers/slack/fields")).toEqual([200, { fields: {} }]);
  expect((await call("POST", "/v1/receivers", { type: "discord", name: "slack", fields: {} }))[0]).toBe(400);
});

it("A receiver of the rules file can only be changed and removed there", async () => {
  const { call } = setUp();
  expect((await call("GET", "/v1/receivers"))[1].receivers).toMatchObject([{ isInFile: true }]);
  const other = { name: "file", type: "ntfy", target: "https://ntfy.example.org/other" };
  expect((await call("POST", "/v1/receivers", other))[0]).toBe(409);
  const [status, { detail }] = await call("DELETE", "/v1/receivers/file");
  expect(status).toBe(409);
  expect(detail).toBe(
    "Receiver file is defined in the rules file. Remove it in that file on every server. The file is reloaded within 1 minute.",
  );
});

it.each([
  [{ type: "slak", target: "https://a" }, "Unknown receiver type slak. Did you mean slack?"],
  [{ type: "slack", target: "hooks.slack.com" }, "Invalid URL. Receiver type slack requires"],
  [{ type: "pagerduty", target: "short" }, "An integration key must be 32 alphanumeric characters."],
  [{ type: "email", target: "smtp://mail.example.org" }, "The target has no recipient"],
  [{ type: "ntfy", target: "https://ntfy.sh/a", quiet: "night" }, "Invalid quiet hours: night."],
  [{ type: "ntfy", target: "https://ntfy.sh/a", timeZone: "Berlin" }, "Unknown time zone Berlin."],
])("An invalid receiver is rejected: %j", async (body, reason) => {
  const [status, { detail }] = await setUp().call("POST", "/v1/receivers", body);
  expect(status).toBe(400);
  expect(detail).toContain(reason);
});

const ownerWebhook = { type: "owner-webhook", target: "https://example.org/owners" };

it("allows one owner receiver, which can be replaced", async () => {
  const { call } = setUp();
  const add = async (fields: object): Promise<number> =>
    (await call("POST", "/v1/receivers", { ...ownerWebhook, ...fields }))[0];
  expect([
    await add({}),
    await add({}),
    await add({ target: "https://example.org/other" }),
    await add({ target: "https://example.org/other", replace: true }),
    await add({ name: "second", replace: true }),
    await add({ quiet: "22:00-07:00" }),
  ]).toEqual([200, 200, 409, 200, 409, 400]);
});

const slack = { type: "slack", target: "https://user:secret@example.org/first" };

it.each([false, true])("changes a receiver only on request (old leader: %s)", async (isLeaderOld) => {
  const { call, targetOf } = setUp(isLeaderOld);
  const add = (body: object) => call("POST", "/v1/receivers", { ...slack, ...body });
  expect([(await add({}))[0], (await add({ severity: "warning" }))[0]]).toEqual([200, 200]);
  for (const change of [
    { target: "https://example.org/second" },
    { target: "https://user:other@example.org/first" },
    { type: "discord", name: "slack" },
    { severity: "critical", replace: false },
  ])
    expect(await add(change)).toMatchObject([409, { detail: expect.stringMatching(/--name.*--replace/) }]);
  expect(targetOf("slack")).toBe(slack.target);
  await add({ target: "https://example.org/second", replace: true });
  expect(targetOf("slack")).toBe("https://example.org/second");
});

it.each([
  [slack, { target: "https://example.org/second" }, [200, 409]],
  [slack, {}, [200, 200]],
  [ownerWebhook, { name: "second" }, [200, 409]],
])("orders concurrent additions of %j and %j", async (first, change, statuses) => {
  const { call, targetOf } = setUp();
  const responses = await Promise.all(
    [first, { ...first, ...change }].map((body) => call("POST", "/v1/receivers", body)),
  );
  expect([responses.map(([status]) => status), targetOf(first.type)]).toEqual([statuses, first.target]);
});
