import fc from "fast-check";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { JobControl, QueuedJob } from "../../job-control.ts";
import * as output from "../command-output.ts";
import { createJobControl } from "./job-control.ts";

type Row = Readonly<Record<string, string>>;

const hold = "job requeued in held state";
const common = {
  UserID: "1000",
  RestartCnt: "0",
  SubmitTime: "10",
  EligibleTime: "10",
  Name: "train",
  Command: "/train.sh",
};
const own = {
  ...common,
  JobID: "7",
  JobArrayID: "7_3",
  State: "FAILED",
  StartTime: "20",
  EndTime: "200",
  NodeList: "n1",
};
const unrelated = {
  ...common,
  JobID: "9",
  JobArrayID: "9",
  State: "PENDING",
  StartTime: "N/A",
  Name: "other",
  Command: "/other.sh",
};
let queue: readonly Row[];
let commands: string[];
/** By a part of the command line. */
let responses: Record<string, string | Error>;
let control: JobControl;

function print(line: string, timeFormat: string): string {
  const response = Object.entries(responses).find(([part]) => line.includes(part))?.[1];
  if (response instanceof Error) throw response;
  const format = /--Format=(\S+)/.exec(line)?.[1];
  if (response !== undefined || format === undefined) return response ?? "";
  const text = (field: string, value = "(null)"): string =>
    field.endsWith("Time") && /^\d/.test(value) ? timeFormat.replace("%s", value) : value;
  return queue
    .map((row) => `${format.replace(/,?([\w-]+):0/g, (_, field) => text(field, row[field]))}\n`)
    .join("");
}

beforeEach(() => {
  [queue, commands, responses, control] = [[own], [], {}, createJobControl({ env: {} })];
  vi.spyOn(output, "commandOutput").mockImplementation(async function* (command, args, { env }) {
    const line = [command, ...args].join(" ");
    commands.push(line);
    yield Buffer.from(print(line, env.SLURM_TIME_FORMAT ?? ""));
  });
});
afterEach(() => vi.restoreAllMocks());

const read = async (): Promise<QueuedJob> => (await control.read("7")) ?? expect.unreachable();

it("reads any comment verbatim in one query, without an effect on other fields", async () => {
  const plain = await read();
  expect(commands).toEqual([expect.stringContaining("--jobs=7")]);
  const unit = fc.oneof(fc.constantFrom("|", "\n", "10|=", "7|", "RUNNING", "é"), fc.string());
  const property = fc.asyncProperty(fc.string({ unit }), async (Comment) => {
    queue = [unrelated, own, unrelated].map((row) => ({ ...row, Comment }));
    expect(await read()).toEqual({ ...plain, comment: Comment });
  });
  await fc.assert(property, { seed: 1 });
});

it("does not mistake unrecognized output for a missing job", async () => {
  responses = { squeue: "7 RUNNING\n" };
  await expect(read()).rejects.toThrow("unrecognized output");
  for (const id of ["", "0", "7,8", "4294967303"]) expect(await control.read(id)).toBeNull();
  responses = { squeue: new output.CommandFailure("Invalid job id specified") };
  expect(await control.read("7")).toBeNull();
});

it.each([
  ["PENDING", hold, "held", true],
  ["COMPLETING", hold, "completing", true],
  ["CANCELLED", hold, "ended", false],
  ["PENDING", "JobHeldUser", "pending", false],
  ["PENDING", "launch failed requeued held", "pending", false],
  ["SUSPENDED", "None", "other", false],
])("reads %s (%s) as %s", async (State, Reason, state, hasRequeueHold) => {
  queue = [{ ...own, State, Reason }];
  expect(await read()).toMatchObject({ state, hasRequeueHold });
});

it.each([
  [7, "pending"],
  [8, "held"],
])("with an administrator's hold on task %i, task 7 is %s", async (id, state) => {
  queue = [{ ...own, State: "PENDING", Reason: hold }];
  responses = { "--json": `{"array_job_id": 7, "job_id": ${id}, "state_reason": "JobHeldAdmin"}` };
  expect(await read()).toMatchObject({ state });
});

it("merges the task's exclusions on Slurm 22.05, and starts it 2 s after the requeue", async () => {
  responses = {
    ExcNodes: new output.CommandFailure("Invalid job format specification"),
    "%x": "17|n9\n7|n[2-3]\n",
  };
  const job = await read();
  expect(job.excludedNodes).toEqual(["n2", "n3"]);
  await control.prepare(job, "n1");
  expect(commands.at(-1)).toBe(
    "scontrol update JobId=7_3 StartTime=1970-01-01T00:00:12 ExcNodeList=n[2-3],n1",
  );
});

it.each(["7+0", "7_[3-9]"])("never changes %s", async (JobArrayID) => {
  queue = [{ ...own, JobArrayID }];
  await expect(control.requeueHeld(await read())).rejects.toMatchObject({ code: "JOB_CHANGE_REJECTED" });
});

it.each([
  ["Job has already finished for job 7", "JOB_CHANGE_REJECTED"],
  ["Socket timed out on send/recv operation for job 7", "SCHEDULER_FAILED"],
  ["Unexpected message received for job 7", "SCHEDULER_FAILED"],
])("reports %j as %s", async (message, code) => {
  responses = { scontrol: new output.CommandFailure(message) };
  await expect(control.requeueHeld(await read())).rejects.toMatchObject({ code });
});

const resubmitted = { ...common, SubmitTime: "100" };
it.each<[Row, ifFailed?: string, ifRunning?: string]>([
  [common],
  [{ SubmitTime: "201", EligibleTime: "201" }],
  [{ Dependency: "afterok:5(unfulfilled)?afterok:7_*(failed)", UserID: "5" }, "dependent"],
  [
    { Dependency: "afterok:7_3(failed)", State: "CANCELLED", Reason: "DependencyNeverSatisfied" },
    "dependent",
  ],
  [{ Dependency: "afterok:7_3(unfulfilled)", State: "CANCELLED" }],
  [{ Dependency: "afterok:7_2(failed),afterok:17(failed),after:5+7(unfulfilled)" }],
  [{ Dependency: "singleton(unfulfilled)" }],
  [{ ...resubmitted, Dependency: "singleton(unfulfilled)" }, "dependent"],
  [{ EligibleTime: "200" }, "successor"],
  [{ EligibleTime: "200", UserID: "5" }],
  [{ EligibleTime: "200", JobArrayID: "7_4" }],
  [{ EligibleTime: "200", JobArrayID: "3_2" }],
  [{ EligibleTime: "900", Reason: "BeginTime" }],
  [{ Name: "train", Reason: "JobHeldUser" }, "successor"],
  [resubmitted, "successor", "successor"],
  [{ ...resubmitted, Name: "retry" }, "successor"],
  [{ ...resubmitted, State: "CANCELLED" }],
  [{ ...resubmitted, RestartCnt: "1" }],
])("classifies the job %j", async (fields, ifFailed, ifRunning) => {
  const earlierTask = { ...unrelated, JobID: "4", JobArrayID: "3_1", State: "RUNNING", StartTime: "20" };
  for (const [State, kind] of Object.entries({ FAILED: ifFailed, RUNNING: ifRunning })) {
    queue = [{ ...own, State }, earlierTask, { ...unrelated, ...fields }];
    expect((await control.conflict(await read(), null, 100.5))?.kind, State).toBe(kind);
  }
});

it.each<[Row, boolean]>([
  [{ "tres-per-node": "gres/gpu:8" }, true],
  [{ "tres-per-node": "gres/gpu:h100:8" }, false],
  [{ Feature: "ib" }, false],
  [{ ExcNodes: "n2" }, false],
  [{ NodeList: "n[1-2]" }, false],
])("finds a spare node for %j: %s", async (fields, hasSpare) => {
  queue = [{ ...own, ...fields }];
  responses = { sinfo: "n1 ib,rack1,gpu:h100:8(S:0-1)\nn2 (null),gpu:a100:8\n" };
  expect(await control.conflict(await read(), "n1", 100)).toEqual(
    hasSpare ? null : { kind: "no_spare_node" },
  );
});
