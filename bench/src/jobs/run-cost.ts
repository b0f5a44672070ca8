import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { releasedVersion, unpackRelease } from "@ringrift/e2e/released";
import { startTraining, trainerModule } from "@ringrift/e2e/training";
import { withWatch } from "@ringrift/e2e/training/watch-cases";
import { type Figure, median } from "../figure.ts";
import { processCost } from "../process-cost.ts";
import { sleep } from "../timed.ts";

const costSeconds = 60;
const steps = 200_000;

/** What the watch costs a step of a training, and its agent. */
export async function run(): Promise<Figure[]> {
  return [
    ...stepCostFigures(),
    { name: "agent_cpu_beside_a_job", unit: "times idle", value: await agentCost() },
  ];
}

/** Beside the released copy, turn by turn. */
function stepCostFigures(): Figure[] {
  const release = unpackRelease();
  try {
    const pairs = Array.from(
      { length: 9 },
      () => [stepCost(trainerModule), stepCost(release.programs)] as const,
    );
    const [costs, ratios] = [pairs.map(([cost]) => cost), pairs.map(([cost, before]) => cost / before)];
    return [
      { name: "watch_cost_a_step", unit: "us", value: median(costs), runs: costs },
      {
        name: "watch_cost_beside_released",
        unit: "times",
        value: median(ratios),
        runs: ratios,
        note: releasedVersion,
      },
    ];
  } finally {
    release.remove();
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
