import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { allAgree, allList, allSee, form } from "../test/formed-cluster.ts";
import { LocalCluster } from "../test/local-cluster.ts";

const hourMs = 3_600_000;
let cluster: LocalCluster;
beforeEach(() => {
  cluster = new LocalCluster();
});
afterEach(() => cluster.close());

describe("a node whose clock is an hour behind when it starts again", () => {
  it("is listed as alive by all, and stays so", async () => {
    const { all } = await form(cluster, 3, 1);
    const agent = cluster.agentProcess(2);
    await allList(all, "agent-2", "alive");
    agent.kill("SIGKILL");
    await allList(all, "agent-2", "down");
    cluster.agentProcess(2, -hourMs);
    await allList(all, "agent-2", "alive");
    // No server may go back to the number that it was shown first.
    await new Promise((resolve) => {
      setTimeout(resolve, 1_500);
    });
    expect(allSee(all, "agent-2", "alive")).toBe(true);
  });

  it("votes again, where it is a server: the other one needs it for a quorum", async () => {
    await cluster.reserve(3);
    const behind = await cluster.serverProcess(1);
    const other = await cluster.server(2);
    const rest = [other, await cluster.agent(1)];
    await allAgree(rest);
    behind.kill("SIGKILL");
    await allList(rest, "server-1", "suspect");
    await cluster.serverProcess(1, -hourMs);
    await allList(rest, "server-1", "alive");
    await allAgree(rest);
  });
});
