import * as fc from "fast-check";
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
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

const read = async (): Promise<QueuedJob> => (await control.read("7")) ?? expect.unreachable();

it("reads any comment verbatim in one query, without an effect on other fields", async () => {
  const plain = await read();
  expect(commands).toEqual([expect.stringContaining("--jobs=7")]);
  const unit = fc.oneof(fc.constantFrom("|", "\n", "10|=", "7|", "RUNNING", "é"), fc.string());
  const property = fc.property(fc.string({ unit }), async (Comment) => {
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

it("merges the task's exclusions on Slurm 22.05, and starts it 2 s after the requeue", async () => {
  responses = {
    ExcNodes: new output.CommandFailure("Invalid job format specification"),
    "%x": "17|n9\n7|n[2-3]\n",
  };
  const job = await read();
  expect(job.excludedNodes).toEqual(["n2", "n3"]);
  await control.postpone(job, { exclude: "n1" });
  expect(commands.at(-1)).toMatch(/^scontrol update JobId=7_3 StartTime=\S+ ExcNodeList=n\[2-3\],n1$/);
  await control.resume(job, "8");
  expect(commands.at(-1)).toBe(
    "scontrol update JobId=7_3 StartTime=1970-01-01T00:00:12 Dependency=afterany:8",
  );
});

it.each<[string, string | null, string[], string]>([
  ["a[1,3],n[1-3]", "n4", ["n2"], " ExcNodeList=a[1,3],n1,n3,n4"],
  ["n1", null, ["n1"], " ExcNodeList="],
  ["n[1-2]", "n1", ["n3"], ""],
])("changes the exclusions %s by adding %s and removing %j", async (list, exclude, readmit, change) => {
  vi.useFakeTimers({ now: 0, toFake: ["Date"] });
  responses = { "%x": `7|${list}\n` };
  await control.postpone(await read(), { exclude, readmit });
  expect(commands.at(-1)).toBe(`scontrol update JobId=7_3 StartTime=1970-01-01T00:10:00${change}`);
});

it.each<[Row, string, boolean]>([
  [{ ExcNodes: "n[1-2]" }, "NodeName=n1 \nNodeName=n2 State=FUTURE\n", true],
  [{ ExcNodes: "n[1-2]" }, "", true],
  [{ ExcNodes: "n[1-2]" }, "NodeName=n1 \n", false],
  [{ ReqNodes: "n[1-2]" }, "NodeName=n1 \n", false],
])("with %j and the nodes %j, sends an update: %s", async (fields, nodes, isSent) => {
  queue = [{ ...own, ...fields }];
  responses = { "--future": nodes };
  const error = await control.postpone(await read()).catch(({ code }: { code: string }) => code);
  expect([error, commands.at(-1)?.startsWith("scontrol update")]).toEqual(
    isSent ? [undefined, true] : ["JOB_CHANGE_REJECTED", false],
  );
});

it("keeps a start time that the owner has deferred", async () => {
  queue = [{ ...own, State: "PENDING", EligibleTime: String(Math.round(Date.now() / 1000) + 3600) }];
  await control.postpone(await read());
  await control.resume(await read());
  expect(commands.filter((line) => line.startsWith("scontrol"))).toEqual([]);
});

it.each([
  ["RUNNING", "scontrol requeue Incomplete 7_3"],
  ["FAILED", "scontrol requeue 7_3"],
])("requeues a %s job with `%s`", async (State, command) => {
  queue = [{ ...own, State }];
  await control.requeue(await read());
  expect(commands.at(-1)).toBe(command);
});

it.each<[Row, object]>([
  [
    { PriorityLong: "1" },
    { uid: 1000, restarts: 0, submittedAt: 10, startedAt: 20, endedAt: 200, nodes: ["n1"] },
  ],
  [
    { BatchFlag: "0", Requeue: "0" },
    { isBatch: false, isRequeueable: false },
  ],
  [
    { BatchFlag: "2", Requeue: "1" },
    { isBatch: true, isRequeueable: true },
  ],
  [
    { RestartCnt: "2", ReqNodes: "n[1-2]", ExcNodes: "n3" },
    { restarts: 2, requiredNodes: ["n1", "n2"], excludedNodes: ["n3"] },
  ],
  [{ State: "RUNNING" }, { state: "running", endedAt: null }],
  [{ State: "PENDING" }, { state: "pending", startedAt: null }],
  [{ State: "TIMEOUT" }, { state: "ended" }],
])("reads %j as %j", async (fields, expected) => {
  queue = [{ ...own, ...fields }];
  expect(await read()).toMatchObject(expected);
});

it.each([
  ["RUNNING", "None", "1", undefined],
  ["RUNNING", "JobHeldUser", "0", true],
  ["FAILED", "NonZeroExitCode", "0", true],
  ["PENDING", hold, "0", undefined],
])("with %s (%s) and the priority %s, another hold is %s", async (State, Reason, PriorityLong, expected) => {
  queue = [{ ...own, State, Reason, PriorityLong }];
  expect((await read()).hasOtherHold).toBe(expected);
});

it.each(["7+0", "7_[3-9]"])("never changes %s", async (JobArrayID) => {
  queue = [{ ...own, JobArrayID }];
  await expect(control.requeue(await read())).rejects.toMatchObject({ code: "JOB_CHANGE_REJECTED" });
});

it.each([
  ["Job has already finished for job 7", "JOB_CHANGE_REJECTED"],
  ["Socket timed out on send/recv operation for job 7", "SCHEDULER_FAILED"],
  ["Unexpected message received for job 7", "SCHEDULER_FAILED"],
])("reports %j as %s", async (message, code) => {
  responses = { scontrol: new output.CommandFailure(message) };
  await expect(control.requeue(await read())).rejects.toMatchObject({ code });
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
  [{ ...resubmitted, Dependency: "afterok:5(unfulfilled)" }, "successor"],
  [{ ...resubmitted, State: "CANCELLED" }],
  [{ ...resubmitted, RestartCnt: "1" }],
])("classifies the job %j", async (fields, ifFailed, ifRunning) => {
  const earlierTask = { ...unrelated, JobID: "4", JobArrayID: "3_1", State: "RUNNING", StartTime: "20" };
  for (const [State, kind] of Object.entries({ FAILED: ifFailed, RUNNING: ifRunning })) {
    queue = [{ ...own, State }, earlierTask, { ...unrelated, ...fields }];
    expect((await control.conflict(await read(), null, 100.5))?.kind, State).toBe(kind);
  }
});

const withSbatch = "#!/bin/sh\n[ $# = 0 ] && sbatch next.sh\n";
const withoutSbatch = "#!/bin/sh\n#SBATCH -N 2\n # Submit it with sbatch.\nsrun cat train.sbatch\n";
const afterAny = { Dependency: "afterany:7_*(unfulfilled)" };
const fromNode = { AllocNodes: "n1.example" };
it.each<[Row, string, boolean]>([
  [{ ...afterAny, ...fromNode }, withoutSbatch, true],
  [{ ...afterAny, ...fromNode, JobArrayID: "9_[1-4]" }, withoutSbatch, true],
  [{ ...fromNode, Name: "train", Dependency: "singleton(unfulfilled)" }, withoutSbatch, true],
  [{ ...fromNode, Command: "/train.sh", State: "RUNNING" }, withoutSbatch, true],
  [{ Command: "/var/spool/slurmd/job00007/slurm_script" }, withoutSbatch, true],
  [{ ...afterAny, AllocNodes: "n1-ib0" }, withoutSbatch, true],
  [{ ...afterAny, AllocNodes: "10.1.0.7" }, withoutSbatch, true],
  [{ ...afterAny, AllocNodes: "n10" }, withoutSbatch, false],
  [{ ...afterAny, AllocNodes: "login1" }, withoutSbatch, false],
  [afterAny, withSbatch, true],
  [afterAny, "", true],
  [afterAny, withoutSbatch, false],
  [{ Command: "/var/spool/slurmd/job00017/slurm_script" }, withSbatch, false],
  [{ ...afterAny, AllocSID: "40" }, withSbatch, false],
  [{ ...afterAny, SubmitTime: "19" }, withSbatch, false],
  [{ ...afterAny, UserID: "5" }, withSbatch, false],
  [{ ...afterAny, State: "CANCELLED" }, withSbatch, false],
  [{ ...fromNode, Name: "train", JobArrayID: "7_4" }, withSbatch, false],
  [{ ...fromNode, Name: "train", RestartCnt: "1" }, withSbatch, false],
  [fromNode, withSbatch, false],
])("takes %j for a successor that the script %j submitted: %s", async (fields, script, isChain) => {
  const login = { AllocNodes: "login", AllocSID: "40" };
  queue = [
    { ...own, ...login, State: "RUNNING" },
    { ...unrelated, ...login, AllocSID: "41", SubmitTime: "20", ...fields },
  ];
  responses = { batch_script: script };
  expect(await control.conflict(await read(), null, 100)).toEqual(
    isChain ? { kind: "chain", job: "9" } : null,
  );
  expect(await control.queuedSuccessor(await read())).toBe(isChain ? "9" : null);
});

it("suspects any dependent from its own node, even if the job was submitted there too", async () => {
  for (const AllocNodes of ["n1", "localhost"])
    for (const Name of ["train", "evaluate"]) {
      queue = [
        { ...own, State: "RUNNING", AllocNodes },
        { ...unrelated, ...afterAny, SubmitTime: "20", AllocSID: "41", AllocNodes, Name },
      ];
      responses = { batch_script: withoutSbatch };
      expect((await control.conflict(await read(), null, 100))?.kind).toBe("chain");
    }
});

it("finds a resubmission after a failure that the agents date later than Slurm", async () => {
  queue = [own, { ...unrelated, Name: "train", SubmitTime: "201", EligibleTime: "201" }];
  expect(await control.conflict(await read(), null, 205)).toEqual({ kind: "successor", job: "9" });
});

it("suspects a script that Slurm withholds, and does not guess during an outage", async () => {
  queue = [own, { ...unrelated, Name: "train", SubmitTime: "20", AllocSID: "41" }];
  responses = { batch_script: new output.CommandFailure("Access/permission denied") };
  expect(await control.conflict(await read(), null, 100)).toMatchObject({ kind: "chain" });
  responses = { batch_script: new output.CommandFailure("Socket timed out") };
  await expect(control.conflict(await read(), null, 100)).rejects.toThrow("not responding");
});

it.each<[Row, string?]>([
  [{ Name: "train" }, "successor"],
  [afterAny, "chain"],
  [{ ...afterAny, SubmitTime: "99" }],
])("classifies %j, which the job submitted when it was killed", async (fields, kind) => {
  queue = [
    { ...own, State: "PENDING", StartTime: "700" },
    { ...unrelated, AllocSID: "41", SubmitTime: "100", ...fields },
  ];
  responses = { batch_script: withSbatch };
  expect((await control.conflict(await read(), null, 100.5))?.kind).toBe(kind);
});

it.each<[Row, boolean, string[]?]>([
  [{ "tres-per-node": "gres/gpu:8" }, true],
  [{ "tres-per-node": "gres/gpu:h100:8" }, false],
  [{ Feature: "ib" }, false],
  [{ ExcNodes: "n2" }, false, ["n2"]],
  [{ ExcNodes: "n2", Feature: "ib" }, false],
  [{ NodeList: "n[1-2]" }, false],
])("finds a spare node for %j: %s", async (fields, hasSpare, excludedSpares) => {
  queue = [{ ...own, Partition: "gpu", ...fields }];
  responses = {
    "--partition=gpu ": "n1 mix 1/7/0/8 ib,rack1,gpu:h100:8(S:0-1)\nn2 down* 0/0/8/8 (null),gpu:a100:8\n",
  };
  expect(await control.conflict(await read(), "n1", 100)).toEqual(
    hasSpare ? null : { kind: "no_spare_node", excludedSpares },
  );
});

it.each([
  ["UNLIMITED", undefined],
  ["5:00", 300],
  ["10:00:00", 36_000],
  ["2-01:00:30", 176_430],
])("reads the time limit %s as %s seconds", async (TimeLimit, seconds) => {
  queue = [{ ...own, TimeLimit }];
  expect((await read()).timeLimitSeconds).toBe(seconds);
});

it.each([
  ["RUNNING", "alloc 8, mix- 8, idle 0", null, "22.05", "n1,n2"],
  ["RUNNING", "alloc 8, alloc 8, plnd 0", "n2", "22.05", "n1,n3"],
  ["RUNNING", "alloc 8, drng 8, idle 0", null, "22.05", "n1,n3"],
  ["RUNNING", "alloc 8, alloc 8, alloc 8", "n2", "24.11", "n1"],
  ["RUNNING", "alloc 8, alloc 8, idle* 0", "n2", "22.05", "no_replacement"],
  ["RUNNING", "drng 8, drng 8, resv 0", null, "24.11", "no_replacement"],
  ["RUNNING", "alloc 8, alloc 9, idle 0", null, "24.11", "occupied"],
  ["FAILED", "idle 0, alloc 8, idle 0", "n2", "22.05", "n1,n3"],
  ["FAILED", "mix 1, drain 0, idle 0", null, "24.11", "occupied"],
])(
  "for a %s job on nodes that are %s, with a fault on %s, %s reserves %s",
  async (State, states, faulty, version, expected) => {
    queue = [{ ...own, State, Partition: "gpu", NodeList: "n[1-2]", NumCPUs: "16" }];
    const nodes = states.split(", ").map((text, index) => `n${index + 1} ${text}/0/0/8 (null),gpu:8\n`);
    responses = { "--partition=gpu ": nodes.join(""), "--version": `slurm ${version}.5` };
    const refusal = await control.reserve(await read(), "r", faulty);
    const created = commands.filter((line) => line.includes("create"));
    expect([refusal ?? [], created].flat()).toEqual([
      expected.startsWith("n1")
        ? `scontrol create reservation ReservationName=r StartTime=now Duration=10 Nodes=${expected} Users=1000 Flags=IGNORE_JOBS,FLEX,NO_HOLD_JOBS_AFTER`
        : expected,
    ]);
  },
);

it.each([
  ["Requested reservation is in use", ["scontrol update ReservationName=r EndTime=now"]],
  ["Requested reservation is invalid", []],
])("ends a reservation whose deletion fails with: %s", async (text, updates) => {
  responses = { delete: new output.CommandFailure(text) };
  await control.endReservation("r");
  expect(commands).toEqual(["scontrol delete ReservationName=r", ...updates]);
});

it.each([
  ["JobArrayTaskLimit", true],
  ["AssocGrpGRES", true],
  ["Dependency", true],
  ["Resources", undefined],
])("a job that is pending for the reason %s is blocked: %s", async (Reason, isBlocked) => {
  queue = [{ ...own, State: "PENDING", Reason }];
  expect((await read()).isBlocked).toBe(isBlocked);
});

it.each([
  [1800, 3600, "n[1-4]", "reserved"],
  [1800, 3600, "n[2-4]", null],
  [4000, 9000, "n1", null],
  [-60, -1, "n1", null],
])(
  "with another reservation from %i to %i s on %s, a job of one hour gets the refusal %s",
  async (from, to, list, refusal) => {
    const now = Math.round(Date.now() / 1000);
    queue = [{ ...own, Partition: "gpu", TimeLimit: "1:00:00" }];
    responses = {
      "--partition=gpu ": "n1 idle 0/8/0/8 (null),gpu:8\n",
      "show reservation": `ReservationName=m StartTime=${now + from} EndTime=${now + to} Duration=1 Nodes=${list} NodeCnt=1\n`,
    };
    expect(await control.reserve(await read(), "r", null)).toBe(refusal);
  },
);
