import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { JobRow, PastJob } from "@ringrift/protocol";
import { afterEach, expect, it } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { killLeftovers, startProgram, waitFor } from "../harness/cluster/program.ts";
import { startTraining, type Training } from "../harness/training/training.ts";

const folder = mkdtempSync(join(tmpdir(), "ringrift-training-"));
const runs = join(folder, "runs");
const started: Training[] = [];
afterEach(async () => {
  await Promise.all(started.map(async (training) => await training.end()));
  await killLeftovers();
  rmSync(folder, { recursive: true, force: true });
});

async function startWatch(): Promise<string> {
  const [serverPort, agentPort] = [await freePort(), await freePort()];
  const common = { RINGRIFT_SERVERS: `ws://127.0.0.1:${serverPort}/mesh`, RINGRIFT_DATA_DIR: folder };
  startProgram("health-server", ["--port", String(serverPort)], { ...common, RINGRIFT_NODE_ID: "server-1" });
  startProgram("node-agent", ["--port", String(agentPort)], {
    ...common,
    RINGRIFT_NODE_ID: "gpu-1",
    RINGRIFT_RUNS: runs,
  });
  return `http://127.0.0.1:${serverPort}`;
}

it("real trainings that hang, crash, diverge and pause are told apart", async () => {
  const server = await startWatch();
  const names = ["stopped", "loading", "disk", "lost", "killed", "raised", "quiet"] as const;
  const jobs = {} as Record<(typeof names)[number], Training>;
  for (const name of names) {
    jobs[name] = await startTraining(folder, name, runs);
    started.push(jobs[name]);
  }

  async function ask<T>(path: string): Promise<readonly T[]> {
    const response = await fetch(`${server}/v1/${path}`);
    return ((await response.json()) as { readonly jobs: readonly T[] }).jobs;
  }
  const seen = new Set<string>();
  let rows: readonly JobRow[] = [];
  const rowOf = (name: string): JobRow | undefined => rows.find((row) => row.name === name);
  async function until(what: string, isSo: () => boolean): Promise<void> {
    const look = async (): Promise<true | null> => {
      rows = await ask<JobRow>("jobs");
      for (const { name, progress } of rows) seen.add(`${name} ${progress?.motion}`);
      return isSo() ? true : null;
    };
    await waitFor(what, look, () => JSON.stringify(rows));
  }

  await until("all jobs to move", () => names.every((name) => (rowOf(name)?.progress?.step ?? 0) > 5));
  jobs.quiet.fault(1, "step", "checkpoint 65");
  jobs.stopped.signal(2, "SIGSTOP");
  jobs.loading.fault(2, "load", "lock");
  jobs.disk.fault(2, "step", "disk");
  jobs.lost.fault(2, "step", "sleep 1000");
  jobs.killed.signal(2, "SIGKILL");
  jobs.raised.fault(2, "step", "raise");

  const hung = ["stopped", "loading", "disk", "lost"];
  await until("four stuck jobs", () => hung.every((name) => rowOf(name)?.progress?.motion === "stuck"));
  const held = Object.fromEntries(
    hung.map((name) => {
      const by = rowOf(name)?.progress?.heldUpBy;
      return [name, by == null ? null : `${by.rank} ${by.why}`];
    }),
  );
  expect(held).toEqual({
    stopped: "2 is stopped",
    loading: "2 is blocked in the data loader",
    disk: "2 is blocked on disk or driver I/O",
    lost: "2 is sleeping",
  });

  const past = await ask<PastJob>("past-jobs");
  expect(past.map(({ name, failed, why }) => [name, failed, why]).toSorted()).toEqual([
    ["killed", true, "rank 2 on gpu-1 exited first: killed, or crashed outside Python"],
    ["raised", true, "rank 2 on gpu-1 exited first: RuntimeError: bad sample"],
  ]);

  jobs.stopped.signal(2, "SIGCONT");
  jobs.quiet.fault(0, "step", "nan");
  await until("a job that goes on, and a loss that is none", () => {
    const [stopped, quiet] = [rowOf("stopped")?.progress, rowOf("quiet")?.progress];
    return stopped?.motion === "moving" && quiet?.motion === "moving" && quiet.loss === "NaN";
  });
  expect([...seen].filter((text) => text.startsWith("quiet")).toSorted()).not.toContain("quiet stuck");
}, 400_000);
