import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { type Figure, jsonLine, table } from "./figure.ts";
import { installPeers } from "./peers/install.ts";
import {
  installCommand,
  isInstalled,
  otherPrograms,
  type ProgramName,
  putPeersOnPath,
} from "./peers/programs.ts";

interface Options {
  /** How long a benchmark goes on whose length people may choose. */
  readonly minutes?: number;
}

/** One benchmark: measures, tells of its progress on stderr, and returns its figures. */
interface Benchmark {
  readonly measures: string;
  /** How long it takes on two idle cores with its peers, rounded up. No more than 5: split one that needs more. */
  readonly minutes: number;
  /** `--minutes` says how long it measures. Its start takes one more. */
  readonly goesOn?: true;
  readonly needs?: readonly ProgramName[];
  readonly load: () => Promise<{ readonly run: (options: Options) => Promise<Figure[]> }>;
}

const benchmarks: Readonly<Record<string, Benchmark>> = {
  "step-time": {
    measures: "the step time of a PyTorch job with and without an agent, while one core is free",
    minutes: 5,
    goesOn: true,
    needs: ["PyTorch"],
    load: () => import("./step-time.ts"),
  },
  "step-time-full": {
    measures: "as step-time, while the job takes every core",
    minutes: 5,
    goesOn: true,
    needs: ["PyTorch"],
    load: async () => ({
      run: async (options) => (await import("./step-time.ts")).run(options, availableParallelism()),
    }),
  },
  checks: {
    measures: "what each check costs, and whether checks find what they must",
    minutes: 3,
    load: () => import("./checks.ts"),
  },
  probes: {
    measures: "memory and CPU time of an agent on an empty host and on one with 8 GPUs, beside node_exporter",
    minutes: 5,
    needs: ["node_exporter"],
    load: () => import("./probes.ts"),
  },
  detect: {
    measures: "a killed or frozen agent until every other member knows, beside serf",
    minutes: 5,
    needs: ["serf"],
    load: () => import("./detect.ts"),
  },
  busy: {
    measures: "false alarms of 30 members while other programs want every core",
    minutes: 4,
    goesOn: true,
    load: () => import("./busy.ts"),
  },
  failover: {
    measures: "a killed, frozen or stopped leader until a majority names the next, beside etcd",
    minutes: 3,
    needs: ["etcd"],
    load: () => import("./failover.ts"),
  },
  "failover-etcd": {
    measures: "the same where etcd elects our leader",
    minutes: 4,
    needs: ["etcd"],
    load: () => import("./failover-by-etcd.ts"),
  },
  view: {
    measures: "what the other servers know of 3,000 bad nodes, and what that costs",
    minutes: 2,
    load: () => import("./view.ts"),
  },
  servers: {
    measures: "the longest time without a leader while the list of servers grows, changes and shrinks",
    minutes: 3,
    load: () => import("./list-changes.ts"),
  },
  scale: {
    measures: "what 5,000 agents cost one server",
    minutes: 3,
    load: () => import("./scale.ts"),
  },
  server: {
    measures: "a scrape of a server with 60,000 series, and whom it keeps waiting, beside prom-client",
    minutes: 4,
    load: () => import("./server.ts"),
  },
  answers: {
    measures: "the CPU time of /status and /metrics with 1,000 nodes, beside prom-client",
    minutes: 1,
    load: () => import("./answers.ts"),
  },
  reports: {
    measures:
      "the reports of hosts with 8 and 16 GPUs: how soon a server has them, how long they are, and what 256 such hosts cost",
    minutes: 3,
    load: () => import("./reports.ts"),
  },
  reconnect: {
    measures: "1,000 agents that lose every link at once until all are back",
    minutes: 3,
    load: () => import("./reconnect.ts"),
  },
  truth: {
    measures: "how soon all programs say the same, and how often one says what is not true",
    minutes: 4,
    load: () => import("./truth.ts"),
  },
  history: {
    measures: "disk, memory and answers of a server with a month of 1,000 nodes, beside the released version",
    minutes: 4,
    load: () => import("./history-month.ts"),
  },
  "history-events": {
    measures: "what history costs 2,000 nodes, and a question to ten million events",
    minutes: 4,
    load: () => import("./history-events.ts"),
  },
  "writer-kills": {
    measures: "what 200 killed writers of history lose",
    minutes: 3,
    load: () => import("./writers-killed.ts"),
  },
  "server-kills": {
    measures: "the events that 100 killed servers lose or repeat",
    minutes: 5,
    load: () => import("./servers-killed.ts"),
  },
  alerts: {
    measures: "500 open alerts through 20 changes of the leader",
    minutes: 2,
    load: () => import("./alerts-kept.ts"),
  },
  notify: {
    measures: "a lost GPU until people are told, beside Prometheus, and what 200 killed leaders lose",
    minutes: 5,
    needs: ["Prometheus", "Alertmanager"],
    load: () => import("./notify.ts"),
  },
  quiet: {
    measures: "alerts, messages and pauses without a fault, and how soon people hear of a real one",
    minutes: 5,
    goesOn: true,
    load: () => import("./quiet.ts"),
  },
  month: {
    measures: "false alerts and wrong drains in a month of 1,000 nodes, in virtual time",
    minutes: 5,
    load: () => import("./month.ts"),
  },
  runs: {
    measures: "real trainings that hang until their rank is named, and false alarms in a virtual day",
    minutes: 4,
    needs: ["PyTorch"],
    load: () => import("./runs.ts"),
  },
  "run-cases": {
    measures: "real trainings that hang, work or rest, and what people are told of each",
    minutes: 5,
    needs: ["PyTorch"],
    load: () => import("./run-cases.ts"),
  },
  "run-lightning": {
    measures: "as run-cases, with Lightning",
    minutes: 5,
    needs: ["training libraries"],
    load: async () => ({ run: async () => (await import("./run-cases.ts")).runWith("lightning") }),
  },
  "run-trainer": {
    measures: "as run-cases, with the Trainer of Transformers",
    minutes: 5,
    needs: ["training libraries"],
    load: async () => ({ run: async () => (await import("./run-cases.ts")).runWith("trainer") }),
  },
  "run-others": {
    measures: "as run-cases, with Accelerate, torchrun and Jupyter",
    minutes: 5,
    needs: ["training libraries"],
    load: async () => ({ run: async () => (await import("./run-cases.ts")).runWith("others") }),
  },
  "run-cost": {
    measures: "what the watch costs a step of a training, and its agent",
    minutes: 4,
    needs: ["PyTorch"],
    load: () => import("./run-cost.ts"),
  },
  recovery: {
    measures:
      "a lost GPU until Slurm gives the node no new jobs, and what 200 killed leaders do twice or forget",
    minutes: 4,
    needs: ["Slurm"],
    load: () => import("./recovery.ts"),
  },
  page: {
    measures: "the page with 1,000 and 10,000 nodes: its first screen, a new fault, and how it moves",
    minutes: 3,
    needs: ["Chromium"],
    load: () => import("./page.ts"),
  },
  "page-memory": {
    measures: "how the page's memory grows in an hour of updates of 10,000 nodes",
    minutes: 2,
    needs: ["Chromium"],
    load: () => import("./page-memory.ts"),
  },
  commands: {
    measures: "what a start of ringrift costs, beside a Node that does nothing",
    minutes: 1,
    load: () => import("./command-start.ts"),
  },
  supervisor: {
    measures: "daemons kept alive and ended whole, beside runit, s6, supervisord and pm2",
    minutes: 3,
    needs: ["runit", "s6", "supervisord", "pm2"],
    load: () => import("./supervisor.ts"),
  },
  "supervisor-load": {
    measures: "200 daemons that crash at once, and what 10,000 starts and stops leave behind",
    minutes: 4,
    load: () => import("./supervisor-load.ts"),
  },
  "supervisor-memory": {
    measures: "the memory that 10 and 100 daemons cost their supervisor, beside the same peers",
    minutes: 4,
    needs: ["runit", "s6", "supervisord", "pm2"],
    load: () => import("./supervisor-memory.ts"),
  },
  "daemon-output": {
    measures: "what the output of a daemon costs it and its supervisor",
    minutes: 2,
    load: () => import("./daemon-output.ts"),
  },
};

const names = Object.keys(benchmarks);
const usage = `Usage: pnpm bench [NAME...] [--minutes N]
       pnpm bench --install-peers

Measures and prints a table, then one line of JSON per figure. Without a name, all of them. The minutes are those of two cores:
${Object.entries(benchmarks)
  .map(([name, { minutes, measures }]) => `  ${name.padEnd(19)}${minutes} min  ${measures}`)
  .join("\n")}

  --minutes N       how long step-time, busy and quiet go on; with 30, quiet brings every kind of fault
  --install-peers   installs the peers, and all else that benchmarks need; it starts no service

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

const chosen = wanted.length > 0 ? wanted : names;
for (const name of chosen.filter((each) => missingOf(each).length > 0)) {
  const missing = missingOf(name).join(", ");
  console.error(`${name} ${canRun(name) ? "runs without" : "is left out: it needs"} ${missing}.`);
}
if (chosen.some((name) => missingOf(name).length > 0)) console.error(`To install them: ${installCommand}`);
const runnable = chosen.filter(canRun);
if (runnable.length < chosen.length) process.exitCode = 69;
if (runnable.length > 1) console.error(`${runnable.length} benchmarks take ${durationOf(runnable)}.`);
for (const name of runnable) {
  const benchmark = benchmarks[name];
  if (benchmark === undefined) continue;
  console.error(`${name} takes ${durationOf([name])}: ${benchmark.measures}`);
  const figures = await (await benchmark.load()).run(options);
  console.log(`${table(figures)}\n${figures.map(jsonLine).join("\n")}`);
}

function missingOf(name: string): readonly ProgramName[] {
  return benchmarks[name]?.needs?.filter((program) => !isInstalled(program)) ?? [];
}

function canRun(name: string): boolean {
  return missingOf(name).every((program) => otherPrograms[program].isOptional);
}

function durationOf(some: readonly string[]): string {
  const minutesOf = (name: string): number =>
    benchmarks[name]?.goesOn === true && options.minutes !== undefined
      ? Math.ceil(options.minutes + 1)
      : (benchmarks[name]?.minutes ?? 0);
  const minutes = some.reduce((sum, name) => sum + minutesOf(name), 0);
  return `about ${minutes} ${minutes === 1 ? "minute" : "minutes"}`;
}
