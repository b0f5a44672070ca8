import { execFile, execFileSync, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { parseStatusFile } from "@ringrift/job-watch/test-kit";
import type { JobDetail, PastJobList } from "@ringrift/protocol";
import type { AlertList } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { todaysPrograms } from "../harness/cluster/program.ts";
import { releasedPackage } from "../harness/releases/released.ts";
import { libraryCases } from "../harness/training/cases.ts";
import { trainerModule } from "../harness/training/training.ts";
import { type Watch, watchCases, withWatch } from "../harness/training/watch-cases.ts";

const cache = process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache");
const python = join(cache, "ringrift-programs/frameworks/bin/python3");
const script = join(import.meta.dirname, "../harness/training/diverge.py");
const pythonEnv = {
  PATH: process.env.PATH,
  PYTHONPATH: trainerModule,
  PYTHONDONTWRITEBYTECODE: "1",
  OMP_NUM_THREADS: "1",
  HF_HUB_OFFLINE: "1",
};
const polling = { timeout: 300_000, interval: 1000 };

async function checkDivergence(
  { folder, runs, server }: Watch,
  framework: string,
  id: string,
): Promise<void> {
  const get = async <T>(path: string): Promise<T> =>
    (await (await fetch(`${server}/v1/${path}`)).json()) as T;
  const cwd = join(folder, framework);
  const firstRuns = join(cwd, "runs");
  mkdirSync(firstRuns, { recursive: true });
  const env = { ...pythonEnv, HOME: cwd };
  await promisify(execFile)(python, [script, framework, "first"], {
    cwd,
    env: { ...env, RINGRIFT_RUNS: firstRuns },
  });
  const first = parseStatusFile(readFileSync(join(firstRuns, readdirSync(firstRuns)[0] ?? "")), 0);
  expect(first?.progress, framework).toMatchObject({ step: 6, loss: 2, checkpoint: { step: 6 } });

  const child = spawn(python, [script, framework, "resume"], {
    cwd,
    env: { ...env, RINGRIFT_RUNS: runs, SLURM_JOB_ID: id },
    stdio: "ignore",
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  const advice = "checkpoint at step 12,";
  const alertAction = async () =>
    (await get<AlertList>("alerts")).alerts.find(
      ({ subject, kind }) => subject === `job:slurm:${id}` && kind === "loss_invalid",
    )?.action;
  await expect.poll(alertAction, { ...polling, message: framework }).toContain(advice);
  const progress = async () => (await get<JobDetail>(`jobs/${id}`)).job.progress;
  await expect.poll(async () => (await progress())?.checkpoint?.step, polling).toBeGreaterThan(20);
  // At most 180 steps and 600 batches fit into a minute.
  expect((await progress())?.stepsPerMinute, framework).toBeLessThan(200);

  child.kill("SIGKILL");
  await expect
    .poll(async () => JSON.stringify(await get<PastJobList>(`past-jobs?job=${id}`)), polling)
    .toContain(advice);
}

it("resumed runs with gradient accumulation report optimizer steps and the last checkpoint before a NaN", async () => {
  await withWatch((watch) =>
    Promise.all(
      ["trainer", "lightning", "accelerate"].map((name, index) =>
        checkDivergence(watch, name, `710${index}`),
      ),
    ),
  );
}, 900_000);

it.each(["trainer", "lightning", "accelerate", "dispatcher"])(
  "%s: only the rank with the slow loader accumulates loader time",
  async (framework) => {
    const cwd = mkdtempSync(join(tmpdir(), "ringrift-loader-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const runs = join(cwd, "runs");
    mkdirSync(runs);
    const launcher = [
      "-m",
      "torch.distributed.run",
      "--nproc-per-node=2",
      `--master-port=${await freePort()}`,
    ];
    await promisify(execFile)(python, [...launcher, join(script, "../slow-loader.py"), framework], {
      cwd,
      env: { ...pythonEnv, HOME: cwd, RINGRIFT_RUNS: runs, GLOO_SOCKET_IFNAME: "lo" },
    });
    const statuses = readdirSync(runs).map((name) => parseStatusFile(readFileSync(join(runs, name)), 0));
    const [slow, other] = [0, 1].map((rank) => statuses.find((one) => one?.rank === rank)?.progress);
    expect([slow?.step, other?.step]).toEqual([10, 10]);
    expect(slow?.loaderSeconds).toBeGreaterThan(2.5);
    if (framework === "dispatcher") expect(other?.loaderSeconds).toBeUndefined();
    else expect(other?.loaderSeconds).toBeLessThan((slow?.loaderSeconds ?? 0) / 4);
  },
  300_000,
);

it("a hang names the stalled rank, also with the released ringrift.py", async () => {
  const released = mkdtempSync(join(tmpdir(), "ringrift-client-"));
  onTestFinished(() => rmSync(released, { recursive: true }));
  execFileSync("tar", [
    "-xzf",
    releasedPackage,
    "-C",
    released,
    "--strip-components=2",
    "package/dist/ringrift.py",
  ]);
  const cases = libraryCases.filter(({ command }) => /-(?:data|step)-hangs$/.test(command));
  const older = cases
    .filter(({ command }) => command.endsWith("lightning-step-hangs"))
    .map((one) => ({ ...one, env: { PYTHONPATH: released } }));
  const outcomes = await watchCases([...cases, ...older], python, todaysPrograms, 60);
  expect(outcomes.filter(({ isRight }) => !isRight)).toEqual([]);
}, 900_000);
