import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { claimDirectory, claimName, hostTrees, processEntry } from "@ringrift/probe-kit/internal";
import { afterAll, expect, it } from "vitest";
import type { KnownRank } from "../ranks/known-rank.ts";
import { createLaunches } from "./launches.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-launches-"));
const python = join(directory, "python3");
symlinkSync("/bin/sh", python);
afterAll(() => rmSync(directory, { recursive: true }));
const now = Date.now() / 1000;
const job = { SLURM_JOB_ID: "47110", SLURM_ARRAY_JOB_ID: "4", SLURM_ARRAY_TASK_ID: "1" };
const worker = (rank: number) => ({
  ...job,
  RANK: `${rank}`,
  WORLD_SIZE: "2",
  MASTER_ADDR: "a",
  MASTER_PORT: "1",
});

/** Other tests start processes too. */
const isOwn = ({ owner }: KnownRank): boolean => owner.id === job.SLURM_JOB_ID;

it("records workers that exit before they use a GPU, and ignores processes of jobs without GPUs", async () => {
  const launches = createLaunches("/", undefined);
  const children: ChildProcess[] = [];
  const found: KnownRank[] = [];
  for (const env of [worker(0), worker(1), job]) {
    const child = spawn(python, ["-c", "echo; read line"], { env });
    children.push(child);
    await once(child.stdout, "data");
    found.push(...(await launches.poll([], now, new AbortController().signal)).filter(isOwn));
  }
  expect(found).toMatchObject([{ rank: 0, owner: { arrayId: "4_1" } }, { rank: 1 }]);
  const ended = (ranks: readonly KnownRank[], at: number) =>
    launches.takeEnded(ranks, at).flat().filter(isOwn);
  expect(ended([], now + 60)).toEqual([]);
  await Promise.all(children.map((child) => child.kill() && once(child, "exit")));
  expect(ended([], now + 65)).toEqual([]);
  // Rank 0 has become a known rank, so the run ends with it.
  expect(ended(found.slice(0, 1), now + 80)).toEqual([]);
  expect(ended([], now + 80).map(({ rank }) => rank)).toEqual([0, 1]);
});

it("finds a worker that a wrapper script executes later", async () => {
  const launches = createLaunches("/", undefined);
  const poll = async () => (await launches.poll([], now, new AbortController().signal)).filter(isOwn);
  const script = `echo; read line; exec ${python} -c 'echo; read line'`;
  const child = spawn("/bin/sh", ["-c", script], { env: worker(1) });
  await once(child.stdout, "data");
  expect(await poll()).toEqual([]);
  child.stdin.write("\n");
  await once(child.stdout, "data");
  expect(await poll()).toMatchObject([{ rank: 1 }]);
  expect(await poll()).toEqual([]);
  child.kill();
});

it("ignores the workers of a validation's site test", async () => {
  symlinkSync("/proc", join(directory, "proc"));
  const claims = claimDirectory(hostTrees(directory));
  mkdirSync(claims, { recursive: true, mode: 0o755 });
  writeFileSync(join(claims, claimName(processEntry("self") ?? expect.unreachable())), "");
  const launches = createLaunches(directory, undefined);
  const poll = async () => (await launches.poll([], now, new AbortController().signal)).filter(isOwn);
  const child = spawn(python, ["-c", "echo; read line"], { env: worker(0) });
  await once(child.stdout, "data");
  expect(await poll()).toEqual([]);
  rmSync(claims, { recursive: true });
  expect(await poll()).toHaveLength(1);
  child.kill();
});
