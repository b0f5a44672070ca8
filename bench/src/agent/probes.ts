import { type Program, startCommand } from "@ringrift/e2e/program";
import { type Figure, mean, median } from "../figure.ts";
import { processCost } from "../process-cost.ts";
import { runsPerFigure, sleep, versionOf } from "../timed.ts";
import { type Lab, scrapeEveryMs, seriesOf, settleMs, withLab } from "./probes/lab.ts";
import { ordinaryHost } from "./probes/ordinary-host.ts";
import { scrape } from "./probes/scraper.ts";

const ports = {
  empty: 18_791,
  exporter: 18_792,
  hurried: 18_793,
  scraped: 18_794,
  unscraped: 18_795,
};
const exporterName = "prometheus-node-exporter";
/** Each window has every check at least once. */
const [windows, windowMs] = [3, 60_000];
const clients = 8;
const loadWindowMs = 2_000;
/** Checks run more often than by default. */
const hurried = { RINGRIFT_HEALTH_CHECK_INTERVAL: "10" };
/** Node with the modules of its own that an agent needs, and nothing of ours. */
const floor = `
for (const name of ["child_process", "crypto", "fs/promises", "tls", "zlib"]) require(name);
require("http").createServer().listen(0, "127.0.0.1");`;

/** The cost of watching one host: agents that idle side by side, and one that many ask. */
export function run(): Promise<Figure[]> {
  return withLab(measure);
}

async function measure({ startAgent, onHost }: Lab): Promise<Figure[]> {
  const version = versionOf(exporterName, "--version");
  const exporter =
    version === null
      ? null
      : startCommand(exporterName, [`--web.listen-address=127.0.0.1:${ports.exporter}`], {});
  const [empty, often, scraped, unscraped, bare, least] = [
    idler(await startAgent(ports.empty, hurried)),
    idler(await startAgent(ports.hurried, { ...onHost, ...hurried })),
    idler(await startAgent(ports.scraped, onHost)),
    idler(await startAgent(ports.unscraped, onHost)),
    idler(startCommand(process.execPath, ["-e", "setInterval(() => {}, 1e6)"], {})),
    idler(startCommand(process.execPath, ["-e", floor], {})),
  ];
  const theirs = exporter && idler(exporter);
  await idle(
    [empty, often, scraped, unscraped, bare, least, ...(theirs === null ? [] : [theirs])],
    [ports.empty, ports.hurried, ports.scraped, ...(theirs === null ? [] : [ports.exporter])],
  );
  const busy = await throughput(exporter);
  const peer = (value: number | null): Pick<Figure, "peer" | "note"> =>
    value === null || version === null
      ? { note: `${exporterName} is not installed` }
      : { peer: { name: "node_exporter", version, value } };
  const scrapeMs = (mean(scraped.cpu) - mean(unscraped.cpu)) * (scrapeEveryMs / 60);
  return [
    { ...cpuFigure("agent_idle_cpu_ratio", empty), ...peer(theirs && mean(theirs.cpu)) },
    { ...rssFigure("agent_idle_rss_mb", empty), ...peer(theirs && Math.max(...theirs.rss)) },
    { ...cpuFigure("agent_training_host_cpu_ratio", often), note: `${ordinaryHost}, checks every 10 s` },
    rssFigure("agent_training_host_rss_mb", often),
    cpuFigure("agent_training_host_default_cpu_ratio", scraped),
    rssFigure("agent_training_host_default_rss_mb", scraped),
    { ...cpuFigure("agent_training_host_unscraped_cpu_ratio", unscraped), note: "without scrapes" },
    {
      name: "agent_training_host_scrape_cpu_ms",
      unit: "ms",
      value: scrapeMs,
      note: "derived from the difference",
    },
    rssFigure("empty_node_rss_mb", bare),
    { ...rssFigure("agent_floor_rss_mb", least), note: "Node with the built-in modules that an agent needs" },
    {
      name: "metrics_agent_requests_per_second",
      unit: "req/s",
      value: median(busy.runs),
      runs: busy.runs,
      ...peer(busy.peer),
    },
    { name: "metrics_agent_series", unit: "series", value: busy.series, note: "of the figure above" },
  ];
}

/** A program, and what it has cost in each window. */
interface Idler {
  readonly pid: number;
  readonly cpu: number[];
  readonly rss: number[];
}

function idler({ pid }: Program): Idler {
  return { pid, cpu: [], rss: [] };
}

function cpuFigure(name: string, { cpu }: Idler): Figure {
  return { name, unit: "CPU s/min", value: mean(cpu), runs: cpu };
}

function rssFigure(name: string, { rss }: Idler): Figure {
  return { name, unit: "MiB", value: Math.max(...rss), runs: rss };
}

async function idle(idlers: readonly Idler[], scrapedPorts: readonly number[]): Promise<void> {
  console.error(`  ${windows} minutes of idle agents, scraped every ${scrapeEveryMs / 1000} s`);
  async function scrapeFor(ms: number): Promise<void> {
    const from = performance.now();
    for (let due = scrapeEveryMs; due <= ms; due += scrapeEveryMs) {
      for (const port of scrapedPorts) await seriesOf(port);
      await sleep(from + due - performance.now());
    }
  }
  await scrapeFor(settleMs);
  for (let window = 0; window < windows; window += 1) {
    const started = performance.now();
    const before = idlers.map(({ pid }) => processCost(pid).cpuSeconds);
    await scrapeFor(windowMs);
    const minutes = (performance.now() - started) / 60_000;
    for (const [place, { pid, cpu, rss }] of idlers.entries()) {
      const { cpuSeconds, rssBytes } = processCost(pid);
      cpu.push((cpuSeconds - (before[place] ?? 0)) / minutes);
      rss.push(rssBytes / 2 ** 20);
    }
  }
}

interface Throughput {
  readonly runs: readonly number[];
  readonly peer: number | null;
  readonly series: number;
}

async function throughput(exporter: Program | null): Promise<Throughput> {
  console.error(`  ${clients} clients scraping /metrics continuously`);
  await scrape(ports.hurried, clients, loadWindowMs);
  const runs: number[] = [];
  for (let window = 0; window < runsPerFigure; window += 1)
    runs.push((await scrape(ports.hurried, clients, loadWindowMs)).requestsPerSecond);
  const peer = exporter === null ? null : await scrape(ports.exporter, clients, loadWindowMs);
  return { runs, peer: peer?.requestsPerSecond ?? null, series: await seriesOf(ports.hurried) };
}
