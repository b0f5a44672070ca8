// Compares `appends` with what Slurm and the shell do to the output of an earlier attempt.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createRunWatch, type RunWatch } from "@ringrift/job-watch";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { killLeftovers, waitFor } from "../harness/cluster/program.ts";
import { type Slurm, startSlurm } from "../harness/services/slurm.ts";

const { signal } = new AbortController();
const append = "#SBATCH --open-mode=append\n";
const inheriting = "export SLURM_OPEN_MODE=a; sbatch";
const fromJob = `nested() { sbatch --quiet --wait --open-mode=append <<<$'#!/bin/bash\n'"sbatch $* >id"; cat id; }; nested`;
const trainer =
  "#!/bin/sh\necho $$ >pid.new; mv pid.new pid; until [ -e stop ]; do sleep 0.2; done; exit 1\n";
const logs = ["out", "log0"];
const idleHost = { gpus: [], jobs: [], faults: [] };

const cases: readonly (readonly [script: string, appends: boolean, sbatch?: string])[] = [
  [`${append}./train.py`, true],
  [`${append}srun train.py`, true],
  [`${append}srun --output=log%t train.py`, true],
  [`${append}./train.py >>log0`, true],
  [`${append}srun train.py 2>&1 | tee -a log0`, true],
  ["srun train.py", true, "sbatch --open-mode=append"],
  ["exec srun train.py", false, inheriting],
  ["export SLURM_OPEN_MODE=a; exec srun train.py", false],
  [`${append}./train.py`, true, inheriting],
  ["./train.py", false, inheriting],
  [`${append}srun train.py`, true, fromJob],
  ["srun train.py", false, fromJob],
  ["./train.py", true, "sbatch --open-mode=append"],
  ["srun --open-mode=append train.py", false],
  ["export SLURM_OPEN_MODE=a; srun train.py", false],
  [`${append}srun --open-mode=truncate --output=log0 train.py`, false],
  [`${append}./train.py >log0`, false],
  [`${append}srun train.py 2>log0`, false],
  [`${append}srun train.py | cat | tee log0`, false],
  [`${append}exec > >(tee log0); ./train.py`, false],
];

describe.each(["22.05", "24.11"] as const)("Slurm %s", (version) => {
  let directory: string;
  let slurm: Slurm;
  const at = (name: string): string => join(directory, "job", name);
  const watch = (before: ReturnType<RunWatch["remembered"]>): RunWatch =>
    createRunWatch({ folder: at("runs"), hostRoot: "/", nowSeconds: () => Date.now() / 1000, before });

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "ringrift-output-mode-"));
    // The clusters of other tests are visible in procfs.
    const settings = { FirstJobId: 730_000, SchedulerParameters: "batch_sched_delay=0" };
    slurm = await startSlurm(directory, ["n1"], { version, settings });
  });
  afterEach(async () => {
    await slurm.endJobs();
    rmSync(at(""), { recursive: true });
  });
  afterAll(async () => {
    await killLeftovers();
    rmSync(directory, { recursive: true });
  });

  async function start(script: string, sbatch = "sbatch"): Promise<{ id: string; pid: number }> {
    for (const [name, value] of Object.entries(slurm.env)) vi.stubEnv(name, value);
    mkdirSync(at(""), { recursive: true });
    for (const log of logs) writeFileSync(at(log), "earlier\n");
    writeFileSync(at("train.py"), trainer, { mode: 0o755 });
    writeFileSync(at("job.sh"), `#!/bin/bash\n${script}\n`);
    const id = await slurm.ask("bash", "-c", `cd ${at("")}; ${sbatch} --parsable --output=out job.sh`);
    await expect.poll(() => readFileSync(at("pid"))).toBeDefined();
    return { id: id.trim(), pid: Number(readFileSync(at("pid"), "utf8")) };
  }

  it.for(cases)("%j keeps its output: %s", async ([script, appends, sbatch]) => {
    const { id, pid } = await start(script, sbatch);
    expect(logs.every((log) => readFileSync(at(log), "utf8").startsWith("earlier"))).toBe(appends);
    const startTicks = Number(readFileSync(`/proc/${pid}/stat`, "utf8").split(" ")[21]);
    const owner = { kind: "slurm", id, name: "", user: "root" } as const;
    const runs = watch([{ pid, startTicks, owner, rank: 0, startedAt: null, gpus: ["0000:01:00.0"] }]);
    await expect
      .poll(async () => (await runs.look(idleHost, signal)).runs[0]?.requeue)
      .toEqual({ target: id, appends, uid: 0 });
  });

  it.each([">>", ">"])("reports %s for a job that fails before it uses a GPU", async (redirect) => {
    const runs = watch([]);
    const { id } = await start(`${append}SLURM_JOB_GPUS=0 ./train.py ${redirect}log0`);
    await runs.findLaunches(signal);
    writeFileSync(at("stop"), "");
    const outcome = await waitFor(
      "the outcome",
      async () => (await runs.look(idleHost, signal)).outcomes.find(({ job }) => job.id === id) ?? null,
    );
    expect(outcome.requeue).toEqual({ appends: redirect === ">>", uid: 0 });
  });
});
