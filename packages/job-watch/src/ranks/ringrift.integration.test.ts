import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RankProgress } from "@ringrift/protocol/internal";
import { afterAll, beforeEach, describe, expect, it } from "vitest";
import { parseStatusFile, type RankStatus } from "./status-file.ts";

const python = "python3";
const hasPython = spawnSync(python, ["-c", "import sys; sys.exit(sys.version_info < (3, 8))"]).status === 0;
const top = mkdtempSync(join(tmpdir(), "ringrift-ranks-"));
const folder = join(top, "runs");
afterAll(() => rmSync(top, { recursive: true, force: true }));
beforeEach(() => {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
});

const inThread = (call: string): string =>
  `import threading; t = threading.Thread(target=lambda: ${call}); t.start(); t.join()`;

const pythonEnv = {
  PATH: process.env.PATH,
  PYTHONPATH: join(import.meta.dirname, "../../../../clients/python"),
  PYTHONDONTWRITEBYTECODE: "1",
  RINGRIFT_RUNS: folder,
};

/** Runs a trainer to its end. @returns what it prints */
function train(code: string, env: Readonly<Record<string, string>> = {}): string {
  const run = spawnSync(python, ["-c", `import ringrift, os, sys, time\n${code}`], {
    encoding: "utf8",
    env: { ...pythonEnv, ...env },
  });
  return run.stdout + run.stderr.split("\n").slice(-2).join("");
}

const files = (): readonly string[] => readdirSync(folder).map((name) => join(folder, name));
const statuses = (): readonly (RankStatus | null)[] =>
  files().map((path) => parseStatusFile(readFileSync(path), 0));

describe.skipIf(!hasPython)("ringrift.py", () => {
  it("tells steps, phase, rank and a good end, and gives all batches", () => {
    expect(train("print(list(ringrift.watch(range(5))))", { RANK: "3", WORLD_SIZE: "8" })).toBe(
      "[0, 1, 2, 3, 4]\n",
    );
    expect(statuses()).toMatchObject([
      { rank: 3, world: 8, progress: { step: 5, steps: 5, phase: "done", loss: null }, end: { text: "" } },
    ]);
  });

  it("reports loader time only if it belongs to the last step", () => {
    train("list(ringrift.watch(time.sleep(0.01) for _ in range(3)))");
    const bytes = readFileSync(files()[0] ?? "");
    const loaderSeconds = () => parseStatusFile(bytes, 0)?.progress?.loaderSeconds;
    expect(loaderSeconds()).toBeGreaterThanOrEqual(0.03);
    bytes.writeDoubleLE(-1, 208);
    expect(loaderSeconds()).toBeNull();
    bytes.writeDoubleLE(Number.NaN, 208);
    expect(loaderSeconds()).toBeUndefined();
    // As an older client leaves them.
    bytes.fill(0, 208, 224);
    expect(loaderSeconds()).toBeUndefined();
  });

  it("tells the steps of a loop over an array, and leaves alone one that is kept", () => {
    const printed = train(`
class Array(list):
  __array__ = None
rows = Array([1, 2])
for row in ringrift.watch(rows): pass
for row in zip(ringrift.watch(rows), "ab"): pass
kept = ringrift.watch(rows)
print(kept is rows)`);
    expect(printed).toBe("True\n");
    expect(statuses()).toMatchObject([{ progress: { steps: 4 } }]);
  });

  it("takes rank and world from Slurm or Open MPI where nothing else says them", () => {
    train("list(ringrift.watch([1]))", { SLURM_PROCID: "1", SLURM_NTASKS: "2", OMPI_COMM_WORLD_RANK: "7" });
    train("list(ringrift.watch([1]))", { RANK: "first", OMPI_COMM_WORLD_RANK: "0" });
    const places = statuses().map((status) => [status?.rank, status?.world]);
    expect(places.toSorted()).toEqual([
      [0, null],
      [1, 2],
    ]);
  });

  it("takes the rank that torch.distributed knows, else that of a task's own processes", () => {
    const task = { SLURM_PROCID: "0", SLURM_NTASKS: "1", SLURM_LOCALID: "0" };
    train("list(ringrift.watch([1]))", { ...task, LOCAL_RANK: "1", WORLD_SIZE: "2" });
    train(
      `import types
sys.modules["torch.distributed"] = types.SimpleNamespace(is_initialized=lambda: True, get_rank=lambda: 2, get_world_size=lambda: 3)
list(ringrift.watch([1]))`,
      task,
    );
    expect(
      statuses()
        .map((status) => [status?.rank, status?.world, status?.isInGroup])
        .toSorted(),
    ).toEqual([
      [1, 2, false],
      [2, 3, true],
    ]);
  });

  it("has a file from its import on, which older agents do not read, and which stays only after a failure", () => {
    const names = "print(*(name[24:] or 'plain' for name in os.listdir(os.environ['RINGRIFT_RUNS'])))";
    expect(train(`with ringrift.evaluation(): ${names}`)).toBe(".start\n");
    expect(train("raise KeyError(7)")).toContain("KeyError");
    expect(statuses()).toMatchObject([{ progress: null, end: { text: "KeyError: 7" } }]);
    rmSync(files()[0] ?? "");
    expect(train(`for _ in ringrift.watch([1]): ${names}`)).toBe("plain\n");
  });

  it("goes on with its steps while another thread saves", () => {
    train(`
import threading
def save():
  with ringrift.checkpoint(): time.sleep(0.3)
saver = threading.Thread(target=save)
for i in ringrift.watch(range(60)):
  time.sleep(0.01)
  if i == 5: saver.start()
  if i == 50: saver.join()`);
    const { steps, stepSeconds, checkpoint, pausedUntil } = statuses()[0]?.progress ?? {};
    expect([steps, pausedUntil, (stepSeconds ?? 0) >= 0.01, (checkpoint?.step ?? 99) < 50]).toEqual([
      60,
      null,
      true,
      true,
    ]);
  });

  it("marks what Lightning saves, and leaves its trainer as it was", () => {
    const said = train(`
import pickle, types
sys.modules["pytorch_lightning"] = types.SimpleNamespace(Callback=object)
class Trainer:
  def save_checkpoint(self, path): return path, ringrift._rank.phase
trainer, callback = Trainer(), ringrift.Lightning()
callback.on_train_start(trainer, None)
print(pickle.loads(pickle.dumps(trainer)).save_checkpoint("a"))
callback.teardown(trainer, None, stage="fit")
print(vars(trainer))`);
    expect(said).toBe("('a', 3)\n{}\n");
    expect(statuses()).toMatchObject([
      { asksLoader: false, progress: { phase: "data", checkpoint: { step: 0 } } },
    ]);
  });

  it("measures steps without their checkpoints and evaluations, and the time in the loader", () => {
    train(`
def loader():
  for i in range(6):
    time.sleep(0.02)
    yield i
for i in ringrift.watch(loader()):
  time.sleep(0.01)
  if i == 3:
    with ringrift.checkpoint(): time.sleep(0.5)
    with ringrift.evaluation():
      for _ in ringrift.watch([1, 2, 3]): time.sleep(0.2)
  ringrift.loss(float("nan"))`);
    const progress = statuses()[0]?.progress as RankProgress;
    expect(progress).toMatchObject({ steps: 6, loss: "NaN", checkpoint: { step: 3 } });
    const { longestCheckpointSeconds, longestEvaluationSeconds, ownSeconds, stepSeconds } = progress;
    expect(longestCheckpointSeconds).toBeGreaterThanOrEqual(0.5);
    expect(longestEvaluationSeconds).toBeGreaterThanOrEqual(0.6);
    expect(progress.longestStepSeconds).toBeLessThan(0.5);
    expect(ownSeconds).toBeGreaterThanOrEqual(0.02);
    expect(stepSeconds).toBeGreaterThan(ownSeconds as number);
  });

  it("notes an exception with its step and phase, and leaves the message to Python", () => {
    const said = train(`
for i in ringrift.watch(range(9)):
  if i == 4: raise ValueError("bad sample " + "x" * 200)`);
    expect(said).toContain("ValueError: bad sample xxx");
    expect(statuses()).toMatchObject([
      {
        progress: { step: 4, phase: "step" },
        end: { text: `ValueError: bad sample ${"x".repeat(89)}` },
      },
    ]);
  });

  it("notes an exit code, as of a trainer that another process started", () => {
    train("for i in ringrift.watch([1, 2]): sys.exit(3)");
    expect(statuses()).toMatchObject([{ progress: { phase: "step" }, end: { text: "exit code 3" } }]);
  });

  it.each([
    ["an error behind a hook of the script", "sys.excepthook = print; raise KeyError(7)", "KeyError: 7"],
    ["no good end after an exit that it cannot see", "quit(3)", undefined],
    ["no good end after a SystemExit", "raise SystemExit(3)", undefined],
    ["a good end after a break", "break", ""],
    ["a good end after a thread's exit", inThread("sys.exit(3)"), ""],
    ["a good end after a thread's error", inThread("sys.excepthook(KeyError, KeyError(7), None)"), ""],
    ["a good end after an exit with 0", "sys.exit(0)", ""],
    ["a good end after an exit in a call", "exec('sys.exit()')", ""],
  ])("notes %s", (_, code, text) => {
    train(`for i in ringrift.watch(range(9)):\n  if i == 4: ${code}`);
    expect(statuses().map((status) => status?.end?.text)).toEqual([text]);
  });

  it("stays as it was in a process that was killed", () => {
    train("for i in ringrift.watch(range(9)):\n  if i == 4: os.kill(os.getpid(), 9)");
    expect(statuses()).toMatchObject([{ progress: { step: 4, phase: "step" }, end: null }]);
  });

  it("counts loops one after another, left early, within one another, and in turns", () => {
    const steps = (code: string): unknown => {
      rmSync(folder, { recursive: true });
      mkdirSync(folder);
      train(code);
      return statuses()[0]?.progress?.step;
    };
    expect(steps("for epoch in range(3): list(ringrift.watch(range(4)))")).toBe(12);
    expect(steps("for epoch in range(3):\n  for i in ringrift.watch(range(9)):\n    if i == 3: break")).toBe(
      12,
    );
    expect(steps("old = iter(ringrift.watch([1, 2])); next(old)\nlist(ringrift.watch(range(5)))")).toBe(5);
    expect(steps("for a, b in zip(ringrift.watch(range(5)), ringrift.watch(range(5))): pass")).toBe(5);
    expect(steps("list(ringrift.watch(range(5), step=100))")).toBe(105);
  });

  it("counts the steps of whatever gives batches, also where a library builds the loader again", () => {
    train(`
class Loader:
  def __init__(self, size): self.size = size
  def __iter__(self): return iter(range(self.size))
watch = ringrift.watch
stream = watch(i for i in range(10))
for i in stream:
  if i == 2: break
for i in stream: pass
list(watch(Loader(20))), list(type(watch(Loader(1)))(30)), list(iter(iter(watch(Loader(40)))))
batches = watch(iter([1, 2]))
next(batches), batches.__next__(), next(batches, None)`);
    expect(statuses()).toMatchObject([{ progress: { step: 102, phase: "done" } }]);
  });

  it("is done when all loops are over, in whatever order they end", () => {
    train(`
for _ in zip(ringrift.watch(range(5)), ringrift.watch(range(9))): pass
first, second = iter(ringrift.watch(range(5))), iter(ringrift.watch(range(9)))
next(first), next(second)
del first, second`);
    expect(statuses()).toMatchObject([{ progress: { phase: "done" } }]);
  });

  it("follows a library's trainer that begins again after an error, also where a copy of the callback does", () => {
    const said = train(`
import copy, types
sys.modules["transformers"] = types.SimpleNamespace(TrainerCallback=object)
control = types.SimpleNamespace(should_evaluate=True, should_save=False)
state = types.SimpleNamespace(global_step=0)
callback = copy.deepcopy(ringrift.HuggingFace())
callback.on_train_begin(None, state, control)
callback.on_step_begin(None, state, control)
callback.on_step_end(None, state, control)  # begins an evaluation, which fails
control.should_evaluate = False
callback.on_train_begin(None, state, control)
for step in range(1, 4):
  callback.on_step_begin(None, state, control)
  state.global_step = step
  callback.on_step_end(None, state, control)
callback.on_train_end(None, state, control)
print("trained")`);
    expect(said).toBe("trained\n");
    expect(statuses()).toMatchObject([{ progress: { step: 3, phase: "done" } }]);
  });

  it.each([
    ["loss=0.0, grad_norm=nan", "True", "NaN"],
    ["loss=0.0, grad_norm=inf", "True", "NaN"],
    ["loss=nan, grad_norm=nan", "False", "NaN"],
    ["loss=2.5, grad_norm=nan", "True", 2.5],
    ["loss=2.5, grad_norm=inf", "True", 2.5],
    ["loss=0.0, grad_norm=0.1", "True", 0],
    ["loss=0.0, grad_norm=None", "True", 0],
    ["loss=0.0, grad_norm=inf", "False", 0],
  ])("reports the Trainer log %s with logging_nan_inf_filter=%s as %s", (logs, filter, loss) => {
    const output = train(`
from math import inf, nan
from types import SimpleNamespace
sys.modules["transformers"] = SimpleNamespace(TrainerCallback=object)
args, callback = SimpleNamespace(logging_nan_inf_filter=${filter}), ringrift.HuggingFace()
callback.on_train_begin(args, None, None)
callback.on_log(args, None, None, logs=dict(${logs}))
callback.on_log(args, None, None, logs=dict(eval_loss=1.0))`);
    expect(output).toBe("");
    expect(statuses()).toMatchObject([{ progress: { loss } }]);
  });

  it("is of the rank alone: what it forks says nothing, or speaks for itself", () => {
    train(`
for i in ringrift.watch(range(3)):
  if os.fork() == 0: sys.exit(7)
  os.wait()
if os.fork() == 0:
  list(ringrift.watch(range(9)))
  sys.exit()
os.wait()`);
    const ends = statuses().map((status) => [status?.progress?.steps, status?.end?.text]);
    expect(ends.toSorted()).toEqual([
      [3, ""],
      [9, ""],
    ]);
  });

  it("reports the last checkpoint before an invalid loss, which files of older clients lack", () => {
    train(`
for value in ringrift.watch([1, 1, "nan"]):
  ringrift.loss(float(value))
  with ringrift.checkpoint(): pass`);
    expect(statuses()[0]?.progress).toMatchObject({ checkpoint: { step: 3 }, validCheckpoint: { step: 2 } });
    const older = readFileSync(files()[0] ?? "").fill(0, 185, 256);
    expect(parseStatusFile(older, 0)?.progress).not.toHaveProperty("validCheckpoint");
  });

  it("keeps since when the loss is no number", () => {
    train(`
for i, value in ringrift.watch(enumerate([1, "nan", "inf", "nan"])):
  time.sleep(0.2)
  ringrift.loss(float(value))`);
    const { loss, invalidLossSince, stepAt } = statuses()[0]?.progress ?? {};
    expect(loss).toBe("NaN");
    expect((stepAt ?? 0) - (invalidLossSince ?? 0)).toBeGreaterThan(0.35);
  });
});
