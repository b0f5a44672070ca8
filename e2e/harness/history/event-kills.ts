import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { EventOccurrence, ListedEvent } from "@ringrift/protocol";
import type { EventList } from "@ringrift/protocol/internal";
import { eventId } from "@ringrift/protocol/test-kit";
import { type Cluster, type Member, startCluster } from "../cluster/cluster.ts";
import { MeshAgent } from "../cluster/mesh-agent.ts";
import { startProgram, waitFor } from "../cluster/program.ts";
import { random } from "../faults/fuzz-random.ts";
import { allEvents } from "./event-lists.ts";
import { isWhole } from "./history-kills.ts";

/** What became of the events of a cluster whose servers were killed again and again. */
export interface EventKills {
  readonly kills: number;
  readonly damagedFiles: number;
  /** Different events that an agent recorded, or that a server had. */
  readonly events: number;
  /** Those that one of the servers lacks in the end, each with its name and that server. */
  readonly lost: readonly string[];
  /** Those that a server lists twice. */
  readonly repeated: readonly string[];
  /** Those that a reader who followed them all the time did not get, or got twice. */
  readonly notRead: readonly string[];
}

const agentCount = 3;

/**
 * Kills servers of three with SIGKILL, `kills` times, while they and three agents record events: any server, the one that leads, or
 * two at once. Agents start again now and then as well.
 */
export async function killServers(kills: number): Promise<EventKills> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-events-"));
  const cluster = await startCluster({ servers: 3, agents: 0 });
  const urls = cluster.servers.map(({ url }) => `${url.replace("http", "ws")}/mesh`).join(",");
  const agents = Array.from(
    { length: agentCount },
    (_, index) => new MeshAgent({ id: `gpu-${index + 1}`, servers: urls, dataDir: folder }),
  );
  let timer: ReturnType<typeof setInterval> | undefined;
  try {
    for (const agent of agents) await agent.start();
    await Promise.all(cluster.servers.map(answers));
    const reader = new Reader(urls);
    await reader.began();
    let count = 0;
    timer = setInterval(() => {
      count += 1;
      agents[count % agentCount]?.record(errorOf(`gpu-${(count % agentCount) + 1}`, `error ${count}`));
    }, 50);
    const seen = new Map<string, string>();
    let killed = 0;
    let damagedFiles = 0;
    for (let round = 1; killed < kills; round += 1) {
      const victims = await choose(cluster, round);
      await Promise.all(victims.map(({ program }) => program.kill("SIGKILL")));
      killed += victims.length;
      damagedFiles += victims.filter(({ dataDir, id }) => !isWhole(historyOf(dataDir, id))).length;
      // What a living server has, nobody may lose.
      for (const server of cluster.servers.filter((each) => !victims.includes(each)))
        for (const event of await newestOf(server)) seen.set(eventId(event), event.name);
      if (round % 5 === 0) await startAgain(agents[(round / 5) % agentCount]);
      await sleep(random() * 1000);
      for (const victim of victims) victim.start();
      // Some are killed again while they start.
      if (round % 2 === 0) await Promise.all(cluster.servers.map(answers));
      await sleep(random() * 1000);
      if (round % 20 === 0) console.error(`  ${killed} kills`);
    }
    clearInterval(timer);
    await Promise.all(cluster.servers.map(answers));
    for (const event of agents.flatMap(({ recorded }) => recorded)) seen.set(eventId(event), event.name);
    return { kills: killed, damagedFiles, ...(await compare(cluster, seen, reader)) };
  } finally {
    clearInterval(timer);
    for (const agent of agents) await agent.stop();
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function startAgain(agent: MeshAgent | undefined): Promise<void> {
  await agent?.stop();
  await agent?.start();
}

/** The leader in every third round, two servers in every fourth, else any one. */
async function choose({ servers }: Cluster, round: number): Promise<readonly Member[]> {
  const any = servers.toSorted(() => random() - 0.5);
  if (round % 4 === 0) return any.slice(0, 2);
  if (round % 3 !== 0) return any.slice(0, 1);
  const leaderId = await waitFor("a leader", async () => {
    const answers = await Promise.all(servers.map((server) => server.status().catch(() => null)));
    return answers.find((status) => status?.cluster.leaderId)?.cluster.leaderId ?? null;
  });
  return servers.filter(({ id }) => id === leaderId);
}

function errorOf(nodeId: string, reason: string): EventOccurrence {
  return {
    name: "GPU_ERROR",
    data: { nodeId, gpu: "0000:01:00.0", reason, action: "None: this is a test." },
  };
}

/** Compares the lists of all servers until none lacks an event, for a minute at most. */
async function compare(
  { servers }: Cluster,
  seen: ReadonlyMap<string, string>,
  reader: Reader,
): Promise<Pick<EventKills, "events" | "lost" | "repeated" | "notRead">> {
  const endAt = performance.now() + 60_000;
  for (;;) {
    const lists = await Promise.all(servers.map(allEvents));
    const names = new Map([...seen, ...lists.flat().map((event) => [eventId(event), event.name] as const)]);
    const lost = lists.flatMap((events, index) => {
      const known = new Set(events.map(eventId));
      const missing = [...names].filter(([id]) => !known.has(id));
      return missing.map(([id, name]) => `${id} ${name} on ${servers[index]?.id}`);
    });
    const notRead = reader.lacks([...names.keys()]);
    const isOver = performance.now() > endAt;
    if (isOver || (lost.length === 0 && notRead.length === 0)) {
      const repeated = lists.flatMap((events) => repeatedIn(events.map(eventId)));
      return { events: names.size, lost, repeated, notRead: [...notRead, ...reader.repeated()] };
    }
    await sleep(500);
  }
}

function repeatedIn(ids: readonly string[]): readonly string[] {
  const known = new Set<string>();
  return ids.filter((id) => known.has(id) || !known.add(id));
}

/** `ringrift events --follow` from before the first kill until after the last. */
class Reader {
  readonly #program: ReturnType<typeof startProgram>;
  readonly #ids: string[] = [];

  constructor(servers: string) {
    this.#program = startProgram("cli", ["events", "--follow", "--json"], { RINGRIFT_SERVERS: servers });
    this.#program.onLine((line) => {
      if (line.startsWith("{")) this.#ids.push((JSON.parse(line) as { id: string }).id);
    });
  }

  /** It begins with the last hundred events, which are all that there are at that time. */
  async began(): Promise<void> {
    await waitFor(
      "the first event to be read",
      async () => (this.#ids.length > 0 ? true : null),
      this.#program.output,
    );
  }

  lacks(ids: readonly string[]): readonly string[] {
    const read = new Set(this.#ids);
    return ids.filter((id) => !read.has(id));
  }

  repeated(): readonly string[] {
    return repeatedIn(this.#ids).map((id) => `${id} twice`);
  }
}

/** Answers once it has read its file. */
async function answers(server: Member): Promise<void> {
  await waitFor(`${server.id} to answer`, async () => await server.status(), server.program.output);
}

async function newestOf({ url }: Member): Promise<readonly ListedEvent[]> {
  const answer = await fetch(`${url}/v1/events?limit=200`).catch(() => null);
  return answer?.ok === true ? ((await answer.json()) as EventList).events : [];
}

function historyOf(dataDir: string, id: string): string {
  return join(dataDir, "health-server", id, "history.db");
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
}
