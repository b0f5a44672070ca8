import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Cluster, type Member, startCluster } from "@ringrift/e2e/cluster";
import { startCommand, waitFor } from "@ringrift/e2e/program";
import { Truth } from "@ringrift/e2e/truth";
import { TrainingHost } from "@ringrift/local/training-host";
import { type Figure, median } from "../figure.ts";
import { sleep } from "../timed.ts";

const pauseRuns = 2;
/** The leader waits for so long before a trigger pauses training, which is not its speed. */
const holdSeconds = 30;
/** The first line names no more nodes. */
const mostNamed = 3;
/** Each has all the timers of a real one, and shares the machine with the servers. */
const simulatedAgents = 500;

/** How soon all programs say the same, and how often one of them says what is not true. */
export async function run(): Promise<Figure[]> {
  return [await pauseEverywhere(), await lostGpuNamed(), await rollingRestart(), await restartOfAll()];
}

/** The fifth failed report of a trainer until all servers and all agents say that training is paused, without the wait. */
async function pauseEverywhere(): Promise<Figure> {
  const env = {
    RINGRIFT_RESUME_QUIET: "1",
    // The circuit must stay open for longer than the wait.
    RINGRIFT_CIRCUIT_HALF_OPEN: `${holdSeconds + 5}`,
    RINGRIFT_ERROR_BURST: "1000",
  };
  return await withCluster({ servers: 3, agents: 5, serverEnv: env, agentEnv: env }, async (cluster) => {
    const all = [...cluster.servers, ...cluster.agents];
    const [agent] = cluster.agents;
    if (agent === undefined) throw new Error("no agent");
    const seconds: number[] = [];
    for (let index = 0; index < pauseRuns; index += 1) {
      for (let failure = 1; failure <= 4; failure += 1) await reportTraining(agent, false);
      const from = performance.now();
      await reportTraining(agent, false);
      await sleep((holdSeconds - 1) * 1000);
      const moments = await Promise.all(all.map((member) => gateIs(member, 409)));
      seconds.push((Math.max(...moments) - from) / 1000 - holdSeconds);
      await sleep(from + (holdSeconds + 6) * 1000 - performance.now());
      await reportTraining(agent, true);
      await Promise.all(all.map((member) => gateIs(member, 200)));
    }
    const note = `excluding the ${holdSeconds} s trigger delay`;
    return { name: "pause_everywhere_seconds", unit: "s", value: median(seconds), runs: seconds, note };
  });
}

async function reportTraining({ url }: Member, success: boolean): Promise<void> {
  const body = JSON.stringify({ success });
  const headers = { "content-type": "application/json" };
  const answer = await fetch(`${url}/v1/pipeline/training`, { method: "POST", headers, body });
  if (!answer.ok) throw new Error(`report rejected: ${await answer.text()}`);
}

/** Resolves with the moment at which a program first answers with this status. */
async function gateIs({ id, url }: Member, status: number): Promise<number> {
  const endAt = performance.now() + 30_000;
  while (performance.now() < endAt) {
    const answer = await fetch(`${url}/v1/pipeline/gate`);
    await answer.text();
    if (answer.status === status) return performance.now();
    await sleep(5);
  }
  throw new Error(`the gate of ${id} did not return ${status} within 30 s`);
}

/** A GPU falls off the bus until every server's first line, which `ringrift check` prints, names it. */
async function lostGpuNamed(): Promise<Figure> {
  const hosts: TrainingHost[] = [];
  const hostOf = (id: string, folder: string): TrainingHost => {
    const host = new TrainingHost(folder, { name: id });
    hosts.push(host);
    return host;
  };
  return await withCluster({ servers: 3, agents: 5, hostOf }, async (cluster) => {
    const seconds: number[] = [];
    for (const [index, agent] of cluster.agents.slice(0, mostNamed).entries()) {
      await sleep(1_000 + Math.random() * 1_000);
      const from = performance.now();
      hosts[index]?.begin("lost", [index]);
      const moments = cluster.servers.map(async (server) => {
        await waitFor(
          `${server.id} to name ${agent.id}`,
          async () => {
            const { headline, nodes } = await server.status();
            const node = nodes.find(({ id }) => id === agent.id);
            const isLost = node?.faults.some(({ kind }) => kind === "gpu_lost") === true;
            return isLost && headline.text.includes(agent.id) ? true : null;
          },
          undefined,
          30_000,
        );
        return performance.now();
      });
      seconds.push((Math.max(...(await Promise.all(moments))) - from) / 1000);
    }
    return { name: "lost_gpu_named_seconds", unit: "s", value: median(seconds), runs: seconds };
  });
}

/** Three servers are restarted one after the other under twelve healthy agents. */
async function rollingRestart(): Promise<Figure> {
  const serverEnv = { RINGRIFT_EXPECTED_NODES: "12" };
  return await withCluster({ servers: 3, agents: 12, serverEnv }, async ({ servers, agents }) => {
    const truth = new Truth(agents);
    await sleep(11_000);
    const { asked, wrong } = await whileAsking(truth, [...servers, ...agents], async () => {
      for (const server of servers) {
        await server.program.kill("SIGTERM");
        server.start();
        await sleep(10_000);
      }
    });
    const note = `in ${asked} responses${wrong.length > 0 ? `, the first: ${wrong[0]?.by} ${wrong[0]?.says}` : ""}`;
    return { name: "wrong_statements_rolling_restart", unit: "answers", value: wrong.length, note };
  });
}

/** All three servers are killed at once under many agents, and start again. */
async function restartOfAll(): Promise<Figure> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  const serverEnv = { RINGRIFT_EXPECTED_NODES: `${simulatedAgents}`, RINGRIFT_LOG_LEVEL: "warn" };
  const cluster = await startCluster({ servers: 3, agents: 0, serverEnv });
  const urls = cluster.servers.map(({ url }) => `${url.replace("http", "ws")}/mesh`).join(",");
  const main = fileURLToPath(new URL("../mesh/mesh-agents.ts", import.meta.url));
  const load = { servers: urls, agents: simulatedAgents, directory };
  const agents = startCommand(process.execPath, [main, JSON.stringify(load)], {});
  try {
    console.error(`  ${simulatedAgents} agents connect to three servers`);
    const title = `All ${simulatedAgents} nodes are usable`;
    const allKnown = async (): Promise<void> => {
      for (const server of cluster.servers)
        await waitFor(`${server.id} to know ${simulatedAgents} nodes`, async () =>
          (await server.status()).headline.title === title ? true : null,
        );
    };
    await allKnown();
    const truth = new Truth(
      Array.from({ length: simulatedAgents }, (_, index) => ({ id: `gpu-${index}` }) as Member),
    );
    await sleep(11_000);
    const { asked, wrong } = await whileAsking(truth, cluster.servers, async () => {
      await Promise.all(cluster.servers.map((server) => server.program.kill("SIGKILL")));
      for (const server of cluster.servers) server.start();
      await allKnown();
    });
    const note = `in ${asked} responses${wrong.length > 0 ? `, the first: ${wrong[0]?.by} ${wrong[0]?.says}` : ""}`;
    return { name: "wrong_statements_restart_of_all", unit: "answers", value: wrong.length, note };
  } finally {
    await agents.kill("SIGKILL");
    await cluster.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Asks these programs again and again while something happens. */
async function whileAsking(
  truth: Truth,
  members: readonly Member[],
  happens: () => Promise<void>,
): Promise<Truth["result"]> {
  let isOver = false;
  const asking = (async () => {
    while (!isOver) {
      await truth.ask(members);
      await sleep(100);
    }
  })();
  await happens();
  isOver = true;
  await asking;
  return truth.result;
}

/** Runs with a cluster whose servers all know that every agent takes work. */
async function withCluster(
  plan: Parameters<typeof startCluster>[0],
  measure: (cluster: Cluster) => Promise<Figure>,
): Promise<Figure> {
  const cluster = await startCluster({ hostOf: null, ...plan });
  try {
    for (const server of cluster.servers)
      await waitFor(`${server.id} to know ${plan.agents} nodes`, async () =>
        (await server.status()).headline.title === `All ${plan.agents} nodes are usable` ? true : null,
      );
    const figure = await measure(cluster);
    console.error(`  ${figure.name}: ${figure.value}`);
    return figure;
  } finally {
    await cluster.stop();
  }
}
