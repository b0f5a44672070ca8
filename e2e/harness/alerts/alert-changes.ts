import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type AlertRow, createFault, type FaultKind } from "@ringrift/protocol";
import type { AlertList, EventList, LeaderAnswer } from "@ringrift/protocol/internal";
import { type Cluster, type Member, startCluster } from "../cluster/cluster.ts";
import { MeshAgent } from "../cluster/mesh-agent.ts";
import { waitFor } from "../cluster/program.ts";

interface AlertPlan {
  readonly alerts: number;
  /** How many of them an operator acknowledges first. */
  readonly acknowledged: number;
  /** How often the leader ends. */
  readonly changes: number;
}

/** What became of open alerts while one leader followed the other. */
export interface AlertChanges {
  readonly alerts: number;
  readonly acknowledged: number;
  readonly leaderChanges: number;
  /** Alerts that a server did not list, or with another `since` or other marks than at first, each with what was different. */
  readonly changed: readonly string[];
  /** Events ALERT_FIRING and ALERT_RESOLVED of these nodes beyond the first one of each alert. */
  readonly toldAgain: readonly string[];
  /** Answers of servers that were compared. */
  readonly answers: number;
  /** How long a server took for `GET /v1/alerts` and `GET /status`, in milliseconds. */
  readonly alertsMs: readonly number[];
  readonly statusMs: readonly number[];
}

const idsPerCall = 50;
/** A test on a busy machine stands still for seconds, which must not count as the end of all its agents. */
const heartbeatSeconds = 5;
const kinds: readonly FaultKind[] = [
  "gpu_overheating",
  "gpu_pcie_slow",
  "disk_full",
  "port_down",
  "mount_missing",
];

/**
 * Opens one alert of each agent, acknowledges some of them, then ends the leader again and again, by SIGKILL and SIGTERM
 * in turn, and at last all three servers at once.
 */
export async function changeLeaders({ alerts, acknowledged, changes }: AlertPlan): Promise<AlertChanges> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-alerts-"));
  const cluster = await startCluster({
    servers: 3,
    agents: 0,
    serverEnv: { RINGRIFT_LOG_LEVEL: "warn", RINGRIFT_HEARTBEAT_INTERVAL: String(heartbeatSeconds) },
  });
  const { servers } = cluster;
  const urls = servers.map(({ url }) => `${url.replace("http", "ws")}/mesh`).join(",");
  const agents = Array.from({ length: alerts }, (_, index) => {
    const kind = kinds[index % kinds.length] ?? "disk_full";
    const fault = createFault(
      kind,
      `part:${index % 7}`,
      `Part ${index % 7} of host ${index} has fault ${index * 31}`,
    );
    // Old enough to be an alert at once.
    return new MeshAgent({
      id: `gpu-${index}`,
      servers: urls,
      dataDir: folder,
      heartbeatSeconds,
      faults: [{ ...fault, ageSeconds: 400 + index }],
    });
  });
  try {
    for (const agent of agents) {
      await agent.start();
      // Servers take so many new connections at once, and send the others away for a while.
      await sleep(10);
    }
    const first = await waitFor("all alerts to fire", async () => await allFiring(cluster, alerts));
    const ids = [...first.keys()].slice(0, acknowledged);
    for (let from = 0; from < ids.length; from += idsPerCall)
      await acknowledge(servers, ids.slice(from, from + idsPerCall), from);
    const watch = new Watch(
      servers,
      await waitFor("all acknowledgements", async () => await allAcknowledged(cluster, alerts, acknowledged)),
    );
    const alertsMs = await answerTimes(`${servers[0]?.url}/v1/alerts`);
    const statusMs = await answerTimes(`${servers[0]?.url}/status`);
    for (let change = 0; change < changes; change += 1) {
      const leader = await leaderOf(servers);
      await leader.program.kill(change % 2 === 0 ? "SIGKILL" : "SIGTERM");
      await leaderOf(servers.filter((server) => server !== leader));
      leader.start();
      await waitFor(`${leader.id} to list alerts`, async () => await alertsOf(leader), leader.program.output);
      if (change % 5 === 4)
        console.error(`  ${change + 1} changes of leader, ${watch.changed.length} alerts changed`);
    }
    await Promise.all(servers.map(({ program }) => program.kill("SIGKILL")));
    for (const server of servers) server.start();
    await Promise.all(
      servers.map((server) => waitFor(`${server.id} to list alerts`, async () => await alertsOf(server))),
    );
    await leaderOf(servers);
    await watch.end();
    const toldAgain = await toldTwice(servers, alerts);
    return {
      alerts,
      acknowledged,
      leaderChanges: changes,
      changed: watch.changed,
      toldAgain,
      answers: watch.answers,
      alertsMs,
      statusMs,
    };
  } finally {
    await Promise.all(agents.map((agent) => agent.stop()));
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Asks all servers again and again, and compares what they list with what they listed at first. */
class Watch {
  readonly #servers: readonly Member[];
  readonly #first: ReadonlyMap<string, AlertRow>;
  readonly #changed = new Map<string, string>();
  readonly #asking: Promise<void>;
  #isOver = false;
  answers = 0;

  constructor(servers: readonly Member[], first: ReadonlyMap<string, AlertRow>) {
    this.#servers = servers;
    this.#first = first;
    this.#asking = this.#ask();
  }

  get changed(): readonly string[] {
    return [...this.#changed.values()];
  }

  /** Goes on for some seconds, in which a mistake of the last leader would show. */
  async end(): Promise<void> {
    await sleep(10_000);
    this.#isOver = true;
    await this.#asking;
  }

  async #ask(): Promise<void> {
    while (!this.#isOver) {
      for (const server of this.#servers) {
        const rows = await alertsOf(server).catch(() => null);
        if (rows !== null) this.#compare(server.id, rows);
      }
      await sleep(500);
    }
  }

  #compare(server: string, rows: ReadonlyMap<string, AlertRow>): void {
    this.answers += 1;
    for (const [id, row] of this.#first) {
      const now = rows.get(id);
      const difference = now === undefined ? "is missing" : differenceOf(row, now);
      if (difference !== null && !this.#changed.has(id))
        this.#changed.set(id, `${new Date().toISOString()} ${server}: ${id} of ${row.node} ${difference}`);
    }
  }
}

/** What explains an alert may change: a busy machine can keep an agent from answering for a while. */
function differenceOf(first: AlertRow, now: AlertRow): string | null {
  const [before, after] = [first, now].map(({ since, state, returns, acknowledged, silenced, quietSince }) =>
    JSON.stringify({ since, state, returns, acknowledged, silenced, quietSince }),
  );
  return before === after ? null : `was ${before}, and is ${after}`;
}

/** The alerts of the agents' own faults that a server lists, by id; null while it does not know them yet. */
async function alertsOf({ url }: Member): Promise<ReadonlyMap<string, AlertRow> | null> {
  const answer = await fetch(`${url}/v1/alerts`);
  if (answer.status === 503) {
    await answer.text();
    return null;
  }
  const { alerts } = (await answer.json()) as AlertList;
  return new Map(alerts.filter(({ subject }) => subject.startsWith("part:")).map((row) => [row.id, row]));
}

async function allFiring({ servers }: Cluster, count: number): Promise<ReadonlyMap<string, AlertRow> | null> {
  const lists = await Promise.all(servers.map(alertsOf));
  const isWhole = lists.every(
    (rows) => rows?.size === count && [...rows.values()].every(({ state }) => state === "firing"),
  );
  return isWhole ? (lists[0] ?? null) : null;
}

async function allAcknowledged(
  cluster: Cluster,
  count: number,
  acknowledged: number,
): Promise<ReadonlyMap<string, AlertRow> | null> {
  const lists = await Promise.all(cluster.servers.map(alertsOf));
  const isWhole = lists.every((rows) => {
    const marked = [...(rows?.values() ?? [])].filter((row) => row.acknowledged !== null);
    return rows?.size === count && marked.length === acknowledged;
  });
  return isWhole ? (lists[0] ?? null) : null;
}

async function acknowledge(servers: readonly Member[], ids: readonly string[], turn: number): Promise<void> {
  const server = servers[turn % servers.length];
  const body = JSON.stringify({ by: "alice", reason: `part ${turn} is ordered` });
  const headers = { "content-type": "application/json" };
  await waitFor("servers that acknowledge alerts", async () => {
    const answer = await fetch(`${server?.url}/v1/alerts/${ids.join(",")}/ack`, {
      method: "POST",
      headers,
      body,
    });
    const text = await answer.text();
    // On a busy machine the leader may change meanwhile.
    if (answer.status === 503) return null;
    if (!answer.ok) throw new Error(text);
    return text;
  });
}

async function leaderOf(servers: readonly Member[]): Promise<Member> {
  return await waitFor("a leader that all name", async () => {
    const answers = await Promise.all(servers.map(({ url }) => fetch(`${url}/v1/leader`)));
    const names = new Set<string | null>();
    for (const answer of answers) names.add(((await answer.json()) as LeaderAnswer).leaderId);
    const [name] = names;
    return names.size === 1 ? (servers.find(({ id }) => id === name) ?? null) : null;
  });
}

async function answerTimes(url: string): Promise<readonly number[]> {
  const times: number[] = [];
  for (let run = 0; run < 20; run += 1) {
    const from = performance.now();
    await (await fetch(url)).text();
    times.push(performance.now() - from);
  }
  return times;
}

/** Events of agents' alerts that tell what had been told, or that an alert is over while its fault is there. */
async function toldTwice([server]: readonly Member[], alerts: number): Promise<readonly string[]> {
  const told = new Map<string, number>();
  const again: string[] = [];
  let after = 0;
  for (;;) {
    const answer = await fetch(`${server?.url}/v1/events?name=ALERT_FIRING,ALERT_RESOLVED&after=${after}`);
    const { events } = (await answer.json()) as EventList;
    for (const { name, data, emitter, time } of events) {
      if (!String(data.subject).startsWith("part:")) continue;
      const count = (told.get(String(data.alertId)) ?? 0) + 1;
      told.set(String(data.alertId), count);
      if (name !== "ALERT_FIRING" || count > 1)
        again.push(
          `${new Date(time * 1000).toISOString()} ${emitter}: ${name} ${data.alertId} of ${data.nodeId}`,
        );
    }
    after = events.at(-1)?.seq ?? after;
    if (events.length === 0) break;
  }
  if (told.size !== alerts) again.push(`${told.size} alerts were told, of ${alerts}`);
  return again;
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
}
