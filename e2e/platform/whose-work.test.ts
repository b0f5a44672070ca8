import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, expect, it } from "vitest";
import { killLeftovers, startCommand } from "../harness/cluster/program.ts";
import { watchGpu } from "../harness/hosts/gpu-work.ts";
import { type Slurm, startSlurm } from "../harness/services/slurm.ts";

let folder: string;
let slurm: Slurm | null;
const container = `trainer-${process.pid}`;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "ringrift-work-"));
  slurm = null;
});
afterEach(async () => {
  await slurm?.endJobs();
  execFileSync("runc", ["delete", "--force", container]);
  await killLeftovers();
  rmSync(folder, { recursive: true, force: true });
});

/** Starts a real container that sleeps. @returns its process number on the host */
function startContainer(): number {
  const bundle = join(folder, "bundle");
  mkdirSync(join(bundle, "rootfs"), { recursive: true });
  const inBundle = { cwd: bundle, stdio: "ignore" } as const;
  execFileSync(
    "sh",
    ["-c", "cp --parents --dereference $(ldd /bin/sleep | grep -o '/[^ ]*') /bin/sleep rootfs"],
    inBundle,
  );
  execFileSync("runc", ["spec"], inBundle);
  const config = JSON.parse(readFileSync(join(bundle, "config.json"), "utf8"));
  const { rlimits, ...program } = config.process;
  const process = { ...program, terminal: false, args: ["/bin/sleep", "1000"] };
  writeFileSync(join(bundle, "config.json"), JSON.stringify({ ...config, process }));
  execFileSync("runc", ["run", "--detach", "--pid-file", "pid", container], inBundle);
  return Number(readFileSync(join(bundle, "pid"), "utf8"));
}

it("A job of Slurm, a container and a plain process on one GPU are told apart", async () => {
  slurm = await startSlurm(folder);
  const job = await slurm.startJob("a=b");
  const plain = startCommand("sleep", ["1000"], {});
  const { shows } = await watchGpu(folder, [job.pid, startContainer(), plain.pid]);
  const jobs = await shows(/^job /m, "jobs");
  // The mark before the state is of the node: a busy machine is one with a warning.
  expect(jobs).toMatch(new RegExp(`^job ${job.id} +a=b +root +[●▲] running +1 `, "m"));
  expect(jobs).toMatch(new RegExp(`^container ${container} +sleep +root +[●▲] running +1 `, "m"));
  expect(jobs).toMatch(/^workload of root +sleep +root +[●▲] running +1 /m);
});

it("A killed job of Slurm stays in the list, with its last step and its exit code", async () => {
  slurm = await startSlurm(folder);
  const module = fileURLToPath(new URL("../../clients/python/", import.meta.url));
  const script = join(folder, "train.py");
  writeFileSync(script, "import ringrift, time\nfor _ in ringrift.watch(range(10**6)): time.sleep(0.1)\n");
  const runs = join(folder, "runs");
  mkdirSync(runs);
  const variables = `RINGRIFT_RUNS=${runs} PYTHONPATH=${module} PYTHONDONTWRITEBYTECODE=1`;
  const job = await slurm.startJob("llama", `env ${variables} python3 ${script}`);
  const { shows } = await watchGpu(folder, [job.pid], { ...slurm.env, RINGRIFT_RUNS: runs });
  await shows(/^job .*training/m, "jobs");
  process.kill(job.pid, "SIGKILL");
  const jobs = await shows(/^job /m, "jobs", "--ended");
  expect(jobs).toMatch(new RegExp(`^job ${job.id} +llama +root +■ failed .*Slurm: `, "m"));
});
