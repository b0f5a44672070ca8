import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { jobListSchema } from "@ringrift/protocol/internal";
import { afterEach, beforeEach, expect, it } from "vitest";
import { killLeftovers, startCommand } from "../harness/cluster/program.ts";
import { watchGpu } from "../harness/hosts/gpu-work.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "ringrift-jobs-"));
});
afterEach(async () => {
  await killLeftovers();
  rmSync(folder, { recursive: true, force: true });
});

it("Whose work is on a GPU is shown, and with a fault the job that ended then", async () => {
  const job = startCommand("sleep", ["1000"], { SLURM_JOB_ID: "88121", SLURM_JOB_NAME: "llama" });
  const other = startCommand("sleep", ["1000"], {});
  const { server, ringrift, shows, loseGpu } = await watchGpu(folder, [job.pid, other.pid]);
  const { username } = userInfo();
  const jobs = await shows(/job 88121/, "jobs");
  // The mark before the state is of the node: a busy machine is one with a warning.
  expect(jobs).toMatch(new RegExp(`^job 88121 +llama +${username} +[●▲] running +1 .* gpu-1 `, "m"));
  expect(jobs).toMatch(new RegExp(`^workload of ${username} +sleep +${username} +[●▲] running +1 `, "m"));
  expect(await ringrift("gpus")).toContain(`job 88121, workload of ${username}`);
  expect(await ringrift("node", "gpu-1")).toMatch(new RegExp(`^job 88121 +${username} +0 +${job.pid} `, "m"));
  const answer = await (await fetch(`${server}/v1/jobs`)).json();
  expect(jobListSchema.safeParse(answer).error).toBeUndefined();

  // The agent finds the ranks of a job a moment after the job.
  await shows(/^RANK /m, "job", "88121");
  loseGpu();
  await job.kill("SIGKILL");
  await shows(/^■ gpu-1 .*GPU.*, job 88121 lost 1 rank/m, "status");
  expect(await shows(/^○ job 88121 \(llama\): All ranks have exited/, "job", "88121")).toMatch(
    /gpu-1 +■ GPU .* fell off the bus/,
  );
});
