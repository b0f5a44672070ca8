import { text } from "node:stream/consumers";
import type { JobOwner } from "@ringrift/protocol";
import { expect, it } from "vitest";
import {
  at,
  endedJob,
  memoryStore,
  node,
  openStore,
  queryAt,
  record,
  recordEnded,
  report,
  slurmJob,
  totals,
} from "../ledger.test.kit.ts";
import type { NodeSample } from "../sample/sample.ts";
import { usageCsv } from "./usage-csv.ts";

const holds = (id: string, job: JobOwner, gpus: number = 8): NodeSample =>
  node(id, { shares: [{ job, gpus, class: "idle" }] });

it("ranks a long, small loss above many short ones", async () => {
  const store = openStore();
  for (let hour = 0; hour <= 31; hour += 1)
    await record(
      store,
      [hour],
      [holds("a", slurmJob(4711), 1), holds("b", slurmJob(4711), 1), holds("c", slurmJob(hour))],
    );
  const { losses, rows, omittedRows } = await report(store, 31, { by: "job", limit: 2 });
  expect(losses[0]).toMatchObject({ text: "Job 4711 held 2 idle GPUs for 31 hours", link: "/#/jobs/4711" });
  expect([losses.length, rows[0]?.name, omittedRows]).toEqual([10, "job 4711", 30]);
});

it("selects a job by each of its IDs, and exports its name as text", async () => {
  const store = openStore();
  await record(
    store,
    [0, 1],
    [holds("a", { ...slurmJob(5, "=1+1"), arrayId: "4_1" }), holds("b", slurmJob(4, '"arrayId":"4_1"'), 1)],
  );
  for (const job of ["5", "slurm:5", "4_1"]) expect(await totals(store, 1, { job })).toEqual({ idle: 8 });
  expect((await report(store, 1, { job: "6" })).total).toBeNull();
  const lines = (await text((await usageCsv(store, queryAt(1, { by: "job", price: 2 }))).chunks)).split(
    "\r\n",
  );
  expect(lines[1]).toBe("5,slurm,4_1,'=1+1,ada,0,0,0,0,8,0,8,0,0,0,16");
  await expect(usageCsv(store, queryAt(1, { by: "job", limit: 1 }))).rejects.toMatchObject({
    code: "USAGE_EXPORT_TOO_LARGE",
  });
});

it("states what the totals do not cover", async () => {
  const store = openStore();
  const codes = async (from: number, now: number): Promise<string[]> =>
    (await report(store, now, { from: at(from) })).notes.map(({ code }) => code);
  expect(await codes(0, 1)).toEqual(["no_data"]);
  await record(store, [1, 2], [node("a")]);
  expect(await codes(1, 2)).toEqual([]);
  await record(store, [3], [node("a", { hasScheduler: false })]);
  expect(await codes(0, 4)).toEqual(["partial_period", "stale", "no_scheduler"]);
});

it("does not call a period incomplete because it was rounded to a whole hour", async () => {
  const store = openStore();
  await record(store, [0.5, 1], [node("a")]);
  expect((await report(store, 1, { from: at(0.75) })).notes).toEqual([]);
  expect((await report(store, 1, { from: at(0.25) })).notes).toMatchObject([{ code: "partial_period" }]);
});

it("names a repeat offender only for separate failures that are not the job's or the scheduler's", async () => {
  const store = openStore();
  await record(store, [0, 1], [node("gpu-1")]);
  const elsewhere = Array.from({ length: 20 }, (_, id) =>
    endedJob(100 + id, 0.5, null, { nodes: ["gpu-2"] }),
  );
  const evidence = async (job: (id: number) => ReturnType<typeof endedJob>): Promise<string[]> => {
    await recordEnded(store, 0, [...elsewhere, ...[1, 2, 3, 4, 5].map(job)]);
    return (await report(store, 1)).repeatOffenders.flatMap(({ evidence, command }) => [evidence, command]);
  };
  expect(await evidence((id) => endedJob(id, id / 10, "job"))).toEqual([]);
  expect(await evidence((id) => endedJob(id, id / 10, "scheduler"))).toEqual([]);
  expect(await evidence((id) => endedJob(id, 0.5, "node"))).toEqual([]);
  expect(await evidence((id) => endedJob(id, id / 10, "unknown", { arrayId: `9_${id}` }))).toEqual([]);
  expect(await evidence((id) => endedJob(id, id / 10, "unknown", { user: `user${id}` }))).toEqual([
    "5 of 5 jobs failed here, 0 of 20 elsewhere",
    "ringrift validate gpu-1",
  ]);
  expect((await report(store, 1, { hasNode: () => false })).repeatOffenders).toEqual([]);
  await recordEnded(store, 1, [endedJob(6, 1.1, "node")]);
  expect((await report(store, 1.5)).repeatOffenders).toMatchObject([{ jobs: 6, failures: 6 }]);
});

it.each([
  ["unknown", []],
  ["storage", []],
  ["node", [{ jobs: 8, failures: 8 }]],
] as const)("counts one user's failures across hours only with node evidence: %s", async (verdict, found) => {
  const store = memoryStore();
  await record(store, [0, 4], [node("gpu-1")]);
  for (const hour of [0, 1, 2, 3]) {
    const jobs = Array.from({ length: 30 }, (_, id) =>
      id < 2
        ? endedJob(100 * hour + id, hour + 0.1 + id / 4, verdict, { name: `lr-${hour}-${id}` })
        : endedJob(100 * hour + id, hour + 0.5, null, { nodes: ["gpu-2"] }),
    );
    await recordEnded(store, hour, jobs);
  }
  expect((await report(store, 3.9)).repeatOffenders).toMatchObject(found);
});

it("adds up an array by its ID, which one task also has as its job ID", async () => {
  const store = openStore();
  const task = (id: number, arrayId: string): NodeSample => holds(`n${id}`, { ...slurmJob(id), arrayId });
  await record(
    store,
    [0, 1],
    [task(5, "4_0"), task(6, "4_1"), task(41, "40_1"), holds("x", slurmJob(9, '"arrayId":"4_9"'))],
  );
  expect(await totals(store, 1, { job: "4" })).toEqual({ idle: 16 });
  await record(store, [31], [task(4, "4_2")]);
  const { total, rows, notes } = await report(store, 31, { job: "4" });
  expect([total?.gpuHours, notes]).toEqual([256, []]);
  expect(rows.map(({ link }) => link)).toEqual(["/#/jobs/4_2", "/#/jobs/5", "/#/jobs/6"]);
  for (const job of ["slurm:4", "4_2"]) expect(await totals(store, 31, { job })).toEqual({ idle: 240 });
});

it("counts the failures of an array that overflows the job rows, and notes that its own totals are partial", async () => {
  const store = openStore();
  await record(store, [0, 1], [holds("a", slurmJob(1))]);
  await recordEnded(
    store,
    0,
    Array.from({ length: 20_100 }, (_, id) =>
      endedJob(10 + id, 0.5, "job", { arrayId: `4_${id}`, lostGpuHours: 1 }),
    ),
  );
  const { total, rows } = await report(store, 1, { by: "job" });
  expect([total?.lostWork.failedJobs, rows[0]?.name, rows[0]?.lostWork.failedJobs]).toEqual([
    20_100,
    "(other jobs)",
    101,
  ]);
  expect((await report(store, 1, { job: "4" })).notes).toMatchObject([{ code: "partial_array" }]);
});
