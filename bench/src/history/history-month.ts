import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { freePort } from "@ringrift/e2e/cluster";
import { type Program, startCommand, startProgram, todaysPrograms, waitFor } from "@ringrift/e2e/program";
import { releasedVersion, unpackRelease } from "@ringrift/e2e/released";
import type { HistoryAnswer } from "@ringrift/protocol";
import { type Figure, median } from "../figure.ts";
import { processCost } from "../process-cost.ts";
import type { LastHourCost } from "./history-last-hour.ts";
import { writeMonth } from "./history-month-file.ts";

const nodes = Array.from({ length: 1000 }, (_, index) => `load-${index + 1}`);
const settleMs = 30_000;
const questions = 20;

interface ServerCost {
  readonly fileBytes: number;
  readonly rssBytes: number;
  readonly weekMs: readonly number[];
  readonly monthMs: readonly number[];
}

/** Disk, memory and answers of a server with 30 days of 1,000 nodes, beside the last release. */
export async function run(): Promise<Figure[]> {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  const release = unpackRelease();
  try {
    const [ownData, releasedData] = [join(folder, "own"), join(folder, "released")];
    mkdirSync(dirname(fileIn(ownData)), { recursive: true });
    await writeMonth(fileIn(ownData), nodes);
    cpSync(ownData, releasedData, { recursive: true });
    return figuresOf(await measure(ownData, todaysPrograms), await measure(releasedData, release.programs));
  } finally {
    release.remove();
    rmSync(folder, { recursive: true, force: true });
  }
}

function figuresOf(own: ServerCost, released: ServerCost): Figure[] {
  const main = fileURLToPath(new URL("history-last-hour.ts", import.meta.url));
  const output = execFileSync(process.execPath, ["--expose-gc", main, `${nodes.length}`], {
    encoding: "utf8",
  });
  const hour = JSON.parse(output) as LastHourCost;
  const beside = (name: string, unit: string, value: number, other: number): Figure => ({
    name,
    unit,
    value,
    peer: { name: "ringrift", version: releasedVersion, value: other },
  });
  return [
    { name: "history_1000_nodes_disk_mb", unit: "MB", value: own.fileBytes / 1e6 },
    // The server has run for a minute only, so a whole last hour is added.
    beside(
      "history_1000_nodes_memory_mb",
      "MB",
      (own.rssBytes + hour.bytes) / 1e6,
      (released.rssBytes + hour.bytes) / 1e6,
    ),
    { name: "history_1000_nodes_last_hour_mb", unit: "MB", value: hour.bytes / 1e6 },
    { name: "history_1000_nodes_last_hour_cpu_percent", unit: "% of a core", value: hour.cpuSeconds / 36 },
    {
      ...beside("history_node_week_ms", "ms", median(own.weekMs), median(released.weekMs)),
      runs: own.weekMs,
    },
    { name: "history_node_month_ms", unit: "ms", value: median(own.monthMs), runs: own.monthMs },
  ];
}

async function measure(dataDir: string, programs: string): Promise<ServerCost> {
  const fileBytes = statSync(fileIn(dataDir)).size;
  const { program, url } = await startServer(dataDir, programs);
  const main = fileURLToPath(import.meta.resolve("@ringrift/e2e/agent-load"));
  const mesh = `${url.replace("http", "ws")}/mesh`;
  const load = startCommand(process.execPath, [main, mesh, `${nodes.length}`, "1", "8"], {});
  try {
    await waitFor("the agents", async () => (load.output().includes("connected") ? true : null), load.output);
    await sleep(settleMs);
    const [weekMs, monthMs, rss]: [number[], number[], number[]] = [[], [], []];
    for (const node of nodes.filter((_, index) => index % (nodes.length / questions) === 0)) {
      weekMs.push(await answerMs(url, node, 7));
      monthMs.push(await answerMs(url, node, 30));
      await sleep(1000);
      rss.push(processCost(program.pid).rssBytes);
    }
    return { fileBytes, rssBytes: median(rss), weekMs, monthMs };
  } finally {
    await load.kill("SIGKILL");
    await program.kill("SIGKILL");
  }
}

async function answerMs(url: string, node: string, days: number): Promise<number> {
  const askedAt = performance.now();
  const response = await fetch(
    `${url}/v1/history?node=${node}&from=${Math.floor(Date.now() / 1000) - days * 86_400}`,
  );
  const { series } = (await response.json()) as HistoryAnswer;
  const ms = performance.now() - askedAt;
  if (!series.every(({ values }) => values.some((value) => value !== null)))
    throw new Error(`${node} has no history`);
  return ms;
}

async function startServer(
  dataDir: string,
  programs: string,
): Promise<{ readonly program: Program; readonly url: string }> {
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const env = {
    RINGRIFT_NODE_ID: "server-1",
    RINGRIFT_SERVERS: `ws://127.0.0.1:${port}/mesh`,
    RINGRIFT_HEALTH_SERVER_PORT: String(port),
    RINGRIFT_DATA_DIR: dataDir,
    RINGRIFT_LOG_LEVEL: "warn",
  };
  const program = startProgram("health-server", [], env, programs);
  await waitFor(
    "the history",
    async () => ((await fetch(`${url}/v1/history`)).ok ? true : null),
    program.output,
  );
  return { program, url };
}

function fileIn(dataDir: string): string {
  return join(dataDir, "health-server", "server-1", "history.db");
}
