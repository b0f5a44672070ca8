import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { allList, form, states } from "../../packages/mesh/test/formed-cluster.ts";
import { eventually, LocalCluster } from "../../packages/mesh/test/local-cluster.ts";

let cluster: LocalCluster;
beforeEach(() => {
  cluster = new LocalCluster();
});
afterEach(() => cluster.close());

describe("a cluster of three servers that loses a node", () => {
  it("suspects a frozen agent before it is declared down, and takes it back when it goes on", async () => {
    const { all } = await form(cluster, 3, 2);
    const agent = cluster.agentProcess(3);
    await allList(all, "agent-3", "alive");
    // On a busy machine it may have missed heartbeats before.
    const heard = all.map(({ events }) => events.length);
    agent.kill("SIGSTOP");
    await allList(all, "agent-3", "down");
    for (const [index, { events, options }] of all.entries()) {
      const changes = events
        .slice(heard[index])
        .flatMap((event) =>
          event.type === "member" && event.member.id === "agent-3" ? [event.member.link] : [],
        );
      // In between an agent may use another server, which knows it a moment later.
      expect([changes[0], changes.at(-1)], options.nodeId).toEqual(["suspect", "down"]);
    }
    agent.kill("SIGCONT");
    await allList(all, "agent-3", "alive");
  });

  it("has neither leader nor quorum left when two servers are gone", async () => {
    const { servers } = await form(cluster, 3, 0);
    const [first, second, last] = servers;
    first?.kill();
    await first?.mesh.stop();
    second?.kill();
    await second?.mesh.stop();
    await eventually(
      "the last knows no leader",
      () => last?.mesh.status().leaderId === null,
      () => states(servers),
    );
    expect(last?.mesh.status().quorum).toMatchObject({ held: false, have: 1, need: 2 });
    expect(() => last?.mesh.assertLeader()).toThrow(/not the current leader/);
    // At no time was an event about the quorum in conflict with its own count.
    for (const { events, options } of servers) {
      const changes = events.flatMap((event) => (event.type === "quorum" ? [event] : []));
      expect(changes.length).toBeGreaterThan(1);
      for (const { held, have, need } of changes) expect(held, options.nodeId).toBe(have >= need);
    }
  });

  it("counts a frozen voter as not reached within three heartbeats, though its link stays open", async () => {
    await cluster.reserve(3);
    const first = await cluster.server(1);
    const second = await cluster.server(2);
    const frozen = await cluster.serverProcess(3);
    const have = (): number => first.mesh.status().quorum.have;
    await eventually(
      "all three reach one another",
      () => have() === 3 && second.mesh.status().quorum.have === 3,
      () => states([first, second]),
    );
    frozen.kill("SIGSTOP");
    await eventually(
      "it counts as not reached",
      () => have() === 2,
      () => states([first, second]),
    );
    const { quorum, links } = first.mesh.status();
    expect(quorum).toMatchObject({ held: true, need: 2 });
    expect(quorum.voters.filter(({ reachable }) => reachable)).toHaveLength(2);
    expect(links.map(({ peer }) => peer)).toContain("server-3");
    frozen.kill("SIGCONT");
    await eventually("it is reached again", () => have() === 3);
  });
});
