import { availableParallelism, loadavg } from "node:os";
import { type Member, startCluster } from "@ringrift/e2e/cluster";
import { Observers } from "@ringrift/e2e/observers";
import { startCommand, waitFor } from "@ringrift/e2e/program";
import { TrainingHost } from "@ringrift/local/training-host";
import type { Figure } from "../figure.ts";
import { heartbeatEnv, sleep } from "../timed.ts";

const [serverCount, agentCount] = [3, 27];
const hogsPerCore = 2;
/** The disk of the machine that runs this is not its subject. */
const ofThisMachine = /^(disk_full|disk_filling|inodes_low)$/;

/** False alarms of a healthy cluster of 30 while other programs want every core. Each is printed. */
export async function run({ minutes = 3 }: { readonly minutes?: number }): Promise<Figure[]> {
  const cluster = await startCluster({
    servers: serverCount,
    agents: agentCount,
    serverEnv: heartbeatEnv,
    agentEnv: heartbeatEnv,
    hostOf: (name, folder) => new TrainingHost(folder, { name }),
  });
  try {
    const { servers, agents } = cluster;
    const observers = new Observers(servers);
    await waitFor("a leader, and healthy nodes", async () => {
      const statuses = await Promise.all(servers.map((server) => server.status()));
      const healthy = statuses.flatMap(({ nodes }) =>
        nodes.filter(({ state, role }) => role === "agent" && state === "healthy"),
      );
      return healthy.length === servers.length * agents.length && observers.unanimous() !== null
        ? true
        : null;
    });
    observers.takeDowns();
    const leaderNews = watchLog(servers, /"(leader elected|the cluster has no leader)"/);
    const suspicions = watchLog(servers, /"link":"suspect"/);
    const from = Date.now() / 1000;
    const hogs = hogsPerCore * availableParallelism();
    console.error(`  ${minutes} minutes with ${hogs} CPU-bound processes`);
    for (let hog = 0; hog < hogs; hog += 1)
      startCommand("nice", ["-n", "5", "sh", "-c", "while :; do :; done"], {});
    await sleep(minutes * 60_000);
    const note = `in ${minutes} min, load ${loadavg()[0]?.toFixed(1)} on ${availableParallelism()} cores`;
    const found = {
      busy_members_listed_down: observers.takeDowns(),
      busy_members_listed_suspect: suspicions,
      busy_leader_changes_seen: leaderNews,
      busy_alerts: await alertsSince(servers, from),
    };
    return Object.entries(found).map(([name, lines]) => {
      for (const line of lines) console.error(`    ${name}: ${line}`);
      return { name, unit: "times", value: lines.length, note };
    });
  } finally {
    await cluster.stop();
  }
}

/** The lines that fit from now on. The list grows. */
function watchLog(servers: readonly Member[], pattern: RegExp): readonly string[] {
  const lines: string[] = [];
  for (const { id, program } of servers) {
    program.onLine((line) => {
      if (pattern.test(line)) lines.push(`${id}: ${line}`);
    });
  }
  // `onLine` begins with the lines that were written before.
  lines.length = 0;
  return lines;
}

async function alertsSince([server]: readonly Member[], from: number): Promise<string[]> {
  const answer = await fetch(`${server?.url}/v1/events?name=ALERT_FIRING`);
  const { events } = (await answer.json()) as {
    readonly events: readonly { readonly time: number; readonly data: { readonly kind?: string } }[];
  };
  return events
    .filter(({ time, data }) => time >= from && !ofThisMachine.test(data.kind ?? ""))
    .map(({ data }) => JSON.stringify(data));
}
