import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { agreedLeader, compareEpochs } from "../harness/cluster/agreement.ts";
import type { Cluster, Member } from "../harness/cluster/cluster.ts";
import type { Observers } from "../harness/cluster/observers.ts";
import { startWatchedCluster } from "../harness/cluster/watched-cluster.ts";

let cluster: Cluster;
let all: readonly Member[];
let observers: Observers;
beforeAll(async () => {
  ({ cluster, all, observers } = await startWatchedCluster({ servers: 5, agents: 1 }));
});
afterAll(async () => {
  await cluster?.stop();
});

describe("five servers that are restarted one after the other", () => {
  it("change their leader only with the leader's own restart, once, and nobody is ever down", async () => {
    let before = await agreedLeader(all, cluster.servers);
    const earlierLogs: string[] = [];
    for (const server of cluster.servers) {
      expect(await server.program.kill("SIGTERM")).toBe(0);
      earlierLogs.push(`${server.id} before its restart:\n${server.program.output()}`);
      server.start();
      observers.listen(server);
      const after = await agreedLeader(all, cluster.servers);
      await observers.everyoneAlive();
      if (server.id === before.id) {
        expect(compareEpochs(after.epoch, before.epoch), `${before.epoch} then ${after.epoch}`).toBe(1);
        expect(after.id).not.toBe(before.id);
      } else expect(after).toEqual(before);
      before = after;
    }
    expect(observers.termsWithTwoLeaders()).toEqual([]);
    const logs = all.map(({ id, program }) => `${id}:\n${program.output()}`);
    expect(observers.takeDowns(), [...earlierLogs, ...logs].join("\n")).toEqual([]);
  });
});
