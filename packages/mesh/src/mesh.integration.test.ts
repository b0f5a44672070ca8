import { rankServers } from "@ringrift/mesh-link/internal";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { agree, allAgree, allList, form, states } from "../test/formed-cluster.ts";
import { emptyReport, eventually, LocalCluster, type LocalNode } from "../test/local-cluster.ts";
import { minBatchPeers } from "./report/report-batch.ts";
import { asServerMesh } from "./server/server-mesh.ts";

let cluster: LocalCluster;
beforeEach(() => {
  cluster = new LocalCluster();
});
afterEach(() => cluster.close());

describe("a cluster of one server", () => {
  it("has a leader when the server has started, and an agent learns of it", async () => {
    await cluster.reserve(1);
    const server = await cluster.server(1);
    expect(server.mesh.status()).toMatchObject({
      leaderId: "server-1",
      isLeader: true,
      quorum: { configured: true, held: true, have: 1, need: 1 },
    });
    expect(() => server.mesh.assertLeader()).not.toThrow();
    const agent = await cluster.agent(1);
    await eventually("the agent knows the leader", () => agent.mesh.status().leaderId === "server-1");
    expect(agent.mesh.status()).toMatchObject({ isLeader: false, quorum: { held: true, have: 1, need: 1 } });
    expect(() => agent.mesh.assertLeader()).toThrow(/cannot be the leader/);
  });

  it("leaves an agent without it knowing neither leader nor quorum", async () => {
    await cluster.reserve(1);
    const agent = await cluster.agent(1);
    expect(agent.mesh.status()).toMatchObject({
      leaderId: null,
      statusAgeSeconds: null,
      quorum: { held: false, have: 0, need: 1 },
    });
    const server = await cluster.server(1);
    await eventually("the agent knows the leader", () => agent.mesh.status().leaderId === "server-1");
    server.kill();
    await server.mesh.stop();
    await eventually("the agent knows none", () => agent.mesh.status().leaderId === null);
    expect(agent.mesh.status().quorum).toMatchObject({ held: false, have: 0 });
    expect(agent.mesh.status().statusAgeSeconds).not.toBeNull();
  });

  it("sends its agents its time, and they know the offset of their clock within the delay of the network", async () => {
    const { servers, agents } = await form(cluster, 1, 1);
    const [agent] = agents;
    await eventually("the agent knows", () => agent?.mesh.serverClocks().length === 1);
    const [clock] = agent?.mesh.serverClocks() ?? [];
    expect(clock?.server).toBe("server-1");
    // Both use the clock of this machine.
    expect(Math.abs(clock?.offsetSeconds ?? 9)).toBeLessThanOrEqual((clock?.uncertaintySeconds ?? 0) + 0.002);
    expect(servers[0]?.mesh.serverClocks()).toEqual([]);
  });

  it("passes reports on to listeners: whole on connect, then what changed", async () => {
    const { servers, agents } = await form(cluster, 1, 1);
    const [server] = servers;
    const [agent] = agents;
    agent?.mesh.sendReport(emptyReport(2, false));
    const reports = (): unknown[] =>
      server?.events.flatMap((event) =>
        event.type === "report" ? [[event.nodeId, event.report.full]] : [],
      ) ?? [];
    await eventually("both reports came", () => reports().length === 2);
    expect(reports()).toEqual([
      ["agent-1", true],
      ["agent-1", false],
    ]);
  });
});

describe("a cluster of five servers", () => {
  it("lists an agent, which connects to three of them, alive on all five, and down once it is killed", async () => {
    await cluster.reserve(5);
    const servers: LocalNode[] = [];
    for (let index = 1; index <= 5; index += 1) servers.push(await cluster.server(index));
    const agent = cluster.agentProcess(1);
    await allAgree(servers);
    await allList(servers, "agent-1", "alive");
    const linked = (): number =>
      servers.filter(({ mesh }) => mesh.status().links.some(({ peer }) => peer === "agent-1")).length;
    await eventually("it is linked to three", () => linked() === 3);
    agent.kill("SIGKILL");
    await allList(servers, "agent-1", "down");
  });
});

it("a server that an agent does not connect to has its full report too, where it started after the agent", async () => {
  await cluster.reserve(5);
  const isFirst = (nodeId: string): boolean =>
    rankServers(cluster.servers, nodeId)
      .slice(0, 3)
      .every(({ voter }) => voter !== "v5");
  const index = Array.from({ length: 100 }, (_, each) => each).find((each) => isFirst(`agent-${each}`)) ?? 0;
  for (const each of [1, 2, 3, 4]) await cluster.server(each);
  const agent = await cluster.agent(index, { fullReport: () => emptyReport(1, true) });
  await eventually("it is linked to three", () => agent.mesh.status().links.length === 3);
  const late = await cluster.server(5);
  const reports = (): boolean[] =>
    late.events.flatMap((event) =>
      event.type === "report" && event.nodeId === agent.options.nodeId ? [event.report.full] : [],
    );
  await eventually("the others pass on its reports", () => {
    agent.mesh.sendReport(emptyReport(1, false));
    return reports().includes(true);
  });
  expect(reports()).toContain(false);
});

describe("a cluster of three servers and three agents", () => {
  it("forms with one leader, and every node lists all six alive", async () => {
    const { all, servers } = await form(cluster, 3, 3);
    expect(servers.filter(({ mesh }) => mesh.status().isLeader)).toHaveLength(1);
    for (const { mesh } of all) {
      expect(mesh.status().members).toHaveLength(6);
      expect(mesh.status().quorum).toMatchObject({ held: true, need: 2 });
    }
  });

  it("hears each peer on every link, two of them with each server, and shows the leader that it knows", async () => {
    const { servers } = await form(cluster, 3, 3);
    const said = () => (servers[0]?.mesh.status().links ?? []).map(({ role, says }) => ({ role, says }));
    await eventually(
      "all seven links say so",
      () => {
        const { leaderId, epoch } = servers[0]?.mesh.status() ?? {};
        const all = said();
        const agreeing = all.filter(({ says }) => says?.leaderId === leaderId && says?.epoch === epoch);
        return (
          agreeing.length === 7 && all.every(({ role, says }) => role === "agent" || says?.quorum?.have === 3)
        );
      },
      said,
    );
    expect(said().find(({ role }) => role === "agent")?.says?.quorum).toBeNull();
  });

  it("follows another leader of a higher term when the leader stops", async () => {
    const { servers, all } = await form(cluster, 3, 3);
    const leader = servers.find(({ mesh }) => mesh.status().isLeader);
    const { leaderId, term } = leader?.mesh.status() ?? {};
    await leader?.mesh.stop();
    leader?.kill();
    const rest = all.filter((node) => node !== leader);
    await eventually(
      "the rest agree on another",
      () => agree(rest) && rest[0]?.mesh.status().leaderId !== leaderId,
      () => states(rest),
    );
    for (const { mesh } of rest) expect(mesh.status().term).toBeGreaterThan(term ?? 0);
    await allList(rest, String(leaderId), "left");
  });

  it("lists an agent that stops as left", async () => {
    const { all, agents } = await form(cluster, 3, 3);
    const [agent] = agents;
    await agent?.mesh.stop();
    const rest = all.filter((node) => node !== agent);
    await allList(rest, "agent-1", "left");
  });
});

it("a server that reads updates in batches delivers all of them, in order", async () => {
  const { servers } = await form(cluster, 1, 0);
  const agents = await Promise.all(Array.from({ length: minBatchPeers }, (_, index) => cluster.agent(index)));
  await eventually("all are connected", () => agents.every(({ mesh }) => mesh.status().leaderId !== null));
  const sent = [{ resources: null }, { faults: [] }, { gpus: [] }, { runs: [] }];
  for (const { mesh } of agents)
    for (const [index, facts] of sent.entries())
      mesh.sendReport({ ...emptyReport(index + 2, false), ...facts });
  const updates = () =>
    (servers[0]?.events ?? []).flatMap((event) =>
      event.type === "report" && !event.report.full ? event : [],
    );
  await eventually("all updates have arrived", () => updates().length === sent.length * agents.length);
  for (const events of Map.groupBy(updates(), ({ nodeId }) => nodeId).values())
    expect(events.map(({ report }) => report)).toMatchObject(sent);
});

it("the status of the servers is the full status without the agents", async () => {
  const { servers } = await form(cluster, 3, 1);
  const mesh = asServerMesh((servers[0] as LocalNode).mesh);
  const withoutAges = (value: object): string =>
    JSON.stringify(value, (key, field) => (/(Seconds|Ms|availability)$/.test(key) ? 0 : field));
  const isServer = ({ role }: { readonly role: string }): boolean => role === "server";
  const full = mesh.status();
  const expected = { ...full, members: full.members.filter(isServer), links: full.links.filter(isServer) };
  expect(withoutAges(mesh.statusOfServers())).toBe(withoutAges(expected));
});
