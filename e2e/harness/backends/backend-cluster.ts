import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import { inflateView } from "@ringrift/mesh/internal";
import type { ReceiverList, ServersAnswer } from "@ringrift/protocol/internal";
import { expect, vi } from "vitest";
import { type Sink, startSink } from "../alerts/sink.ts";
import { agreedLeader } from "../cluster/agreement.ts";
import { type Cluster, type ClusterPlan, type Member, startCluster } from "../cluster/cluster.ts";
import { startProgram } from "../cluster/program.ts";
import type { EtcdCluster } from "../services/etcd.ts";
import { LeaderWatch } from "./leader-watch.ts";
import { addSilence, alertRecord, call, firingAlerts, recordsOn } from "./records.ts";

/** Null is the built-in election. */
export type Backend = EtcdCluster | null;

export interface Notification {
  readonly node: string | null;
  readonly kind: string;
  readonly reason: string;
  readonly title: string;
}

export function eventually<T>(check: () => T | Promise<T>): Promise<T> {
  return vi.waitFor(check, { interval: 100 });
}

export function settingsFor(backend: Backend): Record<string, string | undefined> {
  return backend
    ? etcdSettings(backend)
    : { RINGRIFT_ELECTOR: undefined, RINGRIFT_ETCD_ENDPOINTS: undefined };
}

function etcdSettings({ members }: EtcdCluster): Record<string, string> {
  return { RINGRIFT_ELECTOR: "etcd", RINGRIFT_ETCD_ENDPOINTS: members.map(({ url }) => url).join(",") };
}

export function stateDirectory({ dataDir, id }: Member): string {
  return join(dataDir, "health-server", id);
}

function savedDeliveryState(server: Member, node: string): string | undefined {
  const { deflatedView = "" } = JSON.parse(
    readFileSync(join(stateDirectory(server), "cluster.json"), "utf8"),
  );
  return inflateView(Buffer.from(deflatedView, "base64"))?.notifications.find((each) => each.node === node)
    ?.deliveries[0]?.state;
}

export async function kill(
  members: readonly Pick<Member, "program">[],
  signal: NodeJS.Signals = "SIGKILL",
): Promise<void> {
  await Promise.all(members.map(({ program }) => program.kill(signal)));
}

/**
 * A cluster that knows which records it must hold, and observes its leaders and notifications.
 * agent-1 has the open alert, agent-2 has the acknowledged one, and agent-3 is retired and stopped.
 */
export class BackendCluster {
  /** The expected server list. */
  servers: readonly Member[];
  readonly agents: readonly Member[];
  /** The expected result of `recordsOn`. */
  readonly records: Set<string> = new Set();
  readonly leaders: LeaderWatch = new LeaderWatch();
  /** Removed by `stop`. */
  readonly directory: string;
  readonly #cluster: Cluster;
  readonly #webhook: Sink;
  readonly #gpuHost: TrainingHost;
  #changes = 0;

  static async start(backend: Backend, plan: Partial<ClusterPlan> = {}): Promise<BackendCluster> {
    const directory = mkdtempSync(join(tmpdir(), "ringrift-backend-"));
    const checks = join(directory, "checks.yaml");
    writeFileSync(
      checks,
      'checks: [{name: fabric, command: [sh, -c, "exit 2"], confirmRuns: 1, severity: critical}]',
    );
    const hosts: TrainingHost[] = [];
    const cluster = await startCluster({
      servers: 3,
      agents: 3,
      serverEnv: backend ? etcdSettings(backend) : {},
      ownEnv: (id) => (id === "agent-2" ? { RINGRIFT_CHECKS_FILE: checks } : {}),
      hostOf: (name, root) => {
        const host = new TrainingHost(root, { name, gpus: name === "agent-1" ? 2 : 0, processes: 0 });
        hosts.push(host);
        return host;
      },
      ...plan,
    });
    return new BackendCluster(cluster, await startSink(), hosts[0] as TrainingHost, directory);
  }

  private constructor(cluster: Cluster, webhook: Sink, gpuHost: TrainingHost, directory: string) {
    this.servers = cluster.servers;
    this.agents = cluster.agents.slice(0, 2);
    this.directory = directory;
    this.#cluster = cluster;
    this.#webhook = webhook;
    this.#gpuHost = gpuHost;
    for (const server of this.servers) this.leaders.add(server);
  }

  /** Creates a receiver, a silence, a retirement and an acknowledgement. */
  async createRecords(): Promise<void> {
    const server = await this.leader();
    const post = (path: string, body: object): Promise<unknown> =>
      eventually(() => call(server, "POST", path, body));
    await post("/v1/receivers", { type: "webhook", name: "on-call", target: this.#webhook.url });
    await eventually(() => addSilence(server, "first"));
    await post("/v1/nodes/agent-3/retire", { reason: "returned to the vendor" });
    await kill(this.#cluster.agents.slice(2));
    const alert = await this.#notifiedAlert(server, "agent-2", this.servers);
    await post(`/v1/alerts/${alert}/ack`, { by: "ada" });
    this.records
      .add("receiver on-call")
      .add("silence first")
      .add("retirement agent-3")
      .add(`acknowledgement ${alert}`);
  }

  /** Loses a GPU, and waits for the notification. */
  async raiseAlert(among: readonly Member[] = this.servers): Promise<void> {
    const server = await this.leader(among);
    await eventually(async () =>
      expect((await server.status()).nodes.find(({ id }) => id === "agent-1")?.state).toBe("healthy"),
    );
    this.#gpuHost.begin("lost", [1]);
    await this.#notifiedAlert(server, "agent-1", among);
  }

  async #notifiedAlert(server: Member, node: string, among: readonly Member[]): Promise<string> {
    return await eventually(async () => {
      const alert = (await firingAlerts(server)).find((each) => each.node === node);
      // A notification that is still in flight at a leader change is resent by design.
      if (alert?.told?.[0]?.state !== "told") throw new Error(`No alert of ${node} was notified.`);
      // So is one whose delivery the killed servers had not saved yet.
      for (const member of among) expect(savedDeliveryState(member, node), member.id).toBe("told");
      this.records.add(alertRecord(alert));
      return alert.id;
    });
  }

  /** Waits until these servers and the agents follow one of these servers. */
  async leader(among: readonly Member[] = this.servers): Promise<Member> {
    const { id } = await agreedLeader([...among, ...this.agents], among);
    return among.find((server) => server.id === id) as Member;
  }

  without(...excluded: readonly Member[]): Member[] {
    return this.servers.filter((server) => !excluded.includes(server));
  }

  /** Saves another silence, through a follower if there is one. */
  async change(among: readonly Member[] = this.servers): Promise<void> {
    const leader = await this.leader(among);
    this.#changes += 1;
    const id = `change${this.#changes}`;
    await eventually(() => addSilence(among.find((server) => server !== leader) ?? leader, id));
    this.records.add(`silence ${id}`);
  }

  /** Makes a change first, because a server could otherwise answer from a copy that the backend has lost. */
  async expectIntact(among: readonly Member[] = this.servers): Promise<void> {
    await this.change(among);
    await this.expectRecords(among);
    expect(this.leaders.twoLeadersMs(), this.leaders.timeline()).toBe(0);
  }

  async expectRecords(among: readonly Member[]): Promise<void> {
    for (const server of among)
      await eventually(async () =>
        expect(await recordsOn(server), server.id).toEqual([...this.records].sort()),
      );
  }

  /** Servers list exactly `servers`, and agents know the same voters. */
  async expectServerList(): Promise<void> {
    await eventually(async () => {
      for (const server of this.servers) {
        const { servers } = await call<ServersAnswer>(server, "GET", "/v1/servers");
        const listed = servers.filter(({ isListed }) => isListed);
        expect(listed.map(({ name }) => name).sort(), server.id).toEqual(
          this.servers.map(({ id }) => id).sort(),
        );
      }
      const voters = await Promise.all(
        [...this.servers, ...this.agents].map(
          async (member) => (await member.status()).cluster.quorum.voters,
        ),
      );
      expect(voters).toEqual(voters.map(() => voters[0]));
    });
  }

  /** Proves that the receiver still has its address. */
  async expectDelivery(): Promise<void> {
    const before = this.#webhook.calls.length;
    await call<ReceiverList>(await this.leader(), "POST", "/v1/receivers/on-call/test", {});
    expect(this.#webhook.calls.length).toBeGreaterThan(before);
  }

  notifications(): Notification[] {
    return this.#webhook.calls.map(({ text }) => {
      const { node, kind, reason, title } = (JSON.parse(text) as { data: Notification }).data;
      return { node, kind, reason, title };
    });
  }

  /** Each of the two alerts was notified once, and never as resolved. */
  expectNoRepeats(): void {
    const sent = this.notifications().filter(({ node }) => node?.startsWith("agent-"));
    const evidence = `${JSON.stringify(this.#webhook.calls)}\n${this.leaders.timeline()}`;
    expect(sent.map(({ node, reason }) => `${node} ${reason}`).sort(), evidence).toEqual([
      "agent-1 new",
      "agent-2 new",
    ]);
  }

  /** Starts a server with the original backend, whose settings list only the original servers. */
  async startServer(id: string): Promise<Member> {
    const server = await this.#cluster.furtherServer(id);
    this.servers = [...this.servers, server];
    this.leaders.add(server);
    await eventually(server.status);
    return server;
  }

  /** Runs `ringrift servers ...` on the leader of these servers, until no earlier change is in the way. */
  async changeServers(among: readonly Member[], ...args: readonly string[]): Promise<void> {
    await eventually(async () => {
      const cli = startProgram("cli", ["servers", ...args, "--server", (await this.leader(among)).url], {});
      expect(await cli.exited, cli.output()).toBe(0);
    });
  }

  /** The end of each server's log, and the notifications. */
  logs(): string {
    const logs = this.servers.map(({ id, program }) => `${id}:\n${program.output().slice(-4000)}`);
    return [...logs, JSON.stringify(this.notifications())].join("\n");
  }

  async stop(): Promise<void> {
    this.leaders.stop();
    await this.#cluster.stop();
    this.#webhook.close();
    rmSync(this.directory, { recursive: true });
  }
}
