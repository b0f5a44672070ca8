import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Sink, startSink } from "../harness/alerts/sink.ts";
import { agreedLeader } from "../harness/cluster/agreement.ts";
import { type Cluster, type Member, startCluster } from "../harness/cluster/cluster.ts";
import { buildHastyPrograms } from "../harness/cluster/hasty-programs.ts";
import { startCommand, startProgram, todaysPrograms } from "../harness/cluster/program.ts";
import { FaultProxy } from "../harness/faults/fault-proxy.ts";
import { type EtcdCluster, startEtcd } from "../harness/services/etcd.ts";

/** The delay of the `no_leader` notification. */
const leaderlessSeconds = 15;
const hasty = await buildHastyPrograms({ "packages/notify/src/plan/outage.ts": { leaderlessSeconds } });
const soon = { timeout: 90_000, interval: 500 };
const wrongAdvice =
  /servers reset|servers that are down|Start the other|voters reachable|quorum \d of|majority/;

let etcd: EtcdCluster;
let cluster: Cluster;
let sink: Sink;
/** The first server's path to etcd. */
let proxy: FaultProxy;
let etcdUrl: string;
let first: Member;
let second: Member;
let third: Member;
let agent: Member;

beforeAll(async () => {
  [etcd, sink] = [await startEtcd(1), await startSink()];
  etcdUrl = etcd.members[0]?.url ?? "";
  proxy = new FaultProxy(Number(new URL(etcdUrl).port));
  await proxy.listen();
  const endpointOf = (id: string): string => (id === "server-1" ? `http://127.0.0.1:${proxy.port}` : etcdUrl);
  cluster = await startCluster({
    servers: 3,
    agents: 1,
    programs: (id) => (id === "agent-1" ? todaysPrograms : hasty.programs),
    ownEnv: (id) =>
      id === "agent-1" ? {} : { RINGRIFT_ELECTOR: "etcd", RINGRIFT_ETCD_ENDPOINTS: endpointOf(id) },
  });
  [first, second, third, agent] = [...cluster.servers, ...cluster.agents] as [Member, Member, Member, Member];
  await agreedLeader([...cluster.servers, agent], cluster.servers);
  await cli(first, "notify", "add", "webhook", sink.url);
  await cli(first, "notify", "test", "webhook");
  expect(sink.calls).toHaveLength(1);
});
afterAll(async () => {
  await cluster?.stop();
  await proxy?.close();
  await etcd?.stop();
  sink?.close();
  hasty.remove();
});

/** The output without line wrapping. */
async function cli({ url }: Member, ...args: string[]): Promise<string> {
  const program = startProgram("cli", [...args, "--server", url], {});
  await program.exited;
  return program.output().replace(/\s+/g, " ");
}

/** Returns a function that lists the notifications sent from now on. */
function watchNotifications(): () => string[] {
  const { length } = sink.calls;
  return () => sink.calls.slice(length).map(({ text }) => text);
}

async function restartWithoutEtcd(server: Member): Promise<void> {
  await server.program.kill("SIGTERM");
  server.start({ RINGRIFT_ELECTOR: undefined, RINGRIFT_ETCD_ENDPOINTS: undefined });
}

// The steps build on one another.
describe("status with etcd", { timeout: 240_000 }, () => {
  it("names the backend and tolerates the loss of all servers but one", async () => {
    const summary = "etcd reachable, 3 of 3 servers connected, can lose";
    await expect.poll(() => cli(second, "status", "--all"), soon).toContain(`${summary} 2`);
    await expect.poll(() => cli(agent, "status", "--all"), soon).toContain(`${summary} up to 2`);
    for (const command of ["leader", "servers"])
      expect(await cli(second, command)).toMatch(/has been reachable for .* can lose 2 servers/);
  });

  it("shows a server that is cut off from etcd, without a no_leader notification", async () => {
    const sent = watchNotifications();
    proxy.hold("out", "back");
    for (const server of [first, second])
      await expect.poll(() => cli(server, "status"), soon).toContain("server-1 cannot use etcd");
    await expect.poll(() => cli(first, "status"), soon).toContain("Alerting continues under leader");
    const pastDelay = sleep((leaderlessSeconds + 3) * 1000);
    expect(await cli(second, "status", "--all")).toContain("(1 without etcd), can lose 1");
    await pastDelay;
    proxy.heal();
    await agreedLeader(cluster.servers, cluster.servers);
    expect(sent()).toEqual([]);
  });

  it("blames etcd for an etcd outage, with one notification and one resolution", async () => {
    const sent = watchNotifications();
    await etcd.members[0]?.program.kill("SIGKILL");
    await expect
      .poll(() => cli(second, "status"), soon)
      .toContain("The cluster has no leader: etcd is unreachable");
    const outputs = [await (await fetch(`${second.url}/ready`)).text()];
    for (const command of ["status", "leader", "servers", "check"]) outputs.push(await cli(second, command));
    for (const output of outputs) {
      expect(output).toContain(`etcd at ${etcdUrl} has been unreachable for`);
      expect(output).toContain("status queries still work");
      expect(output).not.toMatch(wrongAdvice);
    }
    expect(await cli(agent, "status")).toContain("the servers cannot use etcd");
    expect(await cli(second, "servers", "reset")).toContain("does not apply to etcd");
    await expect.poll(sent, soon).not.toEqual([]);
    await sleep(5000);
    etcd.members[0]?.start();
    await expect.poll(() => sent().join(), soon).toContain("RESOLVED");
    await sleep(5000);
    expect(sent()).toEqual([
      expect.stringMatching(/CRITICAL.*etcd is unreachable/),
      expect.stringMatching(/RESOLVED.*etcd is unreachable/),
    ]);
    expect(sent().join()).not.toMatch(wrongAdvice);
  });

  it("distinguishes an etcd that denies access from an unreachable one", async () => {
    const options = ["--endpoints", etcdUrl, "--dial-timeout=60s", "--command-timeout=60s"];
    const etcdctl = async (...args: string[]): Promise<void> =>
      expect(await startCommand("etcdctl", [...options, ...args], {}).exited).toBe(0);
    await etcdctl("user", "add", "root:secret");
    await etcdctl("auth", "enable");
    await expect
      .poll(() => cli(second, "status"), soon)
      .toMatch(/no leader: etcd is denying access.*RINGRIFT_ETCD_USERNAME/);
    await etcdctl("--user", "root:secret", "auth", "disable");
    await agreedLeader(cluster.servers, cluster.servers);
  });

  it("shows why a server is waiting while the others have a leader", async () => {
    await restartWithoutEtcd(first);
    await expect
      .poll(() => cli(first, "leader"), soon)
      .toMatch(/this server has no leader: server-1 is waiting.*Alerting continues/);
    expect((await first.status()).faults.map(({ kind }) => kind)).toEqual(["server_differs"]);
  });

  it("sends one notification with the reason when all running servers are waiting", async () => {
    const sent = watchNotifications();
    await third.program.kill("SIGTERM");
    await restartWithoutEtcd(second);
    await expect.poll(sent, soon).not.toEqual([]);
    await sleep(10_000);
    await restartWithoutEtcd(third);
    await expect.poll(() => sent().join(), soon).toContain("RESOLVED");
    await sleep(5000);
    expect(sent()).toEqual([
      expect.stringMatching(/CRITICAL.*server-1 is waiting/),
      expect.stringContaining("RESOLVED"),
    ]);
    expect(await cli(first, "status", "--all")).toContain("built-in election, quorum 3 of 3, can lose 1");
  });
});
