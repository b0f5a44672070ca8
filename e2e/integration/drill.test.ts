import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../harness/cluster/cluster.ts";
import { type Program, startProgram, waitFor } from "../harness/cluster/program.ts";

describe("a drill", () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await startCluster({ servers: 1, agents: 2 });
  });
  afterAll(() => cluster?.stop());

  const drill = (...args: readonly string[]): Program => {
    const url = cluster.servers[0]?.url.replace("http", "ws");
    return startProgram("cli", ["drill", ...args], { RINGRIFT_SERVERS: `${url}/mesh` });
  };
  /** What must not change. Warnings may come and go on a busy machine. */
  async function standing(): Promise<unknown> {
    const status = await cluster.servers[0]?.status();
    const node = status?.nodes.find(({ id }) => id === "agent-2");
    return {
      needsAttention: /needs? attention/.test(status?.headline.title ?? ""),
      gate: status?.pipeline.state,
      takesWork: node?.state === "healthy" || node?.state === "degraded",
      gpus: node?.gpus,
    };
  }

  it("is an alert that begins and ends, and nothing else changes", async () => {
    await waitFor("two nodes that were checked", async () => {
      const status = await cluster.servers[0]?.status();
      const agents = status?.nodes.filter(({ role, state }) => role === "agent" && state !== "unknown");
      return agents?.length === 2 ? true : null;
    });
    const before = await standing();
    const run = drill("xid79", "--node", "agent-2", "--for", "20s");
    await waitFor("the alert", async () => (run.output().includes("is firing") ? true : null));
    expect(await standing()).toEqual(before);
    expect(await run.exited, run.output()).toBe(1);
    expect(run.output()).toContain(
      "No notification was delivered. No receivers are configured. Add one: ringrift notify add",
    );
    expect(run.output()).toMatch(
      /Injected fault "DRILL: GPU \S+ fell off the bus \(Xid 79\)" on agent-2.*Alert \w{10} is firing \(critical\).*resolved/s,
    );
    const told = (await cluster.servers[0]?.events())?.filter(({ data }) => data.kind === "drill");
    expect(told?.map(({ name }) => name)).toEqual(["ALERT_FIRING", "ALERT_RESOLVED"]);
  });

  it("is listed with the others, and a wrong name or node is refused", async () => {
    const list = drill();
    expect(await list.exited).toBe(0);
    expect(list.output()).toContain("xid79  a GPU falls off the bus");
    const wrong = drill("xid97");
    expect([await wrong.exited, wrong.output()]).toEqual([
      64,
      expect.stringContaining("Did you mean xid79?"),
    ]);
    const nowhere = drill("xid79", "--node", "agent-9");
    expect([await nowhere.exited, nowhere.output()]).toEqual([
      1,
      expect.stringContaining("Node agent-9 was not found"),
    ]);
  });
});
