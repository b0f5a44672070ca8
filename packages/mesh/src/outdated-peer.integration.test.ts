import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { Acceptor, type LocalPeer } from "@ringrift/mesh-link/internal";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import { eventually, LocalCluster, type LocalNode } from "../test/local-cluster.ts";
import { Stranger } from "../test/stranger.ts";

const outdated: Partial<LocalPeer> = {
  nodeId: "old",
  programVersion: "0.3.0",
  versions: { oldest: 1, newest: 7 },
};
const outdatedServer: Partial<LocalPeer> = { ...outdated, role: "server", voter: "v2", voters: ["v1", "v2"] };
const advice = "old runs version 0.3.0, which is no longer supported. Upgrade it to 0.4.0 first.";

let cluster: LocalCluster;
let stranger: Stranger;

beforeEach(async () => {
  cluster = new LocalCluster();
  await cluster.reserve(1);
  stranger = new Stranger(cluster.servers[0]?.url ?? "", cluster.keyring);
});
afterEach(async () => {
  stranger.close();
  await cluster.close();
});

/** Accepts connections as a 0.3.0 server, and records why it refused them. */
async function startOutdatedServer(): Promise<{ readonly url: string; readonly reasons: readonly string[] }> {
  const reasons: string[] = [];
  const acceptor = new Acceptor({
    local: stranger.identity(outdatedServer),
    clock: { now: () => performance.now(), wallMs: () => Date.now() },
    admit: () => null,
    onLink: () => reasons.push("linked"),
    onRefused: (reason) => reasons.push(reason),
  });
  const http = createServer().on("upgrade", (...upgrade) => acceptor.handleUpgrade(...upgrade));
  await once(http.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    acceptor.stop();
    http.close();
  });
  return { url: `ws://127.0.0.1:${(http.address() as AddressInfo).port}/mesh`, reasons };
}

const logsAdvice = ({ logged }: LocalNode): Promise<unknown> =>
  eventually(
    "the upgrade is advised",
    () => logged.some((line) => line.includes(advice)),
    () => logged,
  );

it("rejects an agent before 0.4.0 with a fault that says to upgrade it", async () => {
  const server = await cluster.server(1);
  expect(await stranger.link(outdated)).toBeNull();
  await logsAdvice(server);
  expect(server.mesh.status().members.map(({ id }) => id)).toEqual(["server-1"]);
  const fault = { kind: "agent_refused", action: "Upgrade the node's agent to 0.4.0 first." };
  expect(server.events.filter(({ type }) => type === "refused")).toMatchObject([
    { refusal: { nodeId: "old", fault } },
  ]);
});

it("reveals its version to a rejected agent only if that names a known key", async () => {
  await cluster.server(1);
  const reply = async (changes: Partial<LocalPeer>): Promise<unknown> => {
    await stranger.link({ ...outdated, ...changes });
    const socket = stranger.open();
    const hello = stranger.said.findLast((text) => text.includes('"hello"')) ?? "";
    socket.on("open", () => socket.send(hello));
    return JSON.parse(String((await once(socket, "message"))[0]));
  };
  expect(await reply({})).toMatchObject({ type: "challenge", oldestVersion: 8, mac: null });
  expect(await reply({ credentials: { keyring: null, tls: null } })).toEqual({ type: "refused" });
  expect(await reply({ clusterId: "other" })).toEqual({ type: "refused" });
});

it("does not lock out other agents at the address of outdated ones", async () => {
  const server = await cluster.server(1);
  for (let attempt = 0; attempt < 40; attempt += 1) await stranger.link(outdated);
  expect(server.mesh.status().refused).toEqual({ version: 40 });
});

it("an agent rejects a server before 0.4.0, and both sides report the version", async () => {
  const { url, reasons } = await startOutdatedServer();
  const agent = await cluster.agent(1, { servers: [{ voter: "v2", url }] });
  await logsAdvice(agent);
  await eventually("the server has a reason", () => reasons.length > 0);
  expect([...new Set(reasons)]).toEqual(["version"]);
  expect(Object.keys(agent.mesh.status().refused)).toEqual(["version"]);
});

it("a server rejects a listed server before 0.4.0, and names it in the server list", async () => {
  cluster.servers.push({ voter: "v2", url: (await startOutdatedServer()).url });
  const server = await cluster.server(1);
  await logsAdvice(server);
  expect(server.mesh.status().links).toEqual([]);
  expect(server.mesh.status().servers?.flatMap(({ problem }) => problem ?? [])).toEqual([
    {
      summary: expect.stringMatching(/old.*unsupported version 0.3.0/),
      action: "Upgrade old to 0.4.0 first.",
    },
  ]);
});

it("refuses to add a server before 0.4.0", async () => {
  const [server, { url }] = [await cluster.server(1), await startOutdatedServer()];
  await expect(server.mesh.changeServers({ add: url })).rejects.toMatchObject({
    code: "SERVER_NOT_READY",
    nextStep: "Upgrade it to 0.4.0 first.",
  });
});
