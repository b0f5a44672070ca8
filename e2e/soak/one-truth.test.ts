import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { startProgram, waitFor } from "../harness/cluster/program.ts";
import { random } from "../harness/faults/fuzz-random.ts";
import { Truth } from "../harness/faults/truth.ts";

/** With SYSTEM_TEST_LONG=1 it goes on for a quarter of an hour. */
const chaosMs = process.env.SYSTEM_TEST_LONG === "1" ? 900_000 : 60_000;

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

let cluster: Cluster;
beforeAll(async () => {
  const serverEnv = { RINGRIFT_EXPECTED_NODES: "5" };
  cluster = await startCluster({ servers: 3, agents: 5, proxied: true, serverEnv });
  for (const server of cluster.servers)
    await waitFor(`${server.id} to know five healthy nodes`, async () =>
      (await server.status()).headline.title === "All 5 nodes are usable" ? true : null,
    );
});
afterAll(async () => {
  await cluster?.stop();
});

function pick<Value>(list: readonly Value[]): Value {
  const value = list[Math.floor(random() * list.length)];
  if (value === undefined) throw new Error("nothing to pick from");
  return value;
}

// It runs alone: a server that gets too little time waits longer before it calls anyone down.
describe("three servers and five agents", { timeout: chaosMs + 120_000 }, () => {
  it("never say what is not true, while one after the other is killed, frozen, cut off or restarted", async () => {
    const { servers, agents } = cluster;
    const truth = new Truth(agents);
    const restart = async (member: Member, signal: NodeJS.Signals, downMs: number): Promise<void> => {
      // The host of an agent that was killed lives, and its last word counts on.
      await member.program.kill(signal);
      await pause(downMs);
      member.start();
    };
    const freeze = async (member: Member, ms: number): Promise<void> => {
      const isAgent = agents.includes(member);
      if (isAgent) truth.note(member.id, false);
      member.program.process.kill("SIGSTOP");
      await pause(ms);
      member.program.process.kill("SIGCONT");
      if (isAgent) truth.note(member.id, true);
    };
    const cut = async (server: Member, ms: number): Promise<void> => {
      const paths = servers
        .filter((other) => other !== server)
        .flatMap((other) => [cluster.path(server, other), cluster.path(other, server)]);
      for (const path of paths) path.hold();
      await pause(ms);
      for (const path of paths) path.heal();
    };
    const faults = [
      () => restart(pick(agents), "SIGKILL", 14_000),
      () => restart(pick(servers), "SIGKILL", 500),
      () => restart(pick(servers), "SIGTERM", 500),
      () => restart(pick(servers), "SIGTERM", 5_000),
      () => freeze(pick(agents), 25_000),
      () => freeze(pick(servers), 3_000),
      () => cut(pick(servers), 3_000),
      async () => void (await Promise.all(servers.map((server) => restart(server, "SIGKILL", 1_000)))),
    ];
    const wrongChecks: string[] = [];
    let isOver = false;
    const asking = (async () => {
      while (!isOver) {
        await truth.ask([...servers, ...agents]);
        await pause(100);
      }
    })();
    const checking = (async () => {
      const env = {
        RINGRIFT_SERVERS: servers.map(({ url }) => `${url.replace("http", "ws")}/mesh`).join(","),
      };
      while (!isOver) {
        const before = truth.dead;
        const check = startProgram("cli", ["check"], env);
        const code = await check.exited;
        const right = truth.dead === 0 ? [0, 1, 3] : [2, 3];
        if (before !== null && before === truth.dead && !right.includes(Number(code)))
          wrongChecks.push(`${truth.dead} agents are dead: ${code}, ${check.output()}`);
        await pause(2_000);
      }
    })();
    const endAt = performance.now() + chaosMs;
    while (performance.now() < endAt) {
      await pick(faults)();
      await pause(1_000 + random() * 9_000);
    }
    isOver = true;
    await Promise.all([asking, checking]);
    expect(wrongChecks).toEqual([]);
    const kinds = new Map(truth.result.wrong.map(({ by, says }) => [`${by}: ${says.slice(13)}`, says]));
    expect([...kinds].slice(0, 40)).toEqual([]);
    expect(truth.result.asked).toBeGreaterThan(500);
  });
});
