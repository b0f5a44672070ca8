import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { learntServersWriter } from "@ringrift/config";
import { makeUnreadable } from "@ringrift/files/test-kit";
import { afterEach, beforeEach, expect, it } from "vitest";
import { type Places, placesIn } from "../host/install-paths.ts";
import { configsOf, invitingServer, makePlan, type Plan, type Wishes } from "./plan.ts";
import type { App } from "./service-config.ts";

let places: Places;
beforeEach(() => {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-plan-"));
  places = placesIn(folder, folder, folder);
});
afterEach(() => rmSync(places.data, { recursive: true }));

const secret = Buffer.alloc(32).toString("base64");
const here = "servers: ws://127.0.0.1:8790/mesh\n";
const elsewhere = "servers: ws://192.0.2.1:8790/mesh\n";

function plan(wishes: Wishes, ...enabled: readonly App[]): Promise<Plan> {
  return makePlan(wishes, places, new Map(enabled.map((app) => [app, {}])));
}

function have(settings: string, kid = "k1"): void {
  writeFileSync(places.keys, `${kid}:${secret}\n`, { mode: 0o600 });
  writeFileSync(places.settings, `${settings}meshKeyFile: ${places.keys}\n`);
}

const apps = (made: Plan): readonly string[] => configsOf(made).map(({ program }) => program);

it("makes a new host a server with an agent, a key and a token", async () => {
  const made = await plan({ address: "127.0.0.1", set: ["healthServerPort=9000", "expectedGpus=8"] });
  expect(made).toMatchObject({
    server: {
      servers: ["ws://127.0.0.1:9000/mesh"],
      host: "127.0.0.1",
      meshKeyFile: places.keys,
      apiTokenFile: places.apiToken,
    },
    agent: { expectedGpus: 8 },
    wasSetUp: false,
  });
  expect([...made.secrets.keys()]).toEqual([places.keys, places.apiToken]);
  expect(invitingServer(made)).toBeNull();
});

it("takes the address of a new server from a list that is set", async () => {
  const { server } = await plan({ set: ["servers=ws://127.0.0.1:8790/mesh"] });
  expect(server).toMatchObject({ host: "127.0.0.1", servers: ["ws://127.0.0.1:8790/mesh"] });
});

it("never replaces a key, and adds the token that settings written beforehand lack", async () => {
  have(here);
  expect([...(await plan({})).secrets.keys()]).toEqual([places.apiToken]);
});

it("makes no token that the other servers do not have", async () => {
  have("servers: ws://127.0.0.1:8790/mesh,ws://192.0.2.1:8790/mesh\n");
  expect((await plan({ address: "127.0.0.1" })).secrets.size).toBe(0);
});

const entry = (host: number, name = ""): string => `${name}ws://198.51.100.${host}:8790/mesh`;

/** Gives the list of a server that gets the address 198.51.100.9. */
async function listAt9(
  set: readonly string[],
  ...enabled: readonly App[]
): Promise<readonly string[] | undefined> {
  writeFileSync(places.serverName, "RINGRIFT_NODE_ID=new\n");
  const made = await plan({ address: "198.51.100.9", set: ["tokenToRead=false", ...set] }, ...enabled);
  return made.server?.servers;
}

it.each<[readonly number[], readonly number[], readonly App[]]>([
  [[1], [1], []],
  [[1], [1], ["node-agent"]],
  [[1, 2, 3], [1, 2, 3], []],
  [[1, 9], [1], []],
  [[1, 2, 3, 4, 5, 6, 7], [1, 2, 3, 4, 5, 6], []],
])("makes a further server of copied files with the servers %j", async (copied, kept, enabled) => {
  have(`servers: ${copied.map((host) => entry(host))}\n`);
  expect(await listAt9([], ...enabled)).toEqual([...kept.map((host) => entry(host)), entry(9, "new=")]);
});

it("adds a further server to a list that is set without it", async () => {
  have(`servers: ${entry(1)}\n`);
  expect(await listAt9([`servers=${entry(2)}`])).toEqual([entry(2), entry(9, "new=")]);
});

it("moves a lone server, but does not let the first of three go on alone", async () => {
  have(`servers: ${entry(1)}\n`);
  expect(await listAt9([], "health-server")).toEqual([entry(9, "new=")]);
  const show = learntServersWriter(
    { program: "health-server", dataDir: places.data, servers: [entry(1)] },
    () => expect.unreachable(),
  );
  await show([1, 2, 3].map((host) => ({ voter: `198.51.100.${host}:8790`, url: entry(host) })));
  expect(await listAt9([], "health-server")).toEqual([entry(1), entry(2), entry(3), entry(9, "new=")]);
});

it("leaves a host as it is that has services, or had some", async () => {
  have(here);
  const made = await plan({}, "health-server");
  expect([apps(made), made.secrets.size, made.settings]).toEqual([
    ["health-server"],
    0,
    `${here}meshKeyFile: ${places.keys}\n`,
  ]);
  mkdirSync(join(places.data, "node-agent"));
  expect(apps(await plan({}))).toEqual(["node-agent"]);
});

it.each([
  [elsewhere, "k1"],
  [`${here}nodeId: gpu-1\n`, "k1/gpu-1"],
])("keeps a node a node: %j with the key %s", async (settings, kid) => {
  have(settings, kid);
  // Of a trial with `ringrift start`.
  if (kid.includes("/")) mkdirSync(join(places.data, "health-server"));
  expect(apps(await plan({}))).toEqual(["node-agent"]);
  await expect(plan({ address: "127.0.0.1" })).rejects.toMatchObject({ code: "HOST_IS_NODE" });
});

it("keeps the name of the server, unless the settings give one", async () => {
  have(here);
  writeFileSync(places.serverName, "RINGRIFT_NODE_ID=old-server\n");
  const made = await plan({});
  expect([made.server?.nodeId, made.agent?.nodeId === "old-server"]).toEqual(["old-server", false]);
  expect((await plan({ set: ["nodeId=new"] }, "health-server")).server?.nodeId).toBe("new");
});

it.each<[string, string, string, Wishes, readonly App[]]>([
  ["NAME_TWICE", here, "k1", { set: ["nodeId=a"] }, []],
  ["HOST_IS_SERVER", here, "k1", { join: "127.0.0.1:9", token: "t" }, []],
  ["SELF_NOT_IN_SERVERS", elsewhere, "k1", {}, ["health-server"]],
  ["BAD_MESH_OPTIONS", elsewhere, "k1/gpu-1", { set: ["nodeId=gpu-2"] }, ["node-agent"]],
  ["TOKEN_NEEDED", elsewhere, "k1", { join: "127.0.0.1:9", set: ["nodeId=a"] }, []],
  [
    "NAME_NEEDED",
    elsewhere,
    "k1",
    { join: "127.0.0.1:9", token: "t", set: ["nodeId=localhost.localdomain"] },
    [],
  ],
  ["CONFIG_INVALID", `${elsewhere}later: 1\n`, "k1", {}, ["node-agent"]],
])("refuses with %s before anything is written", async (code, settings, kid, wishes, enabled) => {
  have(settings, kid);
  await expect(plan(wishes, ...enabled)).rejects.toMatchObject({ code });
});

it("lets a node that has joined go on while its server is away", async () => {
  have("servers: ws://127.0.0.1:9/mesh\nnodeId: gpu-1\n", "k1/gpu-1");
  expect((await plan({ join: "127.0.0.1:9" })).notes).toEqual([
    expect.stringMatching(/^No response.*keeps its existing key/),
  ]);
});

it.each(["keys", "apiToken", "settings", "serverName"] as const)(
  "stops instead of regenerating the unreadable %s file",
  async (name) => {
    have(here);
    writeFileSync(places[name], "", { flag: "a" });
    makeUnreadable(places[name]);
    await expect(plan({})).rejects.toThrow(`Failed to read ${places[name]}: ELOOP`);
  },
);
