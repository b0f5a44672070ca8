import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createSlurmEndReader, readRequeueTarget } from "@ringrift/scheduler/internal/job-ends";
import { expect, it, onTestFinished } from "vitest";
import { killLeftovers } from "../harness/cluster/program.ts";
import { type Slurm, type SlurmOptions, startSlurm } from "../harness/services/slurm.ts";

const { signal } = new AbortController();

async function start(options: SlurmOptions): Promise<Slurm> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-job-ends-"));
  chmodSync(directory, 0o755);
  onTestFinished(async () => {
    await killLeftovers();
    rmSync(directory, { recursive: true });
  });
  const slurm = await startSlurm(directory, ["n1", "n2"], {
    isShared: true,
    settings: { PrivateData: "jobs" },
    ...options,
  });
  onTestFinished(() => slurm.endJobs());
  return slurm;
}

async function readAsNobody(slurm: Slurm, id: string): Promise<string> {
  const script = `
    const ends = await import("${new URL("../../packages/scheduler/src/job-ends/index.ts", import.meta.url)}");
    process.setuid("nobody");
    console.log(await ends.createSlurmEndReader(process.env)("${id}", new AbortController().signal));`;
  return (await slurm.ask(process.execPath, "--input-type=module", "--eval", script)).trim();
}

it.each(["22.05", "24.11"] as const)(
  "Slurm %s reports job ends despite misleading names, without a queue download",
  async (version) => {
    const slurm = await start({ version });
    const env = { ...process.env, ...slurm.env };
    const read = createSlurmEndReader(env);
    const text = "x JobState=NODE_FAIL ExitCode=9:0\n1 NODE_FAIL 0 0\nJobId=1 JobState=NODE_FAIL";
    const submit = async (script: string, ...more: string[]): Promise<string> => {
      const args = ["--parsable", "--output=/dev/null", `--job-name=${text}`, `--comment=${text}`];
      return (await slurm.ask("sbatch", ...args, `--wrap=${script}`, ...more)).trim();
    };
    const expectEnd = (id: string, reason: string): Promise<void> =>
      expect
        .poll(() => read(id, signal))
        .toMatchObject({ reason: `Slurm: ${reason}`, scheduler: { at: expect.any(Number) } });

    const [failed, completed, running] = [
      await submit("exit 3"),
      await submit("true"),
      await submit("exec sleep 900"),
    ];
    const array = await submit("exit $SLURM_ARRAY_TASK_ID", "--array=4-5");
    await expectEnd(failed, "failed, exit code 3");
    await expectEnd(completed, "completed");
    await expectEnd(array, "failed, exit code 5");
    await expectEnd(`${Number(array) + 1}`, "failed, exit code 4");
    expect(await read(running, signal)).toBe("running");
    expect(await readRequeueTarget(env, running, signal)).toBe(running);
    expect(await readAsNobody(slurm, running)).toBe("hidden");
    await slurm.ask("scancel", running);
    await expectEnd(running, "cancelled, signal 15");

    const heterogeneous = await submit("true", "--hold", ":", "--ntasks=1");
    await slurm.ask("scancel", heterogeneous);
    await expectEnd(`${Number(heterogeneous) + 1}`, "cancelled");

    await slurm.ask("sdiag", "--reset");
    await read(failed, signal);
    expect(await read("999", signal)).toBe("none");
    expect((await slurm.ask("sdiag")).match(/REQUEST_JOB_INFO\w*/g)).toEqual(["REQUEST_JOB_INFO_SINGLE"]);
  },
);

it("an operator sees private jobs, and recognizes a purged one", async () => {
  const slurm = await start({ hasAccounting: true });
  const { id } = await slurm.startJob("train");
  expect(await readAsNobody(slurm, id)).toBe("hidden");
  await slurm.ask("sacctmgr", "--immediate", "add", "user", "nobody", "account=root", "adminlevel=Operator");
  await expect.poll(() => readAsNobody(slurm, id)).toBe("running");
  expect(await readAsNobody(slurm, "999")).toBe("none");
});
