import { type Listening, listen } from "@ringrift/endpoints";
import { describeElection } from "@ringrift/presentation/internal";
import { RingRiftError } from "@ringrift/protocol";
import { afterEach, expect, it } from "vitest";
import { createApp } from "../api/routes.test.kit.ts";
import { addServerRoutes } from "./server-routes.ts";

const quorum = { held: true, have: 1, need: 1, voters: [] };
const election = describeElection({ leaderId: "a", elector: "standalone", quorum });

let listening: Listening | undefined;
afterEach(() => listening?.close());

/** @param code The error with which the mesh rejects every change. */
async function startServer(code?: string) {
  const app = createApp({ token: "secret" });
  const made: unknown[] = [];
  const mesh = {
    statusOfServers: () => ({ leaderId: "a", quorum: { have: 1 }, servers: [] }),
    changeServers: async () => {
      if (code !== undefined) throw new RingRiftError("No.", { code, nextStep: "Do this." });
    },
  };
  addServerRoutes(app, { mesh, election: () => election, onChange: (change) => made.push(change) });
  listening = await listen({ app, host: "127.0.0.1", port: 0 });
  const url = `http://127.0.0.1:${listening.port}/v1/servers`;
  const post = (path: string, body: object, token = "secret"): Promise<Response> =>
    fetch(url + path, {
      method: "POST",
      body: JSON.stringify(body),
      headers: { authorization: `Bearer ${token}` },
    });
  return { url, post, made };
}

it("requires the token to change the list, but not to read it", async () => {
  const { url, post, made } = await startServer();
  expect(await (await fetch(url)).json()).toEqual({
    schema: "ringrift.servers/1",
    leaderId: "a",
    voting: 1,
    election,
    servers: [],
  });
  const change = { add: "ws://b:8790/mesh", remove: "c" };
  for (const [token, status] of [
    ["wrong", 403],
    ["secret", 200],
  ] as const) {
    expect((await post("", change, token)).status).toBe(status);
    expect((await post("/reset", {}, token)).status).toBe(status);
  }
  expect(made).toEqual([change, "reset"]);
});

it.each([{}, { add: "" }, { remove: "a", reset: true }])("refuses the change %j", async (body) => {
  const { post, made } = await startServer();
  expect([(await post("", body)).status, made]).toEqual([400, []]);
});

it.each([
  ["BAD_SERVERS", 400],
  ["SERVER_UNKNOWN", 404],
  ["SERVER_NOT_READY", 409],
  ["SERVERS_FIXED", 409],
  ["SERVERS_UNSAFE", 409],
  ["SERVERS_BUSY", 409],
  ["NO_LEADER", 503],
  ["NOT_AGREED", 504],
])("maps %s to status %i with a next step", async (code, status) => {
  const { post, made } = await startServer(code);
  expect(await (await post("", { remove: "a" })).json()).toMatchObject({
    code,
    status,
    detail: "No. Do this.",
  });
  expect(made).toEqual([]);
});
