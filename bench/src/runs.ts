import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { waitFor } from "@ringrift/e2e/program";
import { habits } from "@ringrift/e2e/quiet/job-habits";
import { playBack, WatchedJob, witnessed } from "@ringrift/e2e/quiet/jobs";
import { startTraining, type Training, trainerModule } from "@ringrift/e2e/training";
import { furtherCases, libraryCases, runCases } from "@ringrift/e2e/training/cases";
import { type Outcome, watchCases, withWatch } from "@ringrift/e2e/training/watch-cases";
import type { JobRow } from "@ringrift/protocol";
import { type Figure, median } from "./figure.ts";
import { processCost } from "./process-cost.ts";
import { sleep } from "./timed.ts";

/** How a rank hangs: by a signal, or while it gets its next batch. */
const hangs = ["stop", "lock", "pipe", "sleep 10000", "loop", "disk"] as const;
const hangsAtOnce = 4;
const rounds = 5;
const costSeconds = 60;
const steps = 200_000;
const root = fileURLToPath(new URL("../..", import.meta.url));
const released = "1cf08fad";

/** Hangs of real trainings until they are told, with their rank; false alarms; and what the watch costs. */
export async function run(): Promise<Figure[]> {
  const seconds: number[] = [];
  const named = { right: 0, wrong: 0 };
  for (let round = 0; round < rounds; round += 1) {
    for (const { toldSeconds, rank, hung } of await hangTogether(round)) {
      seconds.push(toldSeconds);
      if (rank === hung) named.right += 1;
      else if (rank !== null) named.wrong += 1;
    }
    console.error(`runs: ${seconds.length} hangs, ${named.right} ranks named, ${named.wrong} wrong ones`);
  }
  const alarms = Object.values(habits).flatMap((habit, index) =>
    new WatchedJob(habit, index + 1).run(86_400),
  );
  const wrongRows = Object.entries(witnessed).filter(([, row]) => !(Number(playBack(row, 300)) <= 75));
  const rows = Object.keys(witnessed).length;
  return [
    { name: "stuck_run_told_seconds", unit: "s", value: median(seconds), runs: seconds },
    { name: "right_rank_named", unit: "%", value: (100 * named.right) / seconds.length },
    { name: "wrong_rank_named", unit: "%", value: (100 * named.wrong) / seconds.length },
    ...(await caseFigures()),
    { name: "witness_rows_right", unit: `of ${rows}`, value: rows - wrongRows.length },
    {
      name: "false_alarms_in_24_hours",
      unit: "",
      value: alarms.length,
      note: `of ${Object.keys(habits).length} trainings`,
    },
    ...stepCostFigures(),
    { name: "agent_cpu_beside_a_job", unit: "times idle", value: await agentCost() },
  ];
}

/** Real trainings that hang, work or rest, also with libraries. */
async function caseFigures(): Promise<Figure[]> {
  const outcomes = [
    ...(await watchCases([...runCases, ...furtherCases], "/usr/bin/python3")),
    ...(await watchCases(libraryCases, pythonWithLibraries())),
  ];
  for (const { runCase, told, output } of outcomes.filter(({ isRight }) => !isRight))
    console.error(`runs: ${runCase.command} was told as: ${told.join(" | ")}\n${output}`);
  const right = (name: string, some: readonly Outcome[]): Figure => ({
    name,
    unit: `of ${some.length}`,
    value: some.filter(({ isRight }) => isRight).length,
  });
  const slowest = (name: string, pattern: RegExp): Figure => {
    const runs = outcomes.flatMap((one) =>
      pattern.test(one.runCase.command) ? (one.stuckAfterSeconds ?? []) : [],
    );
    return { name, unit: "s", value: Math.max(...runs), runs };
  };
  return [
    right(
      "reported_runs_right",
      outcomes.filter(({ runCase }) => runCase.isReported),
    ),
    right(
      "other_runs_right",
      outcomes.filter(({ runCase }) => !runCase.isReported),
    ),
    slowest("hang_after_an_evaluation_told_seconds", /after-an-evaluation/),
    slowest(
      "hang_outside_the_loop_told_seconds",
      /after-the-loop|between-loops|its-start|one-does-not|end-hangs/,
    ),
  ];
}

/** From conda-forge, once. */
function pythonWithLibraries(): string {
  const prefix = join(root, "node_modules/.cache/trainers");
  const packages = ["pytorch-cpu", "lightning", "transformers", "accelerate", "ipykernel"];
  if (!existsSync(prefix))
    execFileSync("micromamba", [
      "create",
      "--yes",
      "--quiet",
      "--prefix",
      prefix,
      "--channel",
      "conda-forge",
      ...packages,
    ]);
  return join(prefix, "bin/python");
}

interface Hang {
  /** After the last step of the job. */
  readonly toldSeconds: number;
  readonly hung: number;
  /** The one that was named. */
  readonly rank: number | null;
}

/** Lets several jobs hang in each way at the same time. */
async function hangTogether(round: number): Promise<readonly Hang[]> {
  return await withWatch(async ({ folder, runs, server }) => {
    const trainings = new Map<string, Training>();
    const rowsOf = async (): Promise<readonly JobRow[]> => {
      const answer = await fetch(`${server}/v1/jobs`);
      return ((await answer.json()) as { readonly jobs: readonly JobRow[] }).jobs;
    };
    try {
      for (let index = 0; index < hangs.length * hangsAtOnce; index += 1)
        trainings.set(`job-${index}`, await startTraining(folder, `job-${index}`, runs));
      const areMoving = async (): Promise<true | null> => {
        const moving = (await rowsOf()).filter(({ progress }) => (progress?.step ?? 0) > 5);
        return moving.length === trainings.size ? true : null;
      };
      await waitFor("all jobs to move", areMoving, undefined, 400_000);
      const hungRanks = new Map<string, number>();
      for (const [index, [name, training]] of [...trainings].entries()) {
        const rank = (index + round) % 4;
        hungRanks.set(name, rank);
        const hang = hangs[index % hangs.length] ?? "stop";
        if (hang === "stop") training.signal(rank, "SIGSTOP");
        else training.fault(rank, "load", hang);
      }
      const told = new Map<string, Hang>();
      await waitFor("all jobs to be told as stuck", async () => {
        for (const { name, progress } of await rowsOf()) {
          if (progress?.motion !== "stuck" || told.has(name)) continue;
          const toldSeconds = Date.now() / 1000 - (progress.stepAt ?? 0);
          told.set(name, {
            toldSeconds,
            hung: hungRanks.get(name) ?? -1,
            rank: progress.heldUpBy?.rank ?? null,
          });
        }
        return told.size === trainings.size ? true : null;
      });
      return [...told.values()];
    } finally {
      await Promise.all([...trainings.values()].map(async (training) => await training.end()));
    }
  });
}

/** Beside the released copy, turn by turn. */
function stepCostFigures(): Figure[] {
  const earlier = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  try {
    const text = execFileSync("git", ["show", `${released}:packages/probes/src/ranks/ringrift.py`], {
      cwd: root,
    });
    writeFileSync(join(earlier, "ringrift.py"), text);
    const pairs = Array.from({ length: 9 }, () => [stepCost(trainerModule), stepCost(earlier)] as const);
    const [costs, ratios] = [pairs.map(([cost]) => cost), pairs.map(([cost, before]) => cost / before)];
    return [
      { name: "watch_cost_a_step", unit: "us", value: median(costs), runs: costs },
      {
        name: "watch_cost_beside_released",
        unit: "times",
        value: median(ratios),
        runs: ratios,
        note: released,
      },
    ];
  } finally {
    rmSync(earlier, { recursive: true });
  }
}

/** What `ringrift.watch` adds to each step of a loop. */
function stepCost(module: string): number {
  const code = `
import ringrift, time
def took(batches):
  start = time.perf_counter()
  for _ in batches: pass
  return time.perf_counter() - start
print((took(ringrift.watch(range(${steps}))) - took(range(${steps}))) / ${steps} * 1e6)`;
  const folder = mkdtempSync(join(tmpdir(), "ringrift-bench-"));
  try {
    const env = {
      PATH: process.env.PATH,
      PYTHONPATH: module,
      PYTHONDONTWRITEBYTECODE: "1",
      RINGRIFT_RUNS: folder,
    };
    return Number(execFileSync("python3", ["-c", code], { env, encoding: "utf8" }));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** CPU time of an agent beside a job that trains, in multiples of that of an idle one. */
async function agentCost(): Promise<number> {
  return await withWatch(async ({ folder, runs, agent }) => {
    const costOf = async (): Promise<number> => {
      await sleep(20_000);
      const before = processCost(agent.pid).cpuSeconds;
      await sleep(costSeconds * 1000);
      return processCost(agent.pid).cpuSeconds - before;
    };
    const idle = await costOf();
    const training = await startTraining(folder, "job", runs);
    try {
      return (await costOf()) / idle;
    } finally {
      await training.end();
    }
  });
}
