import type { StatusDocument } from "@ringrift/protocol";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Member } from "../harness/cluster/cluster.ts";
import {
  ask,
  type BadCluster,
  firingAlerts,
  savedView,
  startBadCluster,
} from "../harness/fleet/bad-nodes.ts";

const nodes = 3_000;
const rarely = { interval: 1_000 };

/** An alert that was lost and began anew has another id. */
async function idsOf(server: Member): Promise<string> {
  const ids = (await firingAlerts(server)).map(({ id }) => id).sort();
  return `${ids.length} alerts: ${ids.join(" ")}`;
}

// The steps build on one another.
describe("of 3,000 bad nodes", () => {
  let bad: BadCluster;
  let ids: string;
  const knowsAll = (server: Member): Promise<void> =>
    expect.poll(async () => (await idsOf(server)) === ids, rarely).toBe(true);
  beforeAll(async () => {
    bad = await startBadCluster(nodes);
    ids = await idsOf(bad.leader);
  });
  afterAll(() => bad?.cluster.stop());

  it("every server knows all, and gives the same first line", async () => {
    expect(ids).toMatch(/^3000 alerts/);
    for (const server of bad.others) {
      await knowsAll(server);
      await expect.poll(() => savedView(server).nodes, rarely).toBe(nodes);
    }
    const titles = async (): Promise<number> => {
      const all = await Promise.all(bad.cluster.servers.map((each) => ask<StatusDocument>(each, "/status")));
      return new Set(all.map(({ headline }) => headline.title)).size;
    };
    await expect.poll(titles, rarely).toBe(1);
  });

  it("the next leader goes on with the same alerts", async () => {
    await bad.leader.program.kill("SIGKILL");
    for (const server of bad.others) {
      const isTakenOver = async (): Promise<boolean> => {
        const { alerts } = await ask<StatusDocument>(server, "/status");
        // Only the next leader can have opened it.
        return alerts.some(({ kind, node }) => kind === "server_down" && node === bad.leader.id);
      };
      await expect.poll(isTakenOver, rarely).toBe(true);
      expect(await idsOf(server)).toBe(ids);
    }
  });

  it("a server that starts alone after a crash knows them from its file", async () => {
    await bad.agents.kill("SIGKILL");
    for (const { program } of bad.others) await program.kill("SIGKILL");
    const [, server] = bad.others;
    server.start();
    await knowsAll(server);
  });
});
