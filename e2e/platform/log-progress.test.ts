import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { JobRow } from "@ringrift/protocol";
import { alertListSchema, jobListSchema } from "@ringrift/protocol/internal";
import { afterAll, beforeAll, expect, it } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { waitFor } from "../harness/cluster/program.ts";
import { condaPrograms } from "../harness/services/conda.ts";
import { type FailureCluster, startFailureCluster } from "../harness/training/failure-cluster.ts";

const script = fileURLToPath(new URL("../harness/training/unmodified.py", import.meta.url));
// The test cluster does not set SLURM_JOB_GPUS, by which the agent recognizes a GPU job that is starting.
const programs = `env SLURM_JOB_GPUS=0 OMP_NUM_THREADS=1 GLOO_SOCKET_IFNAME=lo HF_HUB_OFFLINE=1 ${condaPrograms("frameworks")}`;
const python = `${programs}/python3`;
const timeoutMs = 600_000;
const defaultCheckSeconds = 60;
const measuredSteps = 80;

let cluster: FailureCluster;
beforeAll(async () => {
  cluster = await startFailureCluster(defaultCheckSeconds);
}, timeoutMs);
afterAll(() => cluster?.stop(), timeoutMs);

const get = async (path: string): Promise<unknown> => (await fetch(`${cluster.server}/v1/${path}`)).json();

async function jobNamed(name: string): Promise<JobRow | undefined> {
  return jobListSchema.parse(await get("jobs")).jobs.find((job) => job.name === name);
}

function writtenStep(name: string): number {
  const file = join(cluster.directory, `work/${name}.log`);
  return Number(
    (existsSync(file) ? readFileSync(file, "utf8") : "").match(/(?<=\| )\d+(?=\/\d+ \[)/g)?.at(-1) ?? 0,
  );
}

/** For each step, the seconds from its appearance in the file to its appearance in the API. */
async function measureDelays(name: string): Promise<readonly number[]> {
  const writtenAt: number[] = [];
  const delays: number[] = [];
  while (delays.length < measuredSteps) {
    const shown = (await jobNamed(name))?.progress?.step ?? 0;
    const [written, now] = [writtenStep(name), performance.now() / 1000];
    expect(shown).toBeLessThanOrEqual(written);
    while (writtenAt.length < written) writtenAt.push(now);
    expect(now - (writtenAt[delays.length] ?? now), `the delay of ${name}`).toBeLessThan(30);
    delays.push(...writtenAt.slice(delays.length, shown).map((at) => now - at));
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
  return delays;
}

it.concurrent.each([
  ["defaults", `${python} ${script} default`, "--output"],
  ["stderr", `${python} -u ${script} logging`, "--error"],
  ["srun", `srun --gres=none ${python} ${script} logging`, "--output"],
  [
    "torchrun",
    `srun --gres=none ${programs}/torchrun --nproc-per-node=2 --master-port=PORT ${script} logging`,
    "--output",
  ],
])(
  "shows each step of an unmodified Trainer job within 30 s: %s",
  async (name, command, stream) => {
    const id = await cluster.sbatch(
      name,
      command.replace("PORT", String(await freePort())),
      `${stream}=${name}.log`,
    );
    try {
      const delays = await measureDelays(name);
      const { progress } = (await jobNamed(name)) ?? {};
      console.log(
        `${name}: first step ${delays[0]?.toFixed(1)} s, slowest ${Math.max(...delays).toFixed(1)} s, loss ${progress?.loss}, ${progress?.stepsPerMinute} steps/min`,
      );
      expect(progress).toMatchObject({ motion: "moving", log: { epoch: null } });
      if (name === "stderr" || name === "torchrun") expect(progress?.loss).toBeGreaterThan(0);
    } finally {
      await cluster.slurm.ask("scancel", id);
    }
    expect(await cluster.ended(name)).toMatchObject({ step: writtenStep(name), log: { epoch: null } });
  },
  timeoutMs,
);

it(
  "alerts on a persistent NaN and records its lost work, but does not alert on a silent log",
  async () => {
    const submit = (mode: string): Promise<string> =>
      cluster.sbatch(mode, `${python} -u ${script} ${mode}`, `--output=${mode}.log`);
    const id = await submit("nan");
    await submit("silent");
    await submit("cpu");
    const jobAlerts = async () =>
      alertListSchema.parse(await get("alerts")).alerts.filter(({ subject }) => subject.startsWith("job:"));
    await waitFor("the alert", async () => (await jobAlerts())[0] ?? null, undefined, timeoutMs);
    const silentSeconds = async (): Promise<number> =>
      Date.now() / 1000 - ((await jobNamed("silent"))?.progress?.stepAt ?? Number.NaN);
    await expect.poll(silentSeconds, { interval: 1000, timeout: 300_000 }).toBeGreaterThan(120);
    expect(await jobAlerts()).toMatchObject([{ kind: "loss_invalid", subject: `job:slurm:${id}` }]);
    expect((await jobNamed("silent"))?.progress?.step).toBe(80);
    expect((await jobNamed("cpu"))?.progress?.step ?? null).toBeNull();

    await cluster.slurm.ask("scancel", id);
    const ended = await cluster.ended("nan");
    expect(ended).toMatchObject({ failed: true, loss: "NaN", diagnosis: { verdict: "job" } });
    expect(ended.lostGpuHours).toBeGreaterThan(0);
    expect(await cluster.ringrift("job", id)).toMatch(/\(from log\).*checkpoint at step 80\b/s);
  },
  timeoutMs,
);
