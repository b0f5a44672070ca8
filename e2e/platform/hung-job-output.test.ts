import { spawnSync } from "node:child_process";
import { appendFileSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { TrainingHost } from "@ringrift/local/training-host";
import { jobListSchema } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { killLeftovers, startCommand, startProgram } from "../harness/cluster/program.ts";

const fuseServer = fileURLToPath(
  new URL("../../packages/probes-host/src/storage/fuse-server.test.program.ts", import.meta.url),
);
const patience = { timeout: 90_000, interval: 500 };

function readersOf(agent: number): readonly string[] {
  return globSync("/proc/[0-9]*/stat").filter((path) => {
    try {
      return new RegExp(`\\(ringrift-output\\) [^Z] ${agent} `).test(readFileSync(path, "utf8"));
    } catch {
      return false;
    }
  });
}

it("follows other jobs, starts no further processes and can exit while a job's file system hangs", async () => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-hung-output-"));
  const host = new TrainingHost(join(directory, "host"), {
    name: "gpu-1",
    jobs: [
      { id: 1, name: "hung" },
      { id: 2, name: "healthy" },
    ],
  });
  const outputOf = (id: number): string => join(directory, `host/home/ada/slurm-${id}.out`);
  const hold = `${outputOf(1)}.hold`;
  onTestFinished(async () => {
    rmSync(hold, { force: true });
    spawnSync("umount", ["-l", outputOf(1)]);
    await killLeftovers();
    rmSync(directory, { recursive: true });
  });
  startCommand(process.execPath, [fuseServer, outputOf(1)], {});
  await expect.poll(() => readFileSync("/proc/self/mountinfo", "utf8"), patience).toContain(outputOf(1));
  const port = await freePort();
  const common = { RINGRIFT_SERVERS: `ws://127.0.0.1:${port}/mesh`, RINGRIFT_DATA_DIR: directory };
  startProgram("health-server", ["--port", String(port)], { ...common, RINGRIFT_NODE_ID: "server-1" });
  const startAgent = () =>
    startProgram("node-agent", ["--port", "0"], {
      ...common,
      ...host.environment(),
      RINGRIFT_NODE_ID: "gpu-1",
    });
  async function shownStep(): Promise<number | null | undefined> {
    const { jobs } = jobListSchema.parse(await (await fetch(`http://127.0.0.1:${port}/v1/jobs`)).json());
    return jobs.find(({ name }) => name === "healthy")?.progress?.step;
  }
  async function expectStep(step: number): Promise<void> {
    appendFileSync(outputOf(2), `iter ${step}: loss 2.4100, time 100.21ms, mfu 35.84%\n`);
    await expect.poll(shownStep, patience).toBe(step);
  }

  const agent = startAgent();
  await expectStep(20);
  writeFileSync(hold, "");
  for (const step of [21, 22, 23]) await expectStep(step);
  expect(readersOf(agent.pid)).toHaveLength(2);
  process.kill(agent.pid, "SIGTERM");
  await agent.exited;

  const next = startAgent();
  await expectStep(24);
  rmSync(hold);
  await expect.poll(() => readersOf(next.pid), patience).toHaveLength(1);
}, 400_000);
