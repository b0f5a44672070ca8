import { globSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { PastJob } from "@ringrift/protocol";
import { afterAll, beforeAll, expect, it } from "vitest";
import { startCommand, waitFor } from "../harness/cluster/program.ts";
import { type FailureCluster, startFailureCluster } from "../harness/training/failure-cluster.ts";

const onSmall = (mount: string) => (run: string) =>
  `unshare --mount sh -c 'mount -t tmpfs -o size=1m small ${mount} && exec ${run}'`;
const asIs = (run: string): string => run;

/** Name, failure in `fail.py`, batch script, verdict, rank, cause. */
const failures = [
  ["exception", "exception", asIs, "job", 1, /ValueError/],
  ["script-continues", "exception", (run: string) => `${run}; echo done`, "job", 1, /ValueError/],
  ["first-minute", "startup", asIs, "job", 1, /ModuleNotFoundError|import/i],
  ["cuda-oom", "cuda-oom", asIs, "job", 1, /CUDA out of memory/],
  ["host-oom", "host-oom", asIs, "job", 1, /OOM-killed: the job exceeded its memory limit/],
  ["shm-full", "shm-full", onSmall("/dev/shm"), "job", 1, /shared memory/i],
  ["disk-full", "disk-full", onSmall("/mnt"), "storage", 1, /checkpoint|space|full/i],
  // The ranks disagree, and nothing shows which one is wrong.
  ["mismatch", "mismatch", asIs, "job", null, /mismatch|differ/i],
  ["ecc", "ecc", asIs, "node", 1, /Xid 48/],
  ["time-limit", "endless", asIs, "scheduler", null, /time limit/],
  ["srun", "exception", (run: string) => `srun --gres=none ${run}`, "job", 1, /ValueError/],
  ["tee", "exception", (run: string) => `${run} 2>&1 | tee tee.log >/dev/null`, "job", 1, /ValueError/],
  [
    "private-tmp",
    "exception",
    (run: string) => onSmall("/mnt")(`${run} >/mnt/log 2>&1`),
    "job",
    1,
    /ValueError/,
  ],
] as const;

let cluster: FailureCluster;
const ids = new Map<string, string>();
const hasSlurmState = ({ why }: PastJob): boolean => why.includes("Slurm: ");

beforeAll(async () => {
  cluster = await startFailureCluster();
  const submit = async (name: string, commands: string, ...options: string[]): Promise<unknown> =>
    ids.set(name, await cluster.sbatch(name, commands, ...options));
  for (const [name, failure, wrap] of failures)
    await submit(name, wrap(await cluster.torchrun(failure)), ...(name === "time-limit" ? ["--time=1"] : []));
  writeFileSync(
    join(cluster.directory, "work/append.log"),
    '[rank2]: Traceback (most recent call last):\n[rank2]:   File "a.py", line 1, in f\n[rank2]: KeyError: 7\n',
  );
  await submit("healthy", `${await cluster.torchrun("none")} >/dev/null 2>>append.log`);
  await submit("array", await cluster.torchrun("exception", "--redirects=3", "--log-dir=ranks"), "--array=7");
  await submit("cancelled", await cluster.torchrun("endless"));
  const plain = `cd ${cluster.directory}/work && ${await cluster.torchrun("cuda-oom")} >plain.log 2>&1`;
  startCommand("sh", ["-c", plain], {});
}, 300_000);
afterAll(() => cluster.stop());

it.each(failures)(
  "diagnoses an unmodified job: %s",
  async (name, _failure, _wrap, verdict, rank, cause) => {
    const job = await cluster.ended(name, (each) => name === "script-continues" || hasSlurmState(each));
    expect(job).toMatchObject({ id: ids.get(name), failed: true });
    expect(job.diagnosis, job.diagnosis?.evidence.join()).toMatchObject({
      verdict,
      rank,
      summary: expect.stringMatching(cause),
    });
    // These faults began while its neighbors were running.
    if (name !== "host-oom") expect(JSON.stringify(job)).not.toMatch(/OOM-killed/);
    if (name !== "ecc") expect(JSON.stringify(job)).not.toMatch(/Xid/);
  },
  1_000_000,
);

it("ignores an earlier attempt's traceback in the output of a job that completes", async () => {
  expect(await cluster.ended("healthy", hasSlurmState)).toMatchObject({ failed: false });
}, 600_000);

it("finds an array task by its name, and its error in per-rank files", async () => {
  const name = `${ids.get("array")}_7`;
  await cluster.ended(name, hasSlurmState);
  expect(await cluster.ringrift("job", name)).toMatch(
    new RegExp(`job ${name} \\(array\\) failed[^]*Verdict: job[^]*First failing rank: 1 on gpu-1`),
  );
  expect(await cluster.ringrift("job", `${ids.get("array")}`)).toMatch(
    /Job array \d+: 1 failed.*ValueError/s,
  );
}, 600_000);

it("gives a cancelled job no verdict", async () => {
  const id = ids.get("cancelled") ?? "";
  await waitFor("the job", async () => (await fetch(`${cluster.server}/v1/jobs/${id}`)).ok || null);
  await cluster.slurm.ask("scancel", id);
  const job = await cluster.ended(id, hasSlurmState);
  expect(job.failed).toBeNull();
  expect(job.diagnosis).toBeUndefined();
}, 600_000);

it("diagnoses torchrun without a scheduler", async () => {
  expect((await cluster.ended("root")).diagnosis).toMatchObject({ verdict: "job", rank: 1 });
}, 600_000);

it("recommends excluding the node, lists the verdicts, and publishes no output", async () => {
  expect(await cluster.ringrift("job", "ecc")).toContain("Resubmit with `--exclude=gpu-1`");
  const list = await cluster.ringrift("jobs", "--ended", "--bad");
  expect(list).toMatch(/disk-full .* storage /);
  expect(list).not.toContain("healthy");
  const output = join(cluster.directory, `work/slurm-${ids.get("exception")}.out`);
  expect(readFileSync(output, "utf8")).toContain("CANARY");
  const stored = globSync(join(cluster.directory, "data/**")).filter((path) => statSync(path).isFile());
  expect(stored.filter((path) => readFileSync(path).includes("CANARY"))).toEqual([]);
});
