import { parseArgs } from "node:util";
import { type Figure, jsonLine, table } from "./figure.ts";
import { installPeers } from "./peers/install.ts";
import { putPeersOnPath } from "./peers/programs.ts";

interface Options {
  /** How long a benchmark goes on whose length people may choose. */
  readonly minutes?: number;
}

/** One benchmark: measures, tells of its progress on stderr, and returns its figures. */
interface Benchmark {
  readonly measures: string;
  readonly load: () => Promise<{ readonly run: (options: Options) => Promise<Figure[]> }>;
}

const benchmarks: Readonly<Record<string, Benchmark>> = {
  probes: {
    measures: "a sample of the host, and an idle and a busy agent, beside node_exporter",
    load: () => import("./probes.ts"),
  },
  detect: {
    measures: "a killed or frozen agent until every other member knows, beside serf",
    load: () => import("./detect.ts"),
  },
  failover: {
    measures: "a killed, frozen or stopped leader until a majority names the next, beside etcd",
    load: () => import("./failover.ts"),
  },
  servers: {
    measures: "the longest time without a leader while the list of servers grows, changes and shrinks",
    load: () => import("./list-changes.ts"),
  },
  scale: {
    measures: "what 5,000 agents cost one server",
    load: () => import("./scale.ts"),
  },
  server: {
    measures: "a scrape of a server with 60,000 series, and whom it keeps waiting, beside prom-client",
    load: () => import("./server.ts"),
  },
  answers: {
    measures: "the CPU time of /status and /metrics with 1,000 nodes, beside prom-client",
    load: () => import("./answers.ts"),
  },
  reports: {
    measures:
      "the reports of hosts with 8 and 16 GPUs: how soon a server has them, how long they are, and what 256 such hosts cost",
    load: () => import("./reports.ts"),
  },
  reconnect: {
    measures: "1,000 agents that lose every link at once until all are back",
    load: () => import("./reconnect.ts"),
  },
  truth: {
    measures: "how soon all programs say the same, and how often one says what is not true",
    load: () => import("./truth.ts"),
  },
  history: {
    measures:
      "what history costs 2,000 nodes, a month of 1,000 nodes, what 200 killed servers lose, and a question to ten million events",
    load: () => import("./history.ts"),
  },
  notify: {
    measures: "a lost GPU until people are told, beside Prometheus, and what 200 killed leaders lose",
    load: () => import("./notify.ts"),
  },
  quiet: {
    measures: "alerts, messages and pauses without a fault, and how soon people hear of a real one",
    load: () => import("./quiet.ts"),
  },
  runs: {
    measures:
      "real trainings that hang, work or rest and what people are told of each, false alarms, and what the watch costs",
    load: () => import("./runs.ts"),
  },
  recovery: {
    measures:
      "a lost GPU until Slurm gives the node no new jobs, a month of drains, and what 200 killed leaders do twice or forget",
    load: () => import("./recovery.ts"),
  },
  page: {
    measures: "the page with 1,000 and 10,000 nodes: its first screen, a new fault, and how it moves",
    load: () => import("./page.ts"),
  },
  commands: {
    measures: "what a start of ringrift costs, beside a Node that does nothing",
    load: () => import("./command-start.ts"),
  },
  supervisor: {
    measures: "daemons kept alive and ended whole, beside runit, s6, supervisord and pm2",
    load: () => import("./supervisor.ts"),
  },
};

const names = Object.keys(benchmarks);
const usage = `Usage: pnpm bench [NAME...] [--minutes N]

Measures and prints a table, then one line of JSON per figure. Without a name, all of them:
${names.map((name) => `  ${name.padEnd(12)}${benchmarks[name]?.measures}`).join("\n")}

  --minutes N   how long quiet goes on in real time, default 30

Close other programs first: a busy machine shows in every figure.`;

const { values, positionals: wanted } = parseArgs({
  args: process.argv.slice(2).filter((argument) => argument !== "--"),
  allowPositionals: true,
  options: {
    help: { type: "boolean", short: "h" },
    minutes: { type: "string" },
    "install-peers": { type: "boolean" },
  },
});
if (values.help === true) {
  console.log(usage);
  process.exit(0);
}
const options = values.minutes === undefined ? {} : { minutes: Number(values.minutes) };
if (options.minutes !== undefined && !(options.minutes > 0)) {
  console.error(`--minutes needs a number above 0.\n\n${usage}`);
  process.exit(64);
}
const unknown = wanted.find((name) => benchmarks[name] === undefined);
if (unknown !== undefined) {
  console.error(`There is no benchmark "${unknown}".\n\n${usage}`);
  process.exit(64);
}
putPeersOnPath();
if (values["install-peers"] === true) process.exit(installPeers() ? 0 : 1);
for (const name of wanted.length > 0 ? wanted : names) {
  const benchmark = benchmarks[name];
  if (benchmark === undefined) continue;
  console.error(`${name}: ${benchmark.measures}`);
  const figures = await (await benchmark.load()).run(options);
  console.log(`${table(figures)}\n${figures.map(jsonLine).join("\n")}`);
}
