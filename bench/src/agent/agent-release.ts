import { unpackRelease } from "@ringrift/e2e/released";
import { type Figure, mean } from "../figure.ts";
import { processCost } from "../process-cost.ts";
import { sleep } from "../timed.ts";
import { type Lab, scrapeEveryMs, seriesOf, settleMs, withLab } from "./probes/lab.ts";

const release = "0a990735";
const firstPort = 18_800;
const minutes = 3;
const hosts = ["idle", "training_host"] as const;
/** Identical agents differ by several percent, so each version runs three times, in alternating order. */
const versions = ["current", release, release, "current", "current", release] as const;

interface Agent {
  readonly host: (typeof hosts)[number];
  readonly version: (typeof versions)[number];
  readonly port: number;
  readonly pid: number;
}

/** CPU and memory usage of this checkout's agents and the last release's, side by side. */
export function run(): Promise<Figure[]> {
  const { programs, remove } = unpackRelease(release);
  return withLab((lab) => measure(lab, programs)).finally(remove);
}

async function measure({ startAgent, onHost }: Lab, releasedPrograms: string): Promise<Figure[]> {
  const agents: Agent[] = [];
  for (const version of versions)
    for (const host of hosts) {
      const port = firstPort + agents.length;
      const programs = version === release ? releasedPrograms : undefined;
      const { pid } = await startAgent(port, host === "idle" ? {} : onHost, programs);
      agents.push({ host, version, port, pid });
    }
  await scrapeFor(agents, settleMs);
  const startedAt = performance.now();
  const started = agents.map((agent) => ({ ...agent, before: processCost(agent.pid).cpuSeconds }));
  await scrapeFor(agents, minutes * 60_000);
  const elapsedMinutes = (performance.now() - startedAt) / 60_000;
  const costs = started.map((agent) => {
    const { cpuSeconds, rssBytes } = processCost(agent.pid);
    return { ...agent, cpu: (cpuSeconds - agent.before) / elapsedMinutes, rss: rssBytes / 2 ** 20 };
  });

  function compare(host: Agent["host"], field: "cpu" | "rss", unit: string): Figure {
    const runsOf = (version: Agent["version"]): number[] =>
      costs.filter((cost) => cost.host === host && cost.version === version).map((cost) => cost[field]);
    const runs = runsOf("current");
    const peer = { name: "node-agent", version: release, value: mean(runsOf(release)) };
    return { name: `agent_release_${host}_${field}`, unit, value: mean(runs), runs, peer };
  }
  return hosts.flatMap((host) => [compare(host, "cpu", "CPU s/min"), compare(host, "rss", "MiB")]);
}

/** Scrapes are evenly spaced, so that no agent finds the CPU caches warmer than another. */
async function scrapeFor(agents: readonly Agent[], durationMs: number): Promise<void> {
  for (let round = 0; round < durationMs / scrapeEveryMs; round += 1)
    for (const { port } of agents) await Promise.all([seriesOf(port), sleep(scrapeEveryMs / agents.length)]);
}
