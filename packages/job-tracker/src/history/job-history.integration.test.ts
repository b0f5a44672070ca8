import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createSqliteStore, EventLog } from "@ringrift/history";
import type { JobRow, NodeHealth } from "@ringrift/protocol";
import type { JobOutcome } from "@ringrift/protocol/internal";
import { jobOutcome, node } from "@ringrift/protocol/test-kit";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { JobSnapshot } from "../job-snapshot.ts";
import {
  findJobArray,
  findPastJobs,
  type JobHistorySources,
  type PastJobQuery,
  scanPastJobs,
} from "./job-history.ts";
import { jobProjection, type StoredJob, userIndexName } from "./job-records.ts";

const now = 1_800_000_000;
const day = 86_400;
let directory = "";
let starts = 0;
const logs: EventLog[] = [];
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "ringrift-job-history-"));
});
afterEach(async () => {
  for (const log of logs.splice(0)) await log.close();
  rmSync(directory, { recursive: true });
});

async function open(hasIndex: boolean, projection = jobProjection("1")): Promise<JobHistorySources> {
  await logs.pop()?.close();
  const store = createSqliteStore({ path: join(directory, "history.db"), onProblem: expect.unreachable });
  starts += 1;
  const eventLog = new EventLog({ emitter: "gpu-1", start: starts, store, wallSeconds: () => now });
  logs.push(eventLog);
  await eventLog.open();
  return { eventLog, projection, index: hasIndex ? store.jobIndex(projection) : undefined };
}

function record(
  { eventLog }: JobHistorySources,
  id: number,
  nodeId: string,
  ago: number,
  fields: Partial<JobOutcome> = {},
): void {
  const job = { kind: "slurm", id: String(id), name: "sweep", user: "ada", arrayId: `4_${id}` } as const;
  eventLog.record(
    { name: "JOB_OUTCOME", data: jobOutcome(nodeId, now - ago, { job, failed: false, ...fields }) },
    now - ago,
    null,
  );
}

/** The test for an open record, on a server whose wall clock is ahead. */
function openAttempts(nodes: readonly NodeHealth[], aheadSeconds: number): (stored: StoredJob) => boolean {
  return new JobSnapshot({ nodes: { ofJobs: () => nodes }, aheadSeconds } as never).isOpen;
}

async function find(
  sources: JobHistorySources,
  query: PastJobQuery,
  isOpen: (stored: StoredJob) => boolean = () => false,
): Promise<readonly unknown[]> {
  await sources.index?.update();
  const { records, truncated } = await findPastJobs(sources, query, isOpen, now);
  return [records.map(({ job }) => job.id).join(), truncated];
}

describe.each([
  ["a server's index", true],
  ["an agent's events", false],
])("the job history from %s", (_, hasIndex) => {
  it("filters before it limits, says when it has cut, and reaches back 30 days", async () => {
    const sources = await open(hasIndex);
    record(sources, 1, "gpu-1", 31 * day, { failed: true });
    record(sources, 2, "GPU-old", 29 * day, { failed: true });
    for (let id = 1000; id < 2100; id += 1) record(sources, id, "gpu-1", 3000 - id);
    for (const query of [
      { name: "2" },
      { name: "4_2" },
      { failed: true },
      { nodes: ["gpu-OLD"] },
      { nodes: ["x", "*-o*"] },
    ])
      expect(await find(sources, query)).toEqual(["2", false]);
    expect(await find(sources, { name: "sweep", limit: 2 })).toEqual(["2099,2098", true]);
    expect(await find(sources, { name: "100" })).toEqual(["", false]);
  });

  it("filters by user or namespace before it limits, whatever a job calls itself", async () => {
    const sources = await open(hasIndex);
    const jobs = [
      { kind: "slurm", id: "1", name: "sweep", user: "bob" },
      { kind: "kubernetes", id: "ml/train", name: "ml/train", user: "bob" },
      { kind: "slurm", id: "3", name: userIndexName("bob"), user: "ada" },
      { kind: "slurm", id: "4", name: "sweep", user: "ada" },
    ] as const;
    for (const [index, job] of jobs.entries()) record(sources, 0, "gpu-1", 900 - index, { job });
    expect(await find(sources, { user: "bob", limit: 1 })).toEqual(["1", false]);
    expect(await find(sources, { user: "bob", name: "sweep", limit: 1 })).toEqual(["1", false]);
    expect(await find(sources, { user: "ml" })).toEqual(["ml/train", false]);
  });

  it("omits an attempt while it runs on another node, and then lists it once", async () => {
    const sources = await open(hasIndex);
    record(sources, 6, "gpu-1", 900);
    record(sources, 7, "gpu-1", 600, { failed: true });
    const runningSince = (startedAt: number) =>
      openAttempts(
        [
          node({
            id: "gpu-2",
            jobs: [
              { kind: "slurm", id: "7", name: "", user: null, startedAt, processes: [], omittedProcesses: 0 },
            ],
          }),
        ],
        0,
      );
    expect(await find(sources, { limit: 1 }, runningSince(now - 4200))).toEqual(["6", false]);
    expect(await find(sources, {}, runningSince(now - 500))).toEqual(["7,6", false]);
    record(sources, 7, "gpu-2", 0, { startedAt: now - 4200 });
    expect(await find(sources, { failed: true, nodes: ["gpu-2"] })).toEqual(["7", false]);
    expect(await find(sources, {})).toEqual(["7,6", false]);
  });
});

it("catches up with events that a version without the index stored", async () => {
  record(await open(false), 1, "gpu-1", 300);
  expect(await find(await open(true), {})).toEqual(["1", false]);
  record(await open(false), 2, "gpu-1", 200);
  expect(await find(await open(true), {})).toEqual(["2,1", false]);
});

it("rebuilds the records when jobErrors changes", async () => {
  const why = async (sources: JobHistorySources): Promise<unknown> => {
    await sources.index?.update();
    return (await findPastJobs(sources, {}, () => false, now)).records.map(({ job }) => job.why);
  };
  const masked = await open(true);
  record(masked, 1, "gpu-1", 0, {
    failed: true,
    first: { rank: 0, pid: 7, at: now, how: "KeyError: patient 7" },
  });
  expect(await why(masked)).toEqual([expect.stringContaining("patient 7")]);
  expect(await why(await open(true, jobProjection("1", "class")))).toEqual([
    expect.stringMatching(/KeyError$/),
  ]);
});

it("answers from the events, marked as truncated, while the index cannot be written", async () => {
  const sources = await open(false);
  record(sources, 1, "gpu-1", 0);
  const fail = (): Promise<never> => Promise.reject(new Error("disk full"));
  expect(
    await findPastJobs(
      { ...sources, index: { update: fail, scan: () => expect.unreachable() } },
      {},
      () => false,
      now,
    ),
  ).toMatchObject({
    records: [{ job: { id: "1" } }],
    truncated: true,
  });
});

it("summarizes an array by the latest attempt of each task", async () => {
  const sources = await open(true);
  for (let id = 100; id < 600; id += 1) record(sources, id, "gpu-1", 9000 + (id % 7), { failed: id < 110 });
  record(sources, 100, "gpu-1", 10);
  record(sources, 7, "gpu-1", 10, { failed: null });
  record(sources, 8, "gpu-1", 10, { scheduler: { state: "cancelled" } });
  record(sources, 9, "gpu-1", 10, { job: { kind: "slurm", id: "9", name: "4", user: "ada" } });
  await sources.index?.update();
  const running = () => [
    { kind: "slurm", id: "101", name: "", arrayId: "4_101", endedAt: null, nodes: [] } as unknown as JobRow,
  ];
  const array = await findJobArray(sources, { name: "4" }, running, now);
  expect(array).toMatchObject({ name: "sweep", user: "ada", tasks: 502, truncated: false });
  expect(array?.groups.map(({ outcome, tasks }) => `${tasks} ${outcome}`).join()).toBe(
    "8 failed,1 canceled,1 unknown,1 running,491 completed",
  );
  expect(await findJobArray(sources, { name: "100" }, running, now)).toBeUndefined();
  expect(await findJobArray(sources, { name: "4", signal: AbortSignal.abort() }, running, now)).toMatchObject(
    { truncated: true },
  );
});

it("scans each attempt of a period once, oldest first, unless the history is incomplete", async () => {
  const sources = await open(true);
  for (let id = 0; id < 1000; id += 1) record(sources, id, "gpu-1", id % 5);
  await sources.index?.update();
  const ages: number[] = [];
  const scan = (): Promise<boolean> =>
    scanPastJobs(
      sources,
      { since: now - 3, until: now },
      () => false,
      ({ endedAt }) => ages.push(now - endedAt),
    );
  expect(await scan()).toBe(true);
  expect(ages).toEqual([3, 2, 1].flatMap((age) => Array(200).fill(age)));
  vi.spyOn(sources.eventLog.coverage, "incomplete")
    .mockReturnValueOnce(undefined)
    .mockReturnValue("Repairing.");
  expect(await scan()).toBe(false);
});

it("keeps a hang until its attempt ends, and passes restarts on across a long wait in the queue", async () => {
  const sources = await open(true);
  const job = { kind: "slurm", id: "1", name: "", user: null } as const;
  const since = now - 3 * day;
  const data = { job, nodeId: "gpu-1", since, detectedAt: since + 60, step: null, stalled: null };
  sources.eventLog.record({ name: "JOB_HUNG", data }, since + 60, null);
  expect(await find(sources, {})).toEqual(["", false]);
  // The first attempt is reported late.
  for (const [ago, fields] of [
    [day, {}],
    [2 * day, { startedAt: since - 60 }],
    [0, {}],
  ] as const) {
    record(sources, 1, "gpu-1", ago, { failed: true, ...fields });
    await sources.index?.update();
  }
  const { records } = await findPastJobs(sources, {}, () => false, now);
  expect(records.map(({ job }) => job)).toMatchObject([
    { restarts: 2 },
    { restarts: 1 },
    { hungSince: since },
  ]);
  const key = JSON.stringify(["slurm", "1"]);
  const found = await sources.index?.preceding?.([
    ["other", now],
    [key, now],
  ]);
  expect(found?.map((attempts) => attempts.map(({ job }) => now - job.endedAt))).toEqual([
    [],
    [2 * day, day],
  ]);
});
