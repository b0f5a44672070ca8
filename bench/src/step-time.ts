import { availableParallelism } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Program, startCommand } from "@ringrift/e2e/program";
import { trainerModule } from "@ringrift/e2e/training";
import type { Figure } from "./figure.ts";
import { scrapeEveryMs, seriesOf, settleMs, withLab } from "./probes/lab.ts";
import { processCost } from "./process-cost.ts";
import { type Span, slowdownOf, type Turn } from "./step-time/slowdown.ts";
import { sleep } from "./timed.ts";

const ports = { ofJob: 18_791, ofGpus: 18_792 };
/** Two stops in a row are shorter than the silence after which a server suspects an agent. */
const spanMs = 1_250;
const job = fileURLToPath(new URL("step-time/job.py", import.meta.url));

/**
 * The step time of a PyTorch job while agents run, and while they are stopped. One agent watches this machine and the job, and
 * another a host of files with 8 GPUs. They do the work of a stop afterwards, so the job meets more work than on a real host.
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
    // Debian brings PyTorch for its own Python alone.
    const training = startCommand("/usr/bin/python3", [job, String(threads)], {
      PYTHONPATH: trainerModule,
      PYTHONDONTWRITEBYTECODE: "1",
      OMP_NUM_THREADS: String(threads),
      OPENBLAS_NUM_THREADS: String(threads),
      ...runs,
    });
    await sleep(settleMs);
    console.error(`  ${minutes} minutes in which the agents run and stand in turn`);
    const before = cpuSeconds();
    const turns = await alternate(agents, minutes * 60_000);
    const busy = (cpuSeconds() - before) / (minutes / 2);
    await sleep(spanMs);
    await training.kill("SIGTERM");
    const ends = /^ends (.*)$/m.exec(training.output())?.[1];
    if (ends === undefined) throw new Error(`the job failed: ${training.output()}`);
    const { share, bound, stepSeconds } = slowdownOf(JSON.parse(ends) as number[], turns);
    const note = `${turns.length} turns; the job has ${threads} of ${availableParallelism()} cores`;
    return [
      { name: "step_time_with_agent_more_percent", unit: "%", value: 100 * share, note },
      { name: "step_time_with_agent_bound_percent", unit: "%", value: 100 * bound, note: "95 % confidence" },
      { name: "step_time_without_agent_ms", unit: "ms", value: 1000 * stepSeconds },
      {
        name: "step_time_agent_cpu_ratio",
        unit: "CPU s/min",
        value: busy,
        note: "both agents, while they run",
      },
    ];
  });
}

/** Chance says which comes first in each turn, so that no rhythm of the machine falls on one side. */
async function alternate(agents: readonly Program[], ms: number): Promise<Turn[]> {
  const now = (): number => Number(process.hrtime.bigint()) / 1e9;
  let spansWithAgent = 0;
  async function span(signal: "SIGCONT" | "SIGSTOP"): Promise<Span> {
    const from = now();
    for (const agent of agents) agent.process.kill(signal);
    const isScraped = signal === "SIGCONT" && spansWithAgent++ % (scrapeEveryMs / spanMs) === 0;
    await Promise.all([sleep(spanMs), ...(isScraped ? Object.values(ports).map(seriesOf) : [])]);
    return [from, now()];
  }
  const turns: Turn[] = [];
  while (turns.length < ms / (2 * spanMs))
    turns.push(
      Math.random() < 0.5
        ? { withAgent: await span("SIGCONT"), without: await span("SIGSTOP") }
        : { without: await span("SIGSTOP"), withAgent: await span("SIGCONT") },
    );
  for (const agent of agents) agent.process.kill("SIGCONT");
  return turns;
}
