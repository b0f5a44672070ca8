import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { learntServersWriter } from "@ringrift/config/internal";
import { makeUnreadable } from "@ringrift/files/test-kit";
import { afterEach, beforeEach, expect, it } from "vitest";
import { type InstallPaths, pathsIn } from "../host/install-paths.ts";
import { configsOf, invitingServer, makePlan, type Plan, type PlanOptions } from "./plan.ts";
import type { App } from "./service-config.ts";

let paths: InstallPaths;
beforeEach(() => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-plan-"));
  paths = pathsIn(directory, directory, directory);
});
afterEach(() => rmSync(paths.data, { recursive: true }));

const secret = Buffer.alloc(32).toString("base64");
const here = "servers: ws://127.0.0.1:8790/mesh\n";
const elsewhere = "servers: ws://192.0.2.1:8790/mesh\n";

function plan(options: PlanOptions, ...enabled: readonly App[]): Promise<Plan> {
  return makePlan(options, paths, new Map(enabled.map((app) => [app, {}])));
}

function writeConfig(settings: string, kid = "k1"): void {
  writeFileSync(paths.keys, `${kid}:${secret}\n`, { mode: 0o600 });
  writeFileSync(paths.settings, `${settings}meshKeyFile: ${paths.keys}\n`);
}

const apps = (result: Plan): readonly string[] => configsOf(result).map(({ program }) => program);

it("makes a new host a server with an agent, a key and a token", async () => {
  const result = await plan({ address: "127.0.0.1", set: ["healthServerPort=9000", "expectedGpus=8"] });
  expect(result).toMatchObject({
    server: {
      servers: ["ws://127.0.0.1:9000/mesh"],
      host: "127.0.0.1",
      meshKeyFile: paths.keys,
      apiTokenFile: paths.apiToken,
    },
    agent: { expectedGpus: 8 },
    wasSetUp: false,
  });
  expect([...result.secrets.keys()]).toEqual([paths.keys, paths.apiToken]);
  expect(invitingServer(result)).toBeNull();
});

it("takes the address of a new server from a list that is set", async () => {
  const { server } = await plan({ set: ["servers=ws://127.0.0.1:8790/mesh"] });
  expect(server).toMatchObject({ host: "127.0.0.1", servers: ["ws://127.0.0.1:8790/mesh"] });
});

it("never replaces a key, and adds a token to an existing configuration without one", async () => {
  writeConfig(here);
  expect([...(await plan({})).secrets.keys()]).toEqual([paths.apiToken]);
});

it("creates no token that the other servers lack", async () => {
  writeConfig("servers: ws://127.0.0.1:8790/mesh,ws://192.0.2.1:8790/mesh\n");
  expect((await plan({ address: "127.0.0.1" })).secrets.size).toBe(0);
});

const entry = (host: number, name = ""): string => `${name}ws://198.51.100.${host}:8790/mesh`;

/** Returns the server list after `--address 198.51.100.9`. */
async function listAt9(
  set: readonly string[],
  ...enabled: readonly App[]
): Promise<readonly string[] | undefined> {
  writeFileSync(paths.serverName, "RINGRIFT_NODE_ID=new\n");
  const result = await plan({ address: "198.51.100.9", set: ["tokenToRead=false", ...set] }, ...enabled);
  return result.server?.servers;
}

it.each<[readonly number[], readonly number[], readonly App[]]>([
  [[1], [1], []],
  [[1], [1], ["node-agent"]],
  [[1, 2, 3], [1, 2, 3], []],
  [[1, 9], [1], []],
  [[1, 2, 3, 4, 5, 6, 7], [1, 2, 3, 4, 5, 6], []],
])(
  "plans an additional server from a copied configuration with the servers %j",
  async (copied, kept, enabled) => {
    writeConfig(`servers: ${copied.map((host) => entry(host))}\n`);
    expect(await listAt9([], ...enabled)).toEqual([...kept.map((host) => entry(host)), entry(9, "new=")]);
  },
);

it("adds an additional server to a --set list that omits it", async () => {
  writeConfig(`servers: ${entry(1)}\n`);
  expect(await listAt9([`servers=${entry(2)}`])).toEqual([entry(2), entry(9, "new=")]);
});

it("moves a single server, but does not split the first of three from its cluster", async () => {
  writeConfig(`servers: ${entry(1)}\n`);
  expect(await listAt9([], "health-server")).toEqual([entry(9, "new=")]);
  const show = learntServersWriter(
    { program: "health-server", dataDir: paths.data, servers: [entry(1)] },
    () => expect.unreachable(),
  );
  await show([1, 2, 3].map((host) => ({ voter: `198.51.100.${host}:8790`, url: entry(host) })));
  expect(await listAt9([], "health-server")).toEqual([entry(1), entry(2), entry(3), entry(9, "new=")]);
});

it("keeps the role of a host that has or had services", async () => {
  writeConfig(here);
  const result = await plan({}, "health-server");
  expect([apps(result), result.secrets.size, result.settings]).toEqual([
    ["health-server"],
    0,
    `${here}meshKeyFile: ${paths.keys}\n`,
  ]);
  mkdirSync(join(paths.data, "node-agent"));
  expect(apps(await plan({}))).toEqual(["node-agent"]);
});

it.each([
  [elsewhere, "k1"],
  [`${here}nodeId: gpu-1\n`, "k1/gpu-1"],
])("keeps a node a node: %j with the key %s", async (settings, kid) => {
  writeConfig(settings, kid);
  // Left by a trial with `ringrift start`.
  if (kid.includes("/")) mkdirSync(join(paths.data, "health-server"));
  expect(apps(await plan({}))).toEqual(["node-agent"]);
  await expect(plan({ address: "127.0.0.1" })).rejects.toMatchObject({ code: "HOST_IS_NODE" });
});

it("keeps the name of the server, unless the settings give one", async () => {
  writeConfig(here);
  writeFileSync(paths.serverName, "RINGRIFT_NODE_ID=old-server\n");
  const result = await plan({});
  expect([result.server?.nodeId, result.agent?.nodeId === "old-server"]).toEqual(["old-server", false]);
  expect((await plan({ set: ["nodeId=new"] }, "health-server")).server?.nodeId).toBe("new");
});

it.each<[string, string, string, PlanOptions, readonly App[]]>([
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
])("refuses with %s before anything is written", async (code, settings, kid, options, enabled) => {
  writeConfig(settings, kid);
  await expect(plan(options, ...enabled)).rejects.toMatchObject({ code });
});

it("lets a joined node start while its server is unreachable", async () => {
  writeConfig("servers: ws://127.0.0.1:9/mesh\nnodeId: gpu-1\n", "k1/gpu-1");
  expect((await plan({ join: "127.0.0.1:9" })).notes).toEqual([
    expect.stringMatching(/^No response.*keeps its existing key/),
  ]);
});

it.each(["keys", "apiToken", "settings", "serverName"] as const)(
  "stops instead of regenerating the unreadable %s file",
  async (name) => {
    writeConfig(here);
    writeFileSync(paths[name], "", { flag: "a" });
    makeUnreadable(paths[name]);
    await expect(plan({})).rejects.toThrow(`Failed to read ${paths[name]}: ELOOP`);
  },
);
