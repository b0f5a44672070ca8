import { describe, expect, it } from "vitest";
import { tellOfFlapping } from "../harness/alerts/flapping-check.ts";
import { VirtualReceivers, VirtualServer, VirtualTime } from "../harness/cluster/virtual-servers.ts";

const half = (): number => 0.5;
const everyone = (): boolean => true;

/** Servers in virtual time that hear of the nodes once in `stepSeconds`. */
function cluster(ids: readonly string[], agents: readonly string[]): Cluster {
  const time = new VirtualTime();
  const receivers = new VirtualReceivers(time, half, everyone);
  const servers = ids.map((id) => new VirtualServer(id, time, receivers, agents));
  for (const server of servers) {
    server.others = servers.filter((other) => other !== server);
    server.follow("a");
  }
  return { time, receivers, servers };
}

interface Cluster {
  readonly time: VirtualTime;
  readonly receivers: VirtualReceivers;
  readonly servers: readonly VirtualServer[];
}

it("People are told that a fault is back, and then no more while it comes and goes 20 times", async () => {
  const shown = await tellOfFlapping(120);
  expect(shown.map(({ title }) => title)).toEqual(
    ["CRITICAL", "RESOLVED", "CRITICAL"].map((word) => expect.stringMatching(`^${word} gpu-1: GPU 5`)),
  );
});

describe("people are told once", () => {
  it("of 2,000 nodes that stop at once, with the count and five of their names", async () => {
    const agents = Array.from({ length: 2000 }, (_, index) => `gpu-${index}`);
    const { time, receivers, servers } = cluster(["a"], agents);
    const silent = new Set(agents);
    for (let second = 0; second < 40; second += 1)
      time.at(second, () => servers[0]?.hear([], second < 2 ? new Set() : silent));
    await time.run();
    expect(receivers.chat.map(({ title }) => title)).toEqual([
      expect.stringMatching(/^CRITICAL c: 2000 nodes went down together/),
    ]);
    expect(receivers.chat[0]?.text).toMatch(/Currently down: (gpu-\d+, ){4}gpu-\d+ and 1995 more/);
  });

  it("that there is no leader for an hour, and hear afterwards what happened meanwhile", async () => {
    const { time, receivers, servers } = cluster(["a", "b"], ["gpu-1"]);
    const [a, b] = servers;
    if (a === undefined || b === undefined) throw new Error("no servers");
    const hear = (from: number, to: number, faulty: readonly string[]): void => {
      for (let second = from; second < to; second += 1) {
        time.at(second, () => a.hear(faulty));
        time.at(second + 0.5, () => b.hear(faulty));
      }
    };
    hear(0, 20, []);
    time.at(20, () => {
      for (const server of servers) server.follow(null);
    });
    hear(20, 600, []);
    hear(600, 3900, ["gpu-1"]);
    time.at(3620, () => {
      for (const server of servers) server.follow("b");
    });
    await time.run();
    const shown = receivers.chat.map(
      ({ title, isMarked }) => `${title.split(",")[0]}${isMarked ? " (repeat)" : ""}`,
    );
    expect(shown.toSorted()).toEqual([
      "CRITICAL c: the cluster has no leader",
      "CRITICAL c: the cluster has no leader (repeat)",
      "CRITICAL gpu-1: GPU 5 fell off the bus (Xid 79)",
      "RESOLVED c: the cluster has no leader",
      "RESOLVED c: the cluster has no leader (repeat)",
    ]);
  });
});
