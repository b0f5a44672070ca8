import { describe, expect, it } from "vitest";
import { seeded } from "../../test/seeded.ts";
import { SimulatedServers } from "../../test/simulated-servers.ts";

const calm = { loss: 0, slowestMs: 10 };

function formed(count = 3): SimulatedServers {
  const servers = new SimulatedServers(count, seeded(7), calm);
  servers.run(2_000);
  expect(servers.holders()).toHaveLength(1);
  return servers;
}

function holder(servers: SimulatedServers): SimulatedServers["servers"][number] {
  const [first] = servers.holders();
  if (first === undefined) throw new Error("no server leads");
  return first;
}

const epochOf = ({ state }: { state: { generation: number; term: number } }): [number, number] => [
  state.generation,
  state.term,
];

describe("servers that find no key of a leader", () => {
  it("elect one of them, and the others follow", () => {
    const servers = formed();
    const { id } = holder(servers);
    expect(servers.leaders()).toEqual([id, id, id]);
  });

  it("keep their leader while etcd answers", () => {
    const servers = formed();
    const before = holder(servers);
    servers.run(120_000, () => expect(servers.holders()).toEqual([before]));
  });
});

describe("a leader", () => {
  it("that was frozen past its lease does not lead when it continues, and never again with its old epoch", () => {
    const servers = formed();
    const before = holder(servers);
    const epoch = epochOf(before);
    before.frozenUntil = servers.now + 10_000;
    servers.run(servers.now + 9_999);
    const after = holder(servers);
    expect(after).not.toBe(before);
    servers.run(servers.now + 3_000, () => expect(servers.holders()).not.toContain(before));
    expect(epochOf(after)[1]).toBeGreaterThan(epoch[1]);
    expect(servers.leaders()).toEqual([after.id, after.id, after.id]);
  });

  it("that was frozen for a moment keeps its epoch", () => {
    const servers = formed();
    const before = holder(servers);
    const epoch = epochOf(before);
    before.frozenUntil = servers.now + 1_000;
    servers.run(servers.now + 3_000);
    expect([holder(servers), epochOf(before)]).toEqual([before, epoch]);
  });

  it("that resigns is replaced within a moment and never campaigns again", () => {
    const servers = formed();
    const before = holder(servers);
    servers.resign(before);
    expect(servers.holders()).toEqual([]);
    servers.run(servers.now + 200);
    expect(holder(servers)).not.toBe(before);
  });

  it("whose key was deleted by hand no longer leads, though its lease is valid", () => {
    const servers = formed();
    const [, term] = epochOf(holder(servers));
    servers.etcd.deleteLeader();
    servers.run(servers.now + 2_000);
    expect(epochOf(holder(servers))[1]).toBeGreaterThan(term);
  });

  it("that restarts waits until its old lease ends, and there is no leader meanwhile", () => {
    const servers = formed(1);
    const only = holder(servers);
    const [, term] = epochOf(only);
    servers.restart(only);
    servers.run(servers.now + 500);
    expect(servers.leaders()).toEqual([null]);
    servers.run(servers.now + 5_000);
    expect(epochOf(holder(servers))[1]).toBeGreaterThan(term);
  });
});

describe("an etcd that does not answer", () => {
  it("leaves the cluster without a leader when the lease ends, and with one again after it answers", () => {
    const servers = formed();
    const before = holder(servers);
    servers.silent = true;
    // 2.4 s on the slowest of the clocks.
    servers.run(servers.now + 2_400 / 0.92);
    expect(servers.holders()).toEqual([]);
    expect(servers.leaders()).toEqual([null, null, null]);
    servers.silent = false;
    servers.run(servers.now + 10_000);
    expect(servers.holders()).toHaveLength(1);
    expect(before.state.generation).toBe(2);
  });
});

describe("the generation", () => {
  it("rises when etcd lost its data, so that no epoch is used twice", () => {
    const servers = formed();
    const [generation] = epochOf(holder(servers));
    servers.etcd.wipe();
    servers.run(servers.now + 10_000);
    expect(epochOf(holder(servers))[0]).toBe(generation + 3);
    expect(new Set(servers.servers.map(({ state }) => state.generation)).size).toBe(1);
  });

  it("rises when etcd lost its data while every server was down", () => {
    const servers = formed();
    servers.etcd.wipe();
    for (const server of servers.servers) servers.restart(server);
    servers.run(servers.now + 10_000);
    expect(epochOf(holder(servers))[0]).toBe(5);
  });

  it("that another server has is written to etcd, and all servers take it", () => {
    const servers = formed();
    const [first] = servers.servers;
    if (first === undefined) throw new Error("no server");
    servers.hear(first, 8);
    servers.run(servers.now + 5_000);
    for (const server of servers.servers) expect(server.state.generation).toBe(8);
    expect(servers.holders()).toHaveLength(1);
  });
});

describe("with lost and late messages, frozen and restarted servers, and an emptied etcd", () => {
  const seeds = Array.from({ length: 60 }, (_, index) => index + 1);
  it.each(seeds)(
    "two servers never hold the lease at once, and a later leader has a higher epoch (seed %i)",
    (seed) => {
      const random = seeded(seed * 7_919);
      const servers = new SimulatedServers(3, random, { loss: 0.1 * random(), slowestMs: 400 * random() });
      let highest: [number, number, string] = [0, 0, ""];
      const check = (): void => {
        const holders = servers.holders();
        expect(holders.map(({ id }) => id).length).toBeLessThan(2);
        for (const server of holders) {
          const [generation, term] = epochOf(server);
          const rises = generation > highest[0] || (generation === highest[0] && term > highest[1]);
          const same = generation === highest[0] && term === highest[1] && server.id === highest[2];
          expect(rises || same, `${generation}.${term} of ${server.id} after ${highest}`).toBe(true);
          highest = [generation, term, server.id];
        }
      };
      for (let round = 0; round < 12; round += 1) {
        const server = servers.servers[Math.floor(random() * 3)];
        if (server === undefined) throw new Error("no server");
        const fault = random();
        if (fault < 0.3) server.frozenUntil = servers.now + random() * 8_000;
        else if (fault < 0.5) servers.restart(server);
        else if (fault < 0.7) servers.silent = !servers.silent;
        servers.run(servers.now + random() * 6_000, check);
      }
      servers.silent = false;
      servers.run(servers.now + 12_000, check);
      let led = false;
      servers.run(servers.now + 8_000, () => {
        check();
        led ||= servers.holders().length === 1;
      });
      expect(led, "a server leads once etcd connection restored").toBe(true);
    },
  );
});
