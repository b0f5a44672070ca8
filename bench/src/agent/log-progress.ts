import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { unpackRelease } from "@ringrift/e2e/released";
import { TrainingHost } from "@ringrift/local/training-host";
import { jobListSchema } from "@ringrift/protocol/internal";
import type { Figure } from "../figure.ts";
import { compareAgents } from "./probes/compare-agents.ts";
import { type Lab, withLab } from "./probes/lab.ts";

const linesPerSecond = 10;
const jobs = Array.from({ length: 8 }, (_, index) => ({ id: 100 + index, name: `job-${index}` }));

/** Megatron, torchtitan, Trainer, nanoGPT and a generic format. Every line is a step. */
const formats: readonly ((step: number, loss: string) => string)[] = [
  (step, loss) =>
    ` [2027-01-15 08:00:00] iteration ${step}/  500000 | consumed samples: ${step * 512} | elapsed time per iteration (ms): 100.2 | learning rate: 3.000000E-04 | global batch size:   512 | lm loss: ${loss}E+00 | loss scale: 1.0 | grad norm: 0.512 | number of skipped iterations:   0 | number of nan iterations:   0 |\n`,
  (step, loss) =>
    `[titan] 2027-01-15 08:00:00,000 - root - INFO - step: ${step}  loss:  ${loss}  memory: 60.12GiB(75.91%)  tps: 6,120  tflops: 354.41  mfu: 35.84%\n`,
  (step, loss) =>
    `\r  1%|▏         | ${step}/500000 [10:00<13:53:20, 10.00it/s]${step % 10 === 0 ? `{'loss': ${loss}, 'grad_norm': 0.5, 'learning_rate': 0.0003, 'epoch': 0.1}\n` : ""}`,
  (step, loss) => `iter ${step}: loss ${loss}, time 100.21ms, mfu 35.84%\n`,
  (step, loss) => `step ${step} loss ${loss} lr 0.0003\n`,
];

/** The cost of following job output, beside the last release. */
export function run(): Promise<Figure[]> {
  const { programs, remove } = unpackRelease();
  return withLab((lab) => measure(lab, programs)).finally(remove);
}

async function measure(lab: Lab, programs: string): Promise<Figure[]> {
  const host = new TrainingHost(join(lab.folder, "host"), { name: "gpu-2", jobs });
  let step = 100;
  const timer = setInterval(() => {
    step += 1;
    if (step % linesPerSecond === 0) host.tick(1);
    for (const [index, { id }] of jobs.entries())
      appendFileSync(
        join(lab.folder, `host/home/ada/slurm-${id}.out`),
        formats[index % formats.length]?.(step, (2 + 100 / step).toFixed(4)) ?? "",
      );
  }, 1000 / linesPerSecond);
  try {
    const hosts = { idle: {}, logging: host.environment() };
    const figures = await compareAgents(lab, "log_progress", programs, hosts);
    const listed = jobListSchema.parse(await (await fetch(`${lab.server}/v1/jobs`)).json()).jobs;
    const followed = listed.filter(({ progress }) => (progress?.step ?? 0) > step - 30 * linesPerSecond);
    return [
      ...figures,
      { name: "log_progress_followed_jobs", unit: `of ${jobs.length}`, value: followed.length },
    ];
  } finally {
    clearInterval(timer);
  }
}
