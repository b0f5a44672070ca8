import { releasedVersion as release } from "@ringrift/e2e/released";
import { type Figure, mean, median } from "../../figure.ts";
import { processTreeCost } from "../../process-cost.ts";
import { sleep } from "../../timed.ts";
import { type Env, type Lab, scrapeEveryMs, seriesOf, settleMs } from "./lab.ts";

const firstPort = 18_800;
const minutes = 3;
const sampleMs = 3 * scrapeEveryMs;

interface Agent {
  readonly host: string;
  readonly version: string;
  readonly port: number;
  readonly pid: number;
}

/** Runs this checkout's agents and the last release's at the same time on each host. Costs include child processes. */
export async function compareAgents(
  { startAgent }: Lab,
  name: string,
  programs: string,
  hosts: Readonly<Record<string, Env>>,
): Promise<Figure[]> {
  const agents: Agent[] = [];
  // Identical agents differ by several percent, so each version runs three times, in alternating order.
  for (const version of ["current", release, release, "current", "current", release])
    for (const [host, env] of Object.entries(hosts)) {
      const port = firstPort + agents.length;
      const { pid } = await startAgent(port, env, version === release ? programs : undefined);
      agents.push({ host, version, port, pid });
    }
  await scrapeFor(agents, settleMs);
  const startedAt = performance.now();
  const started = agents.map((agent) => ({
    ...agent,
    before: processTreeCost(agent.pid).cpuSeconds,
    samples: [] as number[],
  }));
  // Memory rises and falls by 5% between garbage collections.
  for (let elapsedMs = 0; elapsedMs < minutes * 60_000; elapsedMs += sampleMs) {
    await scrapeFor(agents, sampleMs);
    for (const { pid, samples } of started) samples.push(processTreeCost(pid).rssBytes / 2 ** 20);
  }
  const elapsedMinutes = (performance.now() - startedAt) / 60_000;
  const costs = started.map((agent) => {
    const { cpuSeconds } = processTreeCost(agent.pid);
    return { ...agent, cpu: (cpuSeconds - agent.before) / elapsedMinutes, rss: mean(agent.samples) };
  });

  function compare(host: Agent["host"], field: "cpu" | "rss", unit: string): Figure {
    const runsOf = (version: Agent["version"]): number[] =>
      costs.filter((cost) => cost.host === host && cost.version === version).map((cost) => cost[field]);
    const runs = runsOf("current");
    const peer = { name: "node-agent", version: release, value: median(runsOf(release)) };
    return { name: `${name}_${host}_${field}`, unit, value: median(runs), runs, peer };
  }
  return Object.keys(hosts).flatMap((host) => [
    compare(host, "cpu", "CPU s/min"),
    compare(host, "rss", "MiB"),
  ]);
}

/** Scrapes are evenly spaced, so that no agent finds the CPU caches warmer than another. */
async function scrapeFor(agents: readonly Agent[], durationMs: number): Promise<void> {
  for (let round = 0; round < durationMs / scrapeEveryMs; round += 1)
    for (const { port } of agents) await Promise.all([seriesOf(port), sleep(scrapeEveryMs / agents.length)]);
}
