import { fork } from "node:child_process";
import { parseArgs } from "node:util";
import { runDay } from "../packages/consensus/sim/day.ts";
import { type Departure, failoverMs } from "../packages/consensus/sim/failover.ts";
import { huntMutants } from "../packages/consensus/sim/hunt-mutants.ts";
import { mutants } from "../packages/consensus/sim/mutants.ts";
import { operations } from "../packages/consensus/sim/operations.ts";
import { termsWithRoom } from "../packages/consensus/sim/search/mail.ts";
import { search } from "../packages/consensus/sim/search/search.ts";
import { explainFailure, simulate } from "../packages/consensus/sim/simulation.ts";

const usage = `Usage: pnpm sim [--seeds N] [--nodes M] [--from S] [--jobs J] [--changes]
       pnpm sim --mutants [--seeds N]
       pnpm sim --exhaustive [--terms T] [--nodes M]
       pnpm sim --failover [--seeds N]
       pnpm sim --operations [--seeds N]
       pnpm sim --detection [--hours H] [--agents N] [--from S]

Check election invariants under seeded schedules of crashes, pauses, partitions and network faults.
  --seeds N   number of schedules, default 1000
  --nodes M   voters, 1 to 7; default 3, 4 and 5 in turn
  --from S    first seed, default 1
  --jobs J    parallel processes, default 1
  --changes   include spare servers and membership changes, starting with 1 to 5 voters
  --mutants   inject bugs one at a time and show which schedule detects each
  --exhaustive  explore every event order for 2 to 5 voters, default 3: loss, duplication, reordering, crashes,
              restarts, timeouts, leadership transfers and arbitrary nonbinding messages
  --terms T   maximum term, default 3 (at most 2 with more than 3 voters)
  --failover  measure failover in virtual time
  --operations  measure the longest time without a lease holder during membership changes
  --detection check for false down verdicts under restarts, 4 s pauses, 10 min of 20% loss and stalled servers
  --hours H   simulated duration, default 24
  --agents N  number of agents (with 3 servers), default 1000`;

const { values } = parseArgs({
  args: process.argv.slice(2).filter((argument) => argument !== "--"),
  options: {
    seeds: { type: "string", default: "1000" },
    nodes: { type: "string" },
    from: { type: "string", default: "1" },
    jobs: { type: "string", default: "1" },
    changes: { type: "boolean", default: false },
    mutants: { type: "boolean", default: false },
    exhaustive: { type: "boolean", default: false },
    terms: { type: "string", default: "3" },
    failover: { type: "boolean", default: false },
    operations: { type: "boolean", default: false },
    detection: { type: "boolean", default: false },
    hours: { type: "string", default: "24" },
    agents: { type: "string", default: "1000" },
    help: { type: "boolean", default: false },
  },
});
const nothing: Totals = { elections: 0, steps: 0, commands: 0, lists: 0, lostDisks: 0, slowestHealMs: 0 };
const startedAt = performance.now();
const seeds = count("seeds", values.seeds, 1, 100_000_000);
if (values.help) console.log(usage);
else if (values.mutants) await hunt();
else if (values.exhaustive) exhaustive();
else if (values.detection) detection();
else if (values.failover) failover();
else if (values.operations) operate();
else await schedules();

function count(name: string, text: string, low: number, high: number): number {
  const value = Number(text);
  if (Number.isInteger(value) && value >= low && value <= high) return value;
  console.error(`Invalid --${name} "${text}": expected an integer from ${low} to ${high}.\n\n${usage}`);
  process.exit(64);
}

function seconds(): string {
  return ((performance.now() - startedAt) / 1_000).toFixed(1);
}

interface Totals {
  readonly elections: number;
  readonly steps: number;
  readonly commands: number;
  readonly lists: number;
  readonly lostDisks: number;
  readonly slowestHealMs: number;
}

function sum(a: Totals, b: Totals): Totals {
  return {
    elections: a.elections + b.elections,
    steps: a.steps + b.steps,
    commands: a.commands + b.commands,
    lists: a.lists + b.lists,
    lostDisks: a.lostDisks + b.lostDisks,
    slowestHealMs: Math.max(a.slowestHealMs, b.slowestHealMs),
  };
}

function told({ elections, steps, commands, lists, lostDisks }: Totals): string {
  return `${elections} elections, ${steps} packets, ${commands} commands, ${lists} membership changes, ${lostDisks} lost disks`;
}

async function schedules(): Promise<void> {
  const from = count("from", values.from, 0, 4_294_967_295);
  const jobs = Math.min(seeds, count("jobs", values.jobs, 1, 64));
  const totals = jobs === 1 ? range(from) : await shared(from, jobs);
  // A share of the schedules hands its totals to the process that began it.
  if (process.send !== undefined) {
    process.send(totals);
    return;
  }
  const healed = `slowest recovery to one leader ${totals.slowestHealMs.toFixed(0)} ms`;
  console.log(`${seeds} schedules from seed ${from} passed: ${told(totals)}, ${healed}, ${seconds()} s.`);
}

function range(from: number): Totals {
  const nodes = values.nodes === undefined ? null : count("nodes", values.nodes, 1, 7);
  let totals = nothing;
  for (let done = 0; done < seeds; done += 1) {
    const seed = from + done;
    const { changes } = values;
    const options = { seed, changes, nodes: nodes ?? (changes ? 1 + (seed % 5) : 3 + (seed % 3)) };
    const result = simulate(options);
    if (result.failure !== null) {
      console.error(explainFailure(options));
      process.exit(1);
    }
    totals = sum(totals, { ...result, slowestHealMs: result.healedMs ?? 0 });
    if ((done + 1) % 1_000 === 0)
      console.log(`${done + 1} schedules from seed ${from}, ${told(totals)}, ${seconds()} s`);
  }
  return totals;
}

/** The same in so many processes, each with a part of the seeds. */
async function shared(from: number, jobs: number): Promise<Totals> {
  const sizes = Array.from({ length: jobs }, (_, job) => Math.floor((seeds + job) / jobs));
  const nodes = values.nodes === undefined ? [] : ["--nodes", values.nodes];
  const flags = values.changes ? [...nodes, "--changes"] : nodes;
  let next = from;
  const parts = sizes.map((size) => {
    const child = fork(import.meta.filename, ["--from", `${next}`, "--seeds", `${size}`, ...flags]);
    next += size;
    return new Promise<Totals>((resolve) => {
      child.once("message", (totals) => resolve(totals as Totals));
      child.once("exit", (code) => {
        if (code !== 0) process.exit(1);
      });
    });
  });
  return (await Promise.all(parts)).reduce(sum, nothing);
}

async function hunt(): Promise<void> {
  const hunts = await huntMutants(seeds, true, ({ mutant, hunter, caught }) => {
    const how = caught === null ? `NOT CAUGHT by ${hunter}` : `${caught.by}: ${caught.invariant}`;
    console.log(`${mutant.padEnd(66)} ${how}`);
  });
  const missed = new Set(hunts.filter((each) => each.caught === null).map(({ mutant }) => mutant));
  const caught = mutants.length - missed.size;
  const searched = mutants.filter((mutant) => mutant.search !== undefined).length;
  console.log(
    `${caught} of ${mutants.length} bugs caught by every applicable method (${searched} by exhaustive search) in ${seconds()} s.`,
  );
  if (missed.size > 0) process.exitCode = 1;
}

function exhaustive(): void {
  const nodes = count("nodes", values.nodes ?? "3", 2, 5);
  const maxTerm = count("terms", values.terms, 1, Math.min(4, termsWithRoom(nodes)));
  const result = search({ nodes, maxTerm }, ({ visits, open }) =>
    console.log(`${visits} states visited, ${open} open, ${seconds()} s`),
  );
  const { visits, moves, snapshots, situations, violation } = result;
  if (violation !== null) {
    console.error([violation.rule, ...violation.trace].join("\n"));
    process.exit(1);
  }
  console.log(
    `${nodes} voters up to term ${maxTerm} passed: all ${visits} states, ${moves} transitions, ${situations} situations and ${snapshots} voter snapshots, ${seconds()} s. Only the term is bounded: restarts, crashes, timeouts, message loss, duplication and reordering, and spurious polls and rejections are unlimited.`,
  );
}

function detection(): void {
  const hours = count("hours", values.hours, 1, 1_000);
  const agents = count("agents", values.agents, 1, 20_000);
  const seed = count("from", values.from, 0, 4_294_967_295);
  const day = runDay({ seed, agents, servers: 3, hours }, (hour) =>
    console.log(`hour ${hour}, ${seconds()} s`),
  );
  const { detectionsMs: found, watchedSeconds, violation } = day;
  const at = (share: number): string =>
    (found[Math.floor((found.length - 1) * share)] ?? Number.NaN).toFixed(0);
  console.log(
    `${hours} h, ${agents} agents, 3 servers, seed ${seed}: ${day.pauses} pauses of 4 s, ${day.crashes} crashes, ${day.leaves} leaves, ${day.restarts} restarts, ${day.stalls} server stalls; ${(watchedSeconds / 3_600).toFixed(1)} h of activity simulated in full.\n${day.liveDeclaredDown} live members declared down. Crash detection on every server: median ${at(0.5)} ms, p99 ${at(0.99)} ms (${found.length}). ${seconds()} s.`,
  );
  if (violation === null) return;
  console.error(violation);
  process.exit(1);
}

function failover(): void {
  const departures: readonly Departure[] = ["killed", "frozen", "asked to stop"];
  for (const nodes of [3, 5]) {
    for (const departure of departures) {
      const times = Array.from({ length: seeds }, (_, seed) => failoverMs({ seed, nodes, departure }));
      times.sort((a, b) => a - b);
      const at = (share: number): string => (times[Math.floor((seeds - 1) * share)] ?? Number.NaN).toFixed(0);
      console.log(
        `leader of ${nodes} ${departure}: a majority agrees on a new leader after ${at(0.5)} ms (median), ${at(0.99)} ms (p99), ${at(1)} ms (worst of ${seeds})`,
      );
    }
  }
}

function operate(): void {
  for (const [name, run] of operations) {
    const times = Array.from({ length: seeds }, (_, seed) => run(seed).seen.longestLeaderlessMs);
    console.log(`${name}: at most ${Math.max(...times)} ms without a lease holder (worst of ${seeds})`);
  }
}
