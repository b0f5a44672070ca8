import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RememberedRank } from "@ringrift/protocol";
import type { LogProgress } from "@ringrift/protocol/internal";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { composeOutcome } from "../ends/job-outcome.ts";
import { createFileReader } from "../output/file-reader.ts";
import * as heldFiles from "../output/held-file.ts";
import { createJobOutputs, type JobOutputs } from "../output/job-outputs.ts";
import { rootUser } from "../output/job-user.ts";
import {
  endedRank,
  type KnownRank,
  type RankReading,
  rememberedRank,
  seenRank,
} from "../ranks/known-rank.ts";
import { toNodeRuns } from "../ranks/next-ranks.ts";
import { owner, readingOf, statusAt } from "../ranks/rank.test.kit.ts";
import { createLogWatch, type LogWatch } from "./log-watch.ts";

const never = new AbortController().signal;
const readFile = createFileReader();
const now = (): number => Date.now() / 1000;
const wait = (seconds: number): void => void vi.setSystemTime(Date.now() + seconds * 1000);
let root = "";
let bytesRead = 0;
let ranks: KnownRank[] = [];
let outputs: JobOutputs;
let watch: LogWatch;

beforeEach(() => {
  vi.setSystemTime(Math.floor(now()) * 1000);
  root = mkdtempSync(join(tmpdir(), "ringrift-log-"));
  [ranks, bytesRead] = [[], 0];
  startAgent();
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  outputs.keepOnly([]);
  rmSync(root, { recursive: true });
});

function startAgent(before: readonly RememberedRank[] = []): void {
  outputs = createJobOutputs(root, now, before, async (file, range) => {
    const part = await readFile(file, range);
    bytesRead += part?.data.length ?? 0;
    return part;
  });
  watch = createLogWatch(outputs, { hostRoot: root, nowSeconds: now, before, patienceMs: 60_000 });
}

/** A simulated process whose stdout and stderr are these files. */
async function start(
  files: readonly string[],
  fields: Partial<RankReading> = {},
  program = "python",
): Promise<KnownRank> {
  const reading = readingOf(ranks.length, { rank: 0, startedAt: now(), ...fields });
  const directory = join(root, `proc/${reading.pid}`);
  for (const name of ["fd", "fdinfo", "task/1"]) mkdirSync(join(directory, name), { recursive: true });
  writeFileSync(
    `${directory}/stat`,
    `${reading.pid} (${program}) S ${"0 ".repeat(18)}${reading.startTicks} 0 0`,
  );
  writeFileSync(`${directory}/comm`, program);
  writeFileSync(`${directory}/status`, `Uid:\t${process.getuid?.()}`);
  for (const [index, file] of files.entries()) {
    appendFileSync(join(root, file), "");
    symlinkSync(join(root, file), `${directory}/fd/${index + 1}`);
    writeFileSync(`${directory}/fdinfo/${index + 1}`, "flags:\t0102001");
  }
  const rank = seenRank(undefined, reading, undefined, now());
  ranks.push(rank);
  await outputs.hold(rank, never);
  // Reads are ordered, so the files have been measured after this one.
  await readFile({ path: root, device: "", user: rootUser }, { from: 0, maxBytes: 0 });
  return rank;
}

function write(text: string, file = "log"): void {
  appendFileSync(join(root, file), text);
  utimesSync(join(root, file), now(), now());
}

function steps(first: number, last = first, loss = "2.5"): string {
  const line = (step: number): string =>
    ` iteration ${step}/ 90000 | consumed samples: 64 | elapsed time per iteration (ms): 100.0 | lm loss: ${loss} | loss scale: 1.0 |\n`;
  return Array.from({ length: last - first + 1 }, (_, index) => line(first + index)).join("");
}

const saved = (step: number): string => `  successfully saved checkpoint from iteration ${step} to /ckpt\n`;

/** Returns the first run's progress 10 s later. */
async function poll(): Promise<LogProgress | undefined> {
  wait(10);
  ranks = ranks.map((rank) => (rank.process === "ended" ? rank : { ...rank, aliveAt: now() }));
  outputs.keepOnly(ranks);
  await watch.poll(ranks, now());
  return toNodeRuns(ranks, now()).map(watch.withLog)[0]?.log;
}

function pollAfter(text: string, file?: string): Promise<LogProgress | undefined> {
  write(text, file);
  return poll();
}

function exit(index: number): KnownRank {
  ranks[index] = endedRank(ranks[index] as KnownRank, null, now());
  return ranks[index];
}

it("dates steps by their writes, and measures the pace without checkpoints", async () => {
  await start(["log"]);
  const at = now();
  expect(await pollAfter(steps(1, 5))).toMatchObject({ step: 5, stepAt: at, advanced: 0, stepSeconds: null });
  await pollAfter(steps(6, 10));
  await pollAfter(saved(10));
  await pollAfter(steps(11, 15, "2.25"));
  expect(await pollAfter("a warning\n")).toEqual({
    ...{ step: 15, stepAt: at + 30, advanced: 10, stepSeconds: 2, intervalSeconds: 10 },
    ...{ loss: 2.25, lossAt: at + 30, invalidLossSince: null },
    ...{ pausedUntil: at + 20, checkpoint: { step: 10, at: at + 20 } },
    ...{ endsWithStep: false, hasFinished: false },
  });
  expect(await pollAfter(`${steps(16)}\n`)).toMatchObject({ endsWithStep: true });
});

it("follows the last rank's file once the first one's has stopped", async () => {
  await start(["first"], { meeting: "a:1" });
  await start(["last"], { meeting: "a:1", rank: 1 });
  for (const step of [1, 2, 3]) {
    write(steps(step), "first");
    expect(await pollAfter(steps(100 + step), "last")).toMatchObject({ step });
  }
  await pollAfter(steps(104), "last");
  expect(await pollAfter(steps(105), "last")).toMatchObject({ step: 105 });
});

it.each([
  ["", true],
  ["a warning\n", false],
])("dates an old step only by a file that ends with it (%j)", async (rest, isDated) => {
  await start(["log"]);
  wait(3600);
  const at = now();
  write(steps(1, 5) + saved(5) + steps(6, 9) + rest);
  wait(600);
  expect(await poll()).toMatchObject({ step: 9, stepAt: isDated ? at : null, advanced: 0, checkpoint: null });
});

it("reports only a persistent NaN, with the last checkpoint before it", async () => {
  await start(["log"]);
  await pollAfter(steps(1, 5) + saved(5) + steps(6));
  expect(await pollAfter(steps(7, 7, "nan"))).toMatchObject({
    loss: null,
    unconfirmedLoss: "NaN",
    invalidLossSince: null,
  });
  const invalidLossSince = now();
  await pollAfter(steps(8, 40, "nan"));
  expect(await pollAfter(saved(40) + steps(41, 41, "nan"))).toMatchObject({
    loss: "NaN",
    invalidLossSince,
    checkpoint: { step: 40 },
    validCheckpoint: { step: 5 },
  });
  expect(await pollAfter(steps(42))).toMatchObject({ loss: 2.5, invalidLossSince: null });
});

it("confirms the NaN of a slow log by time, unless a finite loss lies between", async () => {
  await start(["log"]);
  const line = (step: number, loss: string): string => `epoch 0 | step ${step} | loss ${loss}\n`;
  await pollAfter(line(1, "2.147") + line(2, "nan"));
  wait(600);
  expect(await poll()).toMatchObject({ loss: null, unconfirmedLoss: "NaN" });
  expect(await pollAfter(line(3, "2.1") + line(4, "nan"))).toMatchObject({ loss: null });
  wait(600);
  expect(await pollAfter(line(5, "nan"))).toMatchObject({ loss: "NaN" });
});

it("reads only the loss of a job that reports only its steps, and records it", async () => {
  const status = statusAt(400);
  await start(["log"], {
    status: { ...status, progress: status.progress && { ...status.progress, loss: null } },
  });
  const log = await pollAfter(steps(1, 5) + steps(6, 40, "nan"));
  expect(log).toMatchObject({ step: null, stepAt: null, loss: "NaN" });
  const group = [exit(0)];
  const output = { status: "read", logs: [], progress: (await watch.finish(group)) as LogProgress } as const;
  const outcome = composeOutcome({ group, output, hasRestarted: false, faults: [], said: null });
  expect([outcome.step, outcome.loss, outcome.log]).toEqual([400, "NaN", undefined]);
});

it("ignores an earlier attempt in an appended file, and keeps its own progress over an agent restart", async () => {
  write(steps(1, 90, "nan"));
  wait(600);
  const rank = await start(["log"]);
  async function restartAgent(): Promise<void> {
    const remembered = { ...rememberedRank(rank), log: watch.remembered(rank) };
    outputs.keepOnly([]);
    startAgent([remembered]);
    await outputs.hold(rank, never);
  }
  expect(await poll()).toBeUndefined();
  await restartAgent();
  expect(await poll()).toBeUndefined();
  const checkpoint = { step: 5, at: now() };
  await pollAfter(steps(1, 5) + saved(5));
  wait(600);
  write(steps(6, 9));
  await restartAgent();
  expect(await poll()).toMatchObject({ step: 9, advanced: 0, checkpoint });
});

it("gives an ended attempt its last lines, and none of the next attempt's", async () => {
  await start(["log"]);
  await pollAfter(steps(1, 5));
  write(steps(6, 7) + saved(7));
  const first = exit(0);
  wait(2);
  await start(["log"]);
  write(steps(8, 9));
  expect(await watch.finish([first])).toMatchObject({ step: 7, checkpoint: { step: 7 } });
  expect(await poll()).toMatchObject({ step: 9, advanced: 0, checkpoint: null });
});

it.each([
  ["shorter", steps(6), 6],
  ["longer", steps(6, 30), 30],
  ["sparse", "\0".repeat(steps(1, 5).length) + steps(6), 6],
])("follows a truncated file that is now %s", async (_, text, step) => {
  await start(["log"]);
  await pollAfter(steps(1, 5));
  writeFileSync(join(root, "log"), text);
  expect(await poll()).toMatchObject({ step, advanced: step - 5 });
});

it("follows a renamed file", async () => {
  await start(["log"]);
  renameSync(join(root, "log"), join(root, "old"));
  await poll();
  expect(await pollAfter(steps(1, 5), "old")).toMatchObject({ step: 5 });
});

it.each([
  [
    "kubernetes",
    "var/log/containers",
    "a_ml_main-c.log",
    (line: string) => `2027-01-15T08:00:00.1Z stdout F ${line}`,
  ],
  [
    "container",
    "var/lib/docker/containers/c",
    "c-json.log",
    (log: string) => `${JSON.stringify({ log, stream: "stdout", time: "2027-01-15T08:00:00.1Z" })}\n`,
  ],
] as const)("follows the rotations of a %s log", async (kind, directory, name, wrap) => {
  const file = join(directory, name);
  mkdirSync(join(root, directory), { recursive: true });
  write("", file);
  await start([], { owner: { ...owner, kind }, containerId: "c" });
  for (let step = 1; step < 8; step += 1) {
    renameSync(join(root, file), join(root, `${file}.${step}`));
    await pollAfter(wrap(steps(step)), file);
    expect(await poll()).toMatchObject({ step, advanced: step - 1 });
  }
});

it("skips ahead in a flood, within one budget for the node", async () => {
  for (let id = 0; id < 8; id += 1) {
    await start([`log${id}`], { owner: { ...owner, id: String(id) } });
    write(`${"x".repeat(2 ** 18)}\n${steps(1, 5)}`, `log${id}`);
  }
  expect(await poll()).toMatchObject({ step: 5 });
  expect(bytesRead).toBeLessThanOrEqual(512 * 1024);
});

it("reads the last rank's own file", async () => {
  for (const rank of [0, 1, 2]) await start([`log${rank}`], { rank, world: 3, meeting: "a:1" });
  expect(await pollAfter(steps(1, 5), "log2")).toMatchObject({ step: 5 });
});

it.each([
  [1, false, undefined],
  [1, true, 5],
  [2, false, 5],
])("leaves a network file to the first and last rank: rank %i, local: %s", async (rank, isLocal, step) => {
  const { holdFile } = heldFiles;
  vi.spyOn(heldFiles, "holdFile").mockImplementationOnce(async (path) => {
    const file = await holdFile(path);
    return file && { ...file, isLocal };
  });
  await start(["log"], { rank, world: 3 });
  expect((await pollAfter(steps(1, 5)))?.step).toBe(step);
});

it("reads a file once for all its ranks", async () => {
  for (const rank of [0, 1]) await start(["log", "log"], { rank, meeting: "a:1" });
  await pollAfter(steps(1, 5));
  expect(bytesRead).toBe(steps(1, 5).length);
});

const user = { ...owner, kind: "user" } as const;
it.each<[string, string, Partial<RankReading>, Partial<RankReading>]>([
  ["two jobs in one file", "log", {}, { owner: { ...owner, id: "2" } }],
  ["a user's two launches", "other", { owner: user, meeting: "a:1" }, { owner: user, meeting: "a:2" }],
  ["two launches in a job", "log", { meeting: "a:1" }, { meeting: "a:2", rank: 1 }],
  ["two scripts in a job", "log", {}, {}],
  ["the tasks of a sweep", "log", {}, { rank: 1 }],
  ["a job that reports its steps", "log", { meeting: "a:1" }, { rank: 1, status: statusAt(3) }],
])("shows nothing for %s", async (_, file, first, second) => {
  await start(["log"], first);
  await start([file], second);
  expect(await pollAfter(steps(1, 5))).toBeUndefined();
});

it.each([
  ["4711", 5],
  ["4712", undefined],
])("follows the file of `srun --output` only in its own job: %s", async (job, step) => {
  const srun = await start([...Array(18).fill("batch"), "log"], {}, "srun");
  write(`0::/system.slice/slurmstepd.scope/job_${job}/step_batch/user/task_0\n`, `proc/${srun.pid}/cgroup`);
  const rank = await start([]);
  symlinkSync("pipe:[7]", join(root, `proc/${rank.pid}/fd/1`));
  ranks = [rank];
  outputs.keepOnly([]);
  startAgent();
  await outputs.hold(rank, never);
  await poll();
  expect((await pollAfter(steps(1, 5)))?.step).toBe(step);
});

it("dates no step for a log that counts only epochs, so that it cannot show a hang or slowdown", async () => {
  await start(["log"]);
  for (const epoch of [1, 2, 3, 4]) await pollAfter(`Epoch ${epoch}/9, train loss 2.5\n`);
  expect(await poll()).toMatchObject({ epoch: 4, loss: 2.5, step: null, stepAt: null, advanced: 0 });
});

describe("the reason for no progress", () => {
  async function reason(): Promise<unknown> {
    await poll();
    return toNodeRuns(ranks, now()).map(watch.withLog)[0]?.noLogReason;
  }

  it("is `no_step` until a step is recognized", async () => {
    await start(["log"]);
    expect(await reason()).toBe("no_step");
    write(steps(1));
    expect(await reason()).toBeUndefined();
  });

  it.each<[string | undefined, readonly string[], readonly Partial<RankReading>[]]>([
    ["no_file", [], [{}]],
    [undefined, [], [{ rank: 1, world: 3 }]],
    [undefined, ["log"], [{ status: statusAt(3) }]],
    ["independent", ["log"], [{}, { rank: 1 }]],
    ["shared", ["log"], [{}, { owner: { ...owner, id: "4712" } }]],
  ])("is %s with the files %j and the ranks %j", async (expected, files, processes) => {
    for (const fields of processes) await start(files, fields);
    expect(await reason()).toBe(expected);
  });

  it("is `unreadable` if the reader refuses the file", async () => {
    outputs = createJobOutputs(root, now, [], async () => null);
    watch = createLogWatch(outputs, { hostRoot: root, nowSeconds: now });
    await start(["log"]);
    expect(await reason()).toBe("unreadable");
  });
});

it("recognizes the tasks of one training by their process group", async () => {
  for (const rank of [0, 1])
    write("pt_nccl_watchdg\n", `proc/${(await start(["log"], { rank })).pid}/task/1/comm`);
  expect(await pollAfter(steps(1, 5))).toMatchObject({ step: 5 });
});

it("does not give the last run of a sweep the NaN of another", async () => {
  await start(["log"]);
  await start(["log"]);
  await pollAfter(steps(1, 90, "nan"));
  exit(1);
  wait(60);
  expect(await poll()).toBeUndefined();
  expect(await pollAfter(steps(3, 5))).toMatchObject({ step: 5, loss: 2.5 });
});

it.each([
  ["Trainer(model).train()", 3],
  ["model.generate()", undefined],
])("takes an unnamed bar for steps only if the script runs Trainer: %s", async (code, step) => {
  const { pid } = await start(["log"]);
  for (const link of ["root", "cwd"]) symlinkSync(root, join(root, `proc/${pid}/${link}`));
  write("python\0-u\0übung.py\0", `proc/${pid}/cmdline`);
  write(`from transformers import *\n${code}`, "übung.py");
  expect((await pollAfter("\r  3%|▎         | 3/100 [00:03<01:37,  1.00it/s]"))?.step).toBe(step);
});

it("misses no step, checkpoint or finite loss among many similar lines", async () => {
  await start(["log"]);
  await pollAfter(steps(1));
  const text = steps(2, 50) + saved(50) + steps(51, 90, "nan") + steps(91) + steps(92, 93, "nan");
  expect(await pollAfter(text)).toMatchObject({
    step: 93,
    advanced: 92,
    unconfirmedLoss: "NaN",
    checkpoint: { step: 50 },
  });
});

it.each([
  [[900], 7],
  [[900, 901], undefined],
])("follows the Ray actor that prints verl's steps, if there is only one: %j", async (pids, step) => {
  for (const pid of pids) await start([`${pid}.out`], { pid }, "ray::TaskRunner");
  ranks = [];
  await start(["worker.out"], {}, "ray::WorkerDict");
  expect((await pollAfter("step:7 - actor/pg_loss:-0.02 - timing_s/step:9.5\n", "900.out"))?.step).toBe(step);
});

it("records a logged step apart from the reported one, which servers compare with that of a hang", async () => {
  await start(["log"]);
  await pollAfter(steps(1, 5) + saved(5) + steps(6) + steps(7, 40, "nan"));
  const group = [exit(0)];
  const output = { status: "read", logs: [], progress: (await watch.finish(group)) as LogProgress } as const;
  expect(composeOutcome({ group, output, hasRestarted: false, faults: [], said: null })).toMatchObject({
    step: null,
    log: { step: 40 },
    loss: "NaN",
    invalidLossSeconds: 10,
    validCheckpointStep: 5,
  });
});

it.each([
  [false, "NaN"],
  [null, null],
  [true, null],
])("records a single final NaN only after a clean end (failed: %s)", async (failed, loss) => {
  await start(["log"]);
  await pollAfter(steps(1, 5) + steps(6, 6, "nan"));
  const group = [exit(0)];
  const output = { status: "read", logs: [], progress: (await watch.finish(group)) as LogProgress } as const;
  const said = failed === null ? null : { failed, reason: "" };
  expect(composeOutcome({ group, output, hasRestarted: false, faults: [], said })).toMatchObject({
    failed,
    loss,
  });
});
