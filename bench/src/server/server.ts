import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Member, startCluster } from "@ringrift/e2e/cluster";
import { startCommand, waitFor } from "@ringrift/e2e/program";
import { Gauge, Registry } from "prom-client";
import { type Figure, median, quantile } from "../figure.ts";
import { sleep } from "../timed.ts";
import type { LoopTurns } from "./loop-turns.ts";

const agents = 100;
const readings = 600;
const gpusOfEach = 8;
const reportSeconds = 10;
const series = agents * readings;
const scrapes = 9;
const scrapesOfNewReports = 5;
const uncompiled = 5;
const scrapers = 8;
const healthSeconds = 20;
/** Longer than a page is kept. */
const newPageMs = 1_200;

/** What a scrape of one server with the readings of 100 GPU nodes costs, and whom it keeps waiting. */
export async function run(): Promise<Figure[]> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  const options = `--import=${new URL("loop-turns.ts", import.meta.url)}`;
  const serverEnv = { RINGRIFT_LOG_LEVEL: "warn", NODE_OPTIONS: options };
  const cluster = await startCluster({ servers: 1, agents: 0, serverEnv });
  const [server] = cluster.servers;
  if (server === undefined) throw new Error("no server was started");
  const main = fileURLToPath(new URL("../mesh/mesh-agents.ts", import.meta.url));
  const servers = `${server.url.replace("http", "ws")}/mesh`;
  const plan = JSON.stringify({ servers, agents, directory, readings, reportSeconds });
  const load = startCommand(process.execPath, [main, plan], {});
  try {
    const isComplete = async (): Promise<true | null> => ((await seriesOf(server)) === series ? true : null);
    await waitFor(`${series} series`, isComplete, load.output);
    // The first pages are written by code that is not compiled yet.
    await scrape(server, scrapes, newPageMs);
    return [...(await oneScraper(server)), await healthUnderScrape(server)];
  } finally {
    await load.kill("SIGKILL");
    await cluster.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function seriesOf({ url }: Member): Promise<number> {
  return (await (await fetch(`${url}/metrics`)).text()).split("\nringrift_bench_").length - 1;
}

async function oneScraper(server: Member): Promise<Figure[]> {
  console.error("  one scraper");
  await turns(server);
  await sleep(scrapes * newPageMs);
  const idle = await turns(server);
  const took = await scrape(server, scrapes, newPageMs);
  const busy = await turns(server);
  const tookWhenNew = await scrape(server, scrapesOfNewReports, reportSeconds * 1_000 + newPageMs);
  const busyWhenNew = await turns(server);
  const work = ((busy.workMs - idle.workMs) / (scrapes + uncompiled)).toFixed(0);
  return [
    {
      name: "metrics_60000_series_ms",
      unit: "ms",
      value: median(took),
      runs: took,
      peer: { name: "prom-client, not sent,", version: "15.1.3", value: await promClientMs() },
    },
    {
      name: "metrics_60000_series_all_new_ms",
      unit: "ms",
      value: median(tookWhenNew),
      runs: tookWhenNew,
      note: `all agents have reported since the last scrape; ${longest(busyWhenNew)}`,
    },
    {
      name: "metrics_60000_series_cpu_ms",
      unit: "ms",
      value: Number(work),
      note: "of the server's main thread",
    },
    {
      name: "metrics_loop_block_ms",
      unit: "ms",
      value: busy.longestMs,
      note: `${longest(busy)}; without scrapes ${longest(idle)}`,
    },
  ];
}

function longest({ longestMs, longestByClockMs }: LoopTurns): string {
  return `${longestMs.toFixed(1)} ms CPU time, ${longestByClockMs.toFixed(1)} ms wall time`;
}

/** Beside a server that does nothing else: what that one needs is the machine's part. */
async function healthUnderScrape(server: Member): Promise<Figure> {
  console.error(`  ${scrapers} continuous scrapers`);
  const bare = createServer((_, answer) => answer.end("{}"));
  await new Promise<void>((resolve) => bare.listen(0, "127.0.0.1", resolve));
  const bareUrl = `http://127.0.0.1:${(bare.address() as AddressInfo).port}/`;
  const health = `${server.url}/health`;
  const alone = await answers(health, 1, healthSeconds, 5);
  const pages = answers(`${server.url}/metrics`, scrapers, healthSeconds + 3, 0);
  await sleep(1_000);
  await turns(server);
  const [asked, ofBare] = await Promise.all([
    answers(health, 1, healthSeconds, 5),
    answers(bareUrl, 1, healthSeconds, 5),
  ]);
  const busy = await turns(server);
  const perSecond = (await pages).length / (healthSeconds + 3);
  bare.close();
  const p99 = (list: readonly number[]): string => `${quantile(list, 0.99).toFixed(1)} ms`;
  return {
    name: "health_p99_under_scrape_ms",
    unit: "ms",
    value: quantile(asked, 0.99),
    note: `${perSecond.toFixed(0)} scrapes/s; concurrent baseline server ${p99(ofBare)}; without scrapers ${p99(alone)}; ${longest(busy)}`,
  };
}

/** The first answers are read by code that is not compiled yet: those of the scraper's start do not count. */
async function scrape({ url }: Member, times: number, pauseMs: number): Promise<number[]> {
  const seconds = ((times + uncompiled - 0.5) * pauseMs) / 1_000;
  return (await answers(`${url}/metrics`, 1, seconds, pauseMs)).slice(-times);
}

/** How long each answer took, as another process saw it. */
async function answers(
  url: string,
  connections: number,
  seconds: number,
  pauseMs: number,
): Promise<number[]> {
  const main = fileURLToPath(new URL("http-load.ts", import.meta.url));
  const args = [url, connections, seconds, pauseMs].map(String);
  let printed = "";
  const load = startCommand(process.execPath, [main, ...args], {});
  load.onLine((line) => {
    printed = line;
  });
  if ((await load.exited) !== 0) throw new Error(load.output());
  return JSON.parse(printed) as number[];
}

/** What the server's event loop did since the last call. */
async function turns({ program }: Member): Promise<LoopTurns> {
  const said = (): readonly string[] => program.output().match(/(?<=^turns ).*/gm) ?? [];
  const before = said().length;
  program.process.kill("SIGUSR2");
  return JSON.parse(await waitFor("the server's turns", async () => said()[before] ?? null)) as LoopTurns;
}

async function promClientMs(): Promise<number> {
  const registry = new Registry();
  const gauges = Array.from({ length: readings / gpusOfEach }, (_, index) => {
    const labelNames = ["node", "gpu", "uuid"];
    return new Gauge({
      name: `ringrift_bench_${index}_celsius`,
      help: "h",
      labelNames,
      registers: [registry],
    });
  });
  const took: number[] = [];
  for (let run = 0; run < scrapes; run += 1) {
    for (const gauge of gauges)
      for (let index = 0; index < agents * gpusOfEach; index += 1) {
        const node = `gpu-${Math.floor(index / gpusOfEach)}`;
        const gpu = `${index % gpusOfEach}`;
        gauge.set({ node, gpu, uuid: `GPU-${node}-${gpu}` }, Math.random() * 100);
      }
    const from = performance.now();
    await registry.metrics();
    took.push(performance.now() - from);
  }
  return median(took);
}
