import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { type InstallPaths, pathsIn } from "../host/install-paths.ts";
import { makePlan, type Plan } from "../plan/plan.ts";
import { preflightUpgrade } from "./upgrade-preflight.ts";

const token = "0123456789abcdef".repeat(4);
const member = (id: string, version: string, role = "agent", link = "alive") => ({ id, role, link, version });
const upgrade = { mayBeUnreadable: false };
const unchecked = [expect.stringContaining("could not be checked")];

let paths: InstallPaths;
const servers: Server[] = [];
beforeEach(() => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-upgrade-"));
  paths = pathsIn(directory, directory, directory);
  writeFileSync(paths.apiToken, token, { mode: 0o600 });
});
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
  rmSync(paths.data, { recursive: true });
});

/** A service that lists these members to a client with the token. @returns its port */
async function listing(members: unknown, acceptedToken = token, links = [{}]): Promise<number> {
  const server = createServer(({ url, headers }, response) => {
    const isAllowed = url === "/v1/members" && headers.authorization === `Bearer ${acceptedToken}`;
    response
      .writeHead(isAllowed ? 200 : 401)
      .end(JSON.stringify(isAllowed ? { members, mesh: { links } } : {}));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  servers.push(server);
  return (server.address() as AddressInfo).port;
}

async function closedPort(): Promise<number> {
  const port = await listing([]);
  await new Promise((resolve) => servers.pop()?.close(resolve));
  return port;
}

async function hostWith(role: "server" | "node", port: number, ...otherServers: number[]): Promise<Plan> {
  const list = [...(role === "server" ? [port] : []), ...otherServers].map((each) => `127.0.0.1:${each}`);
  const portSetting = role === "server" ? "healthServerPort" : "agentPort";
  writeFileSync(
    paths.settings,
    `servers: ${list}\n${portSetting}: ${port}\napiTokenFile: ${paths.apiToken}\n`,
  );
  const agent = ["node-agent", { RINGRIFT_NODE_ID: "own" }] as const;
  const server = ["health-server", { RINGRIFT_NODE_ID: "own-server" }] as const;
  return await makePlan(
    {},
    paths,
    new Map<"node-agent" | "health-server", Record<string, string>>(
      role === "server" ? [server, agent] : [agent],
    ),
  );
}

it("refuses to upgrade a server while older members are connected, and names them", async () => {
  const members = [
    member("gpu-10", "0.3.0"),
    member("gpu-9", "0.1.0", "agent", "suspect"),
    member("other-server", "0.2.0", "server"),
    member("gpu-1", "0.4.0"),
    member("gpu-2", ""),
  ];
  await expect(
    preflightUpgrade(await hostWith("server", await listing(members)), upgrade),
  ).rejects.toMatchObject({
    code: "MEMBERS_TOO_OLD",
    message: expect.stringContaining(
      ": gpu-2 (unknown version), gpu-9 (0.1.0), gpu-10 (0.3.0), other-server (0.2.0).",
    ),
    nextStep: expect.stringContaining("to 0.4.0 first"),
  });
});

it("names at most 10 members", async () => {
  const members = Array.from({ length: 500 }, (_, index) => member(`gpu-${index}`, "0.3.0"));
  await expect(preflightUpgrade(await hostWith("server", await listing(members)), upgrade)).rejects.toThrow(
    "gpu-9 (0.3.0) and 490 more.",
  );
});

it("ignores the host's own services and disconnected members", async () => {
  const members = [
    member("own", "0.3.0"),
    member("own-server", "0.3.0", "server"),
    member("gpu-1", "0.3.0", "agent", "down"),
    member("gpu-2", "0.3.0", "agent", "left"),
    member("gpu-3", "0.10.0"),
  ];
  expect(await preflightUpgrade(await hostWith("server", await listing(members)), upgrade)).toEqual([]);
});

it.each([
  ["rejects the token", () => listing([], "another token"), "HTTP 401"],
  ["omits the versions", () => listing([{ id: "gpu-1", role: "agent", link: "alive" }]), "not a member list"],
])("refuses to upgrade a running server that %s", async (_, start, reason) => {
  const plan = await hostWith("server", await start());
  await expect(preflightUpgrade(plan, upgrade)).rejects.toMatchObject({
    code: "MEMBERS_UNKNOWN",
    message: expect.stringContaining(reason),
  });
  expect(await preflightUpgrade(plan, { mayBeUnreadable: true })).toEqual(unchecked);
});

it("upgrades a stopped server with a warning", async () => {
  expect(await preflightUpgrade(await hostWith("server", await closedPort()), upgrade)).toEqual(unchecked);
});

it("queries the other servers if its own is stopped", async () => {
  const other = await listing([member("gpu-1", "0.3.0")]);
  await expect(
    preflightUpgrade(await hostWith("server", await closedPort(), other), upgrade),
  ).rejects.toThrow("gpu-1");
});

it("queries the other servers if its TLS configuration was copied from one of them", async () => {
  const plan = await hostWith("server", await closedPort(), await listing([member("gpu-1", "0.3.0")]));
  const { server } = plan;
  const previousServer = server && { ...server, tlsCertFile: "server.pem", servers: server.servers.slice(1) };
  await expect(preflightUpgrade({ ...plan, previousServer }, upgrade)).rejects.toThrow("gpu-1");
});

it("refuses to upgrade a node only for older servers", async () => {
  const beside = async (version: string): Promise<Plan> => {
    const members = [member("gpu-1", "0.3.0"), member("server-1", version, "server")];
    return await hostWith("node", await listing(members), await closedPort());
  };
  await expect(preflightUpgrade(await beside("0.3.0"), upgrade)).rejects.toThrow(": server-1 (0.3.0).");
  expect(await preflightUpgrade(await beside("0.4.0"), upgrade)).toEqual([]);
});

it("ignores the outdated list of a disconnected agent", async () => {
  const agent = await listing([member("server-1", "0.3.0", "server")], token, []);
  const server = await listing([member("server-1", "0.4.0", "server")]);
  expect(await preflightUpgrade(await hostWith("node", agent, server), upgrade)).toEqual([]);
});

it("checks the cluster that a node joins, not the one that it leaves", async () => {
  const [agent, server] = [await listing([member("server-1", "0.3.0", "server")]), await listing([])];
  const plan = await hostWith("node", agent, server);
  expect(await preflightUpgrade(plan, { ...upgrade, join: `127.0.0.1:${server}` })).toEqual([]);
});
