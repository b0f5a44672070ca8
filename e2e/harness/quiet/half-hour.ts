import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Sink, startSink } from "../alerts/sink.ts";
import { type Cluster, type Member, startCluster } from "../cluster/cluster.ts";
import { startCommand, waitFor } from "../cluster/program.ts";
import { type Heard, RealFaults, type Told } from "./real-faults.ts";
import { type HostFault, hostFaults, ordinaryTroubles, TroubledHost } from "./troubled-host.ts";

const now = (): number => Date.now() / 1000;
/** The disk of the machine that runs this is not its subject. */
const ofThisMachine = /^(disk_full|disk_filling|inodes_low)$/;
const recoverySeconds = 180;
/** What follows on a node within this time joins the message about what was before. */
const joinedSeconds = 61;

/** Three servers and four agents of ordinary hosts: ordinary trouble on three of them, and real faults on the last one. */
export async function runHalfHour(minutes: number, spareSeconds = 0): Promise<Heard> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-quiet-"));
  const hosts: TroubledHost[] = [];
  const sink = await startSink();
  const cluster = await startCluster({
    servers: 3,
    agents: 4,
    proxied: true,
    hostOf: (id, root) => {
      const host = new TroubledHost(root, id);
      hosts.push(host);
      return host;
    },
  });
  try {
    const campaign = new Campaign(cluster, hosts, sink, new RealFaults(spareSeconds));
    await campaign.prepare();
    const end = now() + minutes * 60;
    await Promise.all([campaign.makeTrouble(end, join(folder, "checkpoint")), campaign.makeFaults(end)]);
    return await campaign.heard();
  } finally {
    await cluster.stop();
    sink.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

class Campaign {
  readonly #cluster: Cluster;
  readonly #hosts: readonly TroubledHost[];
  readonly #sink: Sink;
  readonly #faults: RealFaults;
  /** What was done when, for those who look for the cause of an alert. */
  readonly #done: { readonly at: number; readonly what: string }[] = [];

  constructor(cluster: Cluster, hosts: readonly TroubledHost[], sink: Sink, faults: RealFaults) {
    this.#faults = faults;
    this.#cluster = cluster;
    this.#hosts = hosts;
    this.#sink = sink;
  }

  async prepare(): Promise<void> {
    await waitFor("a receiver", async () => {
      const answer = await fetch(`${this.#cluster.servers[0]?.url}/v1/receivers`, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ type: "webhook", target: this.#sink.url }),
      });
      return answer.ok ? true : null;
    });
    for (const agent of this.#cluster.agents) await this.#recovery(agent);
  }

  /** Ordinary trouble, one after the other. @param checkpoint a file that is written meanwhile */
  async makeTrouble(end: number, checkpoint: string): Promise<void> {
    const calm = this.#cluster.agents.slice(0, -1);
    const ofHosts = Object.entries(ordinaryTroubles).map(([name, trouble]) => {
      const happen = async (_: Member, host: TroubledHost): Promise<void> => {
        trouble.begin(host);
        await sleep(trouble.seconds * 1000);
        trouble.end(host);
      };
      return [name, happen] as const;
    });
    const troubles = [...ofHosts, ...Object.entries(troublesOfPrograms(this.#cluster, calm, checkpoint))];
    for (let turn = 0; now() < end; turn += 1) {
      const [name, happen] = troubles[turn % troubles.length] ?? [];
      // In each round, every trouble comes to another host.
      const place = (turn + Math.floor(turn / troubles.length)) % calm.length;
      const [agent, host] = [calm[place], this.#hosts[place]];
      if (name === undefined || happen === undefined || agent === undefined || host === undefined) return;
      this.#note(`${name} (${agent.id})`);
      await happen(agent, host);
      await sleep(2000);
    }
  }

  /** Real faults of the last host, one after the other. Each is repaired once people know of it. */
  async makeFaults(end: number): Promise<void> {
    const [agent, host] = [this.#cluster.agents.at(-1), this.#hosts.at(-1)];
    if (agent === undefined || host === undefined) throw new Error("there are no agents");
    const faults = Object.entries({ ...hostFaults, ...faultOfProgram(agent) });
    for (let turn = 0; ; turn += 1) {
      const [name, fault] = faults[turn % faults.length] ?? [];
      if (name === undefined || fault === undefined || now() + fault.withinSeconds > end) return;
      const { kinds, withinSeconds } = fault;
      this.#note(`${name} (${agent.id})`);
      const real = this.#faults.begin({ name, nodes: [agent.id], kinds, withinSeconds, from: now() });
      fault.begin(host);
      const look = async (): Promise<number | null> =>
        this.#messages().find((told) => told.at >= real.from && this.#faults.explain(told))?.at ?? null;
      real.toldAt = await waitFor("a message", look, undefined, 3000 * withinSeconds).catch(() => null);
      // All that belongs to it comes within a few seconds.
      await sleep(5000);
      fault.end(host);
      this.#note(`${name}: repaired`);
      if (now() > end) return;
      await this.#recovery(agent);
      real.until = now();
      await sleep(Math.max(0, Math.min(end, (real.toldAt ?? 0) + joinedSeconds) - now()) * 1000);
    }
  }

  async heard(): Promise<Heard> {
    // The last alerts are told a little later.
    await sleep(5000);
    const alerts = await this.#events("ALERT_FIRING");
    const describe = (told: Told): string => this.#describe(told);
    return {
      falseAlerts: alerts.filter((told) => !this.#faults.takeAlert(told)).map(describe),
      falseMessages: this.#messages()
        .filter((told) => !this.#faults.explain(told))
        .map(describe),
      pauses: (await this.#events("PIPELINE_PAUSED")).map(describe),
      late: this.#faults.late(),
      faults: this.#faults.all,
    };
  }

  /** Messages about what begins or gets worse. */
  #messages(): readonly Told[] {
    return this.#sink.calls.flatMap(({ text, at }) => {
      const { data } = JSON.parse(text) as {
        readonly data: Pick<Told, "node" | "kind"> & { readonly reason: string; readonly title: string };
      };
      const { reason, node, kind, title } = data;
      if (reason === "over" || reason === "reminder" || ofThisMachine.test(kind)) return [];
      return [{ at: (performance.timeOrigin + at) / 1000, node, kind, text: title }];
    });
  }

  async #events(name: string): Promise<readonly Told[]> {
    const answer = await fetch(`${this.#cluster.servers[0]?.url}/v1/events?name=${name}`);
    const { events } = (await answer.json()) as {
      readonly events: readonly {
        readonly time: number;
        readonly data: { nodeId?: string; kind?: string; summary?: string; reasons?: readonly string[] };
      }[];
    };
    return events
      .map(({ time, data: { nodeId = null, kind = name, summary, reasons = [] } }) => ({
        at: time,
        node: nodeId,
        kind,
        text: summary ?? reasons.join(", "),
      }))
      .filter(({ kind }) => !ofThisMachine.test(kind));
  }

  async #recovery(agent: Member): Promise<void> {
    const isHealthy = async (server: Member): Promise<boolean> =>
      (await server.status()).nodes.find(({ id }) => id === agent.id)?.state === "healthy";
    // One of the servers may be away.
    const look = async (): Promise<true | null> =>
      (await Promise.any(this.#cluster.servers.map(isHealthy))) ? true : null;
    await waitFor(`${agent.id} to be healthy`, look, undefined, recoverySeconds * 1000);
  }

  #note(what: string): void {
    this.#done.push({ at: now(), what });
  }

  #describe({ at, node, kind, text }: Told): string {
    const before = this.#done
      .filter((each) => each.at <= at)
      .slice(-4)
      .map((each) => `${Math.round(at - each.at)} s after "${each.what}"`);
    return `${node ?? "cluster"}: ${kind}: ${text}; ${before.join(", ")}`;
  }
}

type Happen = (agent: Member) => Promise<void>;

/** What happens to agents, servers and their network. */
function troublesOfPrograms(
  { servers, path }: Cluster,
  agents: readonly Member[],
  checkpoint: string,
): Readonly<Record<string, Happen>> {
  const restart = async (member: Member, signal: NodeJS.Signals = "SIGTERM"): Promise<void> => {
    await member.program.kill(signal);
    await sleep(1000);
    member.start();
  };
  return {
    "an agent is upgraded": (agent) => restart(agent),
    "an agent is killed and started again": (agent) => restart(agent, "SIGKILL"),
    "agents are upgraded together on busy hosts": async () => {
      const busy = ["sh", ["-c", "while :; do :; done"]] as const;
      const writer = [
        "dd",
        ["if=/dev/zero", `of=${checkpoint}`, "bs=1M", "count=4000", "oflag=dsync"],
      ] as const;
      const load = [busy, busy, writer].map(([command, words]) => startCommand(command, words, {}));
      await Promise.all(agents.map((agent) => restart(agent)));
      await sleep(20_000);
      await Promise.all(load.map((program) => program.kill("SIGKILL")));
    },
    "an agent stands still for 8 s": async ({ program }) => {
      program.process.kill("SIGSTOP");
      await sleep(8000);
      program.process.kill("SIGCONT");
    },
    // Of one host at a time: what is away three times in 10 minutes is no ordinary trouble.
    "the network of a host is away for 8 s": async (agent) => {
      const paths = servers.map((server) => path(agent, server));
      for (const each of paths) each.hold();
      await sleep(8000);
      for (const each of paths) each.heal();
    },
    "servers are upgraded one by one": async () => {
      for (const server of servers) {
        await restart(server);
        await sleep(5000);
      }
    },
  };
}

/** Real faults that only real processes can have. */
function faultOfProgram({ program }: Member): Readonly<Record<string, HostFault>> {
  return {
    "a host is not responding": {
      kinds: /^node_/,
      withinSeconds: 20,
      begin: () => program.process.kill("SIGSTOP"),
      end: () => program.process.kill("SIGCONT"),
    },
  };
}
