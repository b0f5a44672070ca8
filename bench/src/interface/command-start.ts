import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { promisify } from "node:util";
import { startCluster } from "@ringrift/e2e/cluster";
import { mainOf, waitFor } from "@ringrift/e2e/program";
import { type Figure, median } from "../figure.ts";

const execFileAsync = promisify(execFile);
const rounds = 15;
/** Processor time is counted in steps of 10 ms: one start alone would say little. */
const startsPerRound = 5;
const ticksPerSecond = 100;

/** Processor time of a command from start to end, in units of a Node that does nothing. */
export async function run(): Promise<Figure[]> {
  const cluster = await startCluster({ servers: 1, agents: 1, hostOf: null });
  try {
    const [server] = cluster.servers;
    if (server === undefined) throw new Error("no server was started");
    await waitFor("a node", async () => ((await server.status()).counts.total > 0 ? true : null));
    const ringrift = mainOf("cli");
    const starts = {
      node: ["-e", "0"],
      version: [ringrift, "--version"],
      status: [ringrift, "status", "--server", server.url],
    };
    for (const args of [starts.version, starts.status]) {
      const { stdout } = await execFileAsync(process.execPath, args);
      if (stdout === "") throw new Error(`${args.join(" ")} printed nothing`);
    }
    const costs = { node: [] as number[], version: [] as number[], status: [] as number[] };
    // In turn, so that a busy moment of the machine meets all of them.
    for (let round = 0; round < rounds; round += 1)
      for (const name of ["node", "version", "status"] as const) costs[name].push(await cpuMs(starts[name]));
    const peer = { name: "node -e 0", version: process.versions.node, value: 1 };
    const empty = median(costs.node);
    const figure = (name: string, runs: readonly number[]): Figure => ({
      name,
      unit: "x",
      value: median(runs) / empty,
      runs: runs.map((cost) => cost / empty),
      peer,
    });
    return [
      figure("status_command_cpu_ratio", costs.status),
      figure("version_command_cpu_ratio", costs.version),
    ];
  } finally {
    await cluster.stop();
  }
}

/** Mean of some starts, one after another. */
async function cpuMs(args: readonly string[]): Promise<number> {
  const before = childrenMs();
  for (let start = 0; start < startsPerRound; start += 1) await execFileAsync(process.execPath, args);
  return (childrenMs() - before) / startsPerRound;
}

/** Processor time of all children that have ended, in milliseconds. */
function childrenMs(): number {
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ")[1]?.split(" ") ?? [];
  return ((Number(fields[13]) + Number(fields[14])) * 1000) / ticksPerSecond;
}
