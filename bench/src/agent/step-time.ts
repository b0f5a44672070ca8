import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Program, startCommand } from "@ringrift/e2e/program";
import { trainerModule } from "@ringrift/e2e/training";
import type { Figure } from "../figure.ts";
import { processCost } from "../process-cost.ts";
import { sleep } from "../timed.ts";
import { scrapeEveryMs, seriesOf, settleMs, withLab } from "./probes/lab.ts";
import { type Span, slowdownOf, type Turn } from "./step-time/slowdown.ts";

const ports = { ofJob: 18_791, ofGpus: 18_792 };
/** The speed of a shared machine differs by a tenth between two spans, however long they are. So only many turns give a bound. */
const spanMs = 60;
const job = fileURLToPath(new URL("step-time/job.py", import.meta.url));

/**
 * The step time of a PyTorch job while agents run, and while they are stopped. One agent watches this machine and the job, and
 * another a host of files with 8 GPUs. They do the work of a stop afterwards, so all of it falls into half of the time, and the
 * figures are half of the difference.
 *
 * @param threads of the job; by default it leaves one core free
 */
export function run(
  { minutes = 4 }: { readonly minutes?: number },
  threads: number = Math.max(1, availableParallelism() - 1),
): Promise<Figure[]> {
  return withLab(async ({ folder, onHost, startAgent }) => {
    const runs = { RINGRIFT_RUNS: join(folder, "runs") };
    const agents = [await startAgent(ports.ofJob, runs), await startAgent(ports.ofGpus, onHost)];
    const cpuSeconds = (): number => agents.reduce((sum, { pid }) => sum + processCost(pid).cpuSeconds, 0);
    const endsFile = join(folder, "ends.json");
    // Debian brings PyTorch for its own Python alone.
    const training = startCommand("/usr/bin/python3", [job, String(threads), endsFile], {
      PYTHONPATH: trainerModule,
      PYTHONDONTWRITEBYTECODE: "1",
      OMP_NUM_THREADS: String(threads),
      OPENBLAS_NUM_THREADS: String(threads),
      ...runs,
    });
    await sleep(settleMs);
    console.error(`  alternately suspending and resuming the agents for ${minutes} minutes`);
    const before = cpuSeconds();
    const turns = await whileScraped(alternate(agents, minutes * 60_000));
    const busy = (cpuSeconds() - before) / minutes;
    await sleep(1_000);
    if ((await training.kill("SIGTERM")) !== 0) throw new Error(`the job failed: ${training.output()}`);
    const ends = JSON.parse(readFileSync(endsFile, "utf8")) as number[];
    const { share, bound, stepSeconds } = slowdownOf(ends, turns);
    const percent = (ofHalf: number): number => (100 * ofHalf) / 2;
    const note = `${turns.length} cycles; the job uses ${threads} of ${availableParallelism()} cores`;
    return [
      { name: "step_time_with_agent_more_percent", unit: "%", value: percent(share), note },
      {
        name: "step_time_with_agent_bound_percent",
        unit: "%",
        value: percent(bound),
        note: "95 % confidence",
      },
      { name: "step_time_without_agent_ms", unit: "ms", value: 1000 * stepSeconds },
      {
        name: "step_time_agent_cpu_ratio",
        unit: "CPU s/min",
        value: busy,
        note: "of both agents",
      },
    ];
  });
}

/** Chance says which comes first in each turn, so that no rhythm of the machine falls on one side. */
async function alternate(agents: readonly Program[], ms: number): Promise<Turn[]> {
  const now = (): number => Number(process.hrtime.bigint()) / 1e9;
  async function span(signal: "SIGCONT" | "SIGSTOP"): Promise<Span> {
    const from = now();
    for (const agent of agents) agent.process.kill(signal);
    await sleep(spanMs);
    return [from, now()];
  }
  const turns: Turn[] = [];
  const endAt = performance.now() + ms;
  while (performance.now() < endAt)
    turns.push(
      Math.random() < 0.5
        ? { withAgent: await span("SIGCONT"), without: await span("SIGSTOP") }
        : { without: await span("SIGSTOP"), withAgent: await span("SIGCONT") },
    );
  for (const agent of agents) agent.process.kill("SIGCONT");
  return turns;
}

async function whileScraped<Result>(work: Promise<Result>): Promise<Result> {
  const scrapes: Promise<number>[] = [];
  const timer = setInterval(() => scrapes.push(...Object.values(ports).map(seriesOf)), scrapeEveryMs);
  const result = await work;
  clearInterval(timer);
  await Promise.all(scrapes);
  return result;
}
