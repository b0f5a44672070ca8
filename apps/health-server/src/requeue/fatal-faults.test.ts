import { createFault, type FaultKind, type NodeRank, type NodeRun } from "@ringrift/protocol";
import type { JobOutcome, LinkedFault, LogFinding, LogProgress } from "@ringrift/protocol/internal";
import { jobOutcome } from "@ringrift/protocol/test-kit";
import { describe, expect, it } from "vitest";
import { now } from "../../sim/index.ts";
import { RequeueScene, restartElsewhere } from "./server-requeues.test.kit.ts";

interface Aftermath {
  readonly kind?: FaultKind;
  readonly gpu?: string;
  /** The rank on GPU a, and its peer on GPU b. */
  readonly hit?: (at: number) => Partial<NodeRank>;
  readonly peer?: (at: number) => Partial<NodeRank>;
  /** Null if the job logs no steps. */
  readonly log?: ((at: number) => Partial<LogProgress>) | null;
  readonly isInstrumented?: boolean;
  /** The ranks do not share a `MASTER_ADDR`, and may be independent runs. */
  readonly isLoose?: boolean;
  readonly ras?: NodeRun["ras"];
}

const load =
  (kind: "idle" | "weak" | "full" | "mixed", usualWatts: number | null = 600) =>
  (at: number) => ({
    load: { kind, at, usualWatts },
  });
const exited = (at: number): Partial<NodeRank> => ({ process: "ended", processAt: at + 2 });
/** Its GPU was computing until this long after the fault. */
const stopped =
  (seconds: number = 0, isWaiting: boolean = false) =>
  (at: number): Partial<NodeRank> => ({ gpuStop: { at: at + seconds, isWaiting } });
const working = (by: "files" | "helpers") => (at: number) => ({
  ...load("weak")(at),
  work: { by, from: at, at: at + 999 },
});
const reset = "gpu_needs_reset";

/** A job with two ranks, at the moment of a GPU fault. By default, the GPU is lost and the job's log stops. */
async function faultyScene(aftermath: Aftermath): Promise<RequeueScene> {
  const { kind = "gpu_lost", gpu = "a", hit, peer, log = () => ({}), isInstrumented } = aftermath;
  const scene = await RequeueScene.create();
  const at = now();
  const fault = createFault(kind, `gpu:${gpu}`, "Xid");
  const plain = { ...scene.stuckRank(), ...(!isInstrumented && { progress: null }), startedAt: at - 600 };
  const steps = { step: 9, stepAt: at, advanced: 9, stepSeconds: 1, intervalSeconds: 1, loss: 2, lossAt: at };
  scene.run = {
    world: 2,
    ras: aftermath.ras,
    meeting: aftermath.isLoose ? undefined : "a:1",
    ranks: [
      { ...plain, gpu: "a", ...hit?.(at) },
      { ...plain, pid: 101, rank: 1, gpu: "b", ...peer?.(at) },
    ],
    get log() {
      return log
        ? {
            ...steps,
            endsWithStep: true,
            invalidLossSince: null,
            pausedUntil: null,
            checkpoint: null,
            ...log(at),
          }
        : undefined;
    },
  };
  Object.defineProperty(scene, "faults", { get: () => [{ ...fault, ageSeconds: now() - at }] });
  return scene;
}

describe("after a fault of one of its GPUs, a running job", () => {
  it.each<[string, number, Aftermath]>([
    ["the GPU is lost, and its other GPUs wait", 30, { peer: load("weak") }],
    ["no GPU can be read, and its output ends with a step", 30, {}],
    ["it logs no steps, but was computing", 30, { log: null, hit: stopped(), peer: load("weak") }],
    ["a rank's second GPU is lost", 30, { gpu: "c", hit: () => ({ otherGpus: ["c"] }) }],
    [
      "it logs rarely, but was computing",
      30,
      { log: (at) => ({ intervalSeconds: 600, stepAt: at - 300 }), hit: stopped(), peer: load("weak") },
    ],
    [
      "it is too new for a usual power, but that of its other GPUs has dropped",
      30,
      { peer: (at) => ({ ...load("full", null)(at - 60), ...stopped(5, true)(at) }) },
    ],
    ["its log is read only every 10 s", 30, { log: () => ({ intervalSeconds: 10 }) }],
    ["it has no process group, but its other GPUs wait", 30, { isLoose: true, peer: load("weak") }],
    ["a rank has exited, and the others wait", 30, { kind: reset, hit: exited, peer: load("weak") }],
    ["its instrumented ranks stay in a step", 35, { isInstrumented: true, log: null, peer: load("idle") }],
    ["its reported steps are overdue", 80, { kind: reset, isInstrumented: true }],
  ])("is restarted without a grace period if %s", async (_, seconds, aftermath) => {
    const scene = await faultyScene(aftermath);
    await scene.pass(10, 5);
    expect(scene.commands).toEqual([]);
    await scene.pass(seconds - 10, 5);
    expect([await scene.decisions(), scene.commands]).toEqual(["released", restartElsewhere]);
  });

  it.each<[string, Aftermath]>([
    ["its log has stopped, and its GPUs wait", { kind: reset, peer: load("weak") }],
    [
      "only its GPUs suggest a hang",
      {
        kind: reset,
        log: null,
        hit: (at) => ({ ...load("idle")(at), ...stopped()(at) }),
        peer: load("weak"),
      },
    ],
    [
      "its launcher could still restart it",
      { hit: exited, peer: (at) => ({ ...load("weak")(at), hasRetries: true }) },
    ],
  ])("gets the grace period if %s", async (_, aftermath) => {
    const scene = await faultyScene(aftermath);
    await scene.pass(300);
    expect([await scene.decisions(), scene.commands]).toEqual([expect.stringMatching(/scheduled$/), []]);
    await scene.pass(260);
    expect(scene.commands).toEqual(restartElsewhere);
  });

  it.each<[string, Aftermath]>([
    ["it finished long ago", { log: (at) => ({ stepAt: at - 90 }), hit: stopped(-80), peer: load("weak") }],
    [
      "it has just finished, and its peers wait in a barrier",
      { log: () => ({ hasFinished: true }), peer: load("weak") },
    ],
    ["its other rank has just finished", { peer: (at) => exited(at - 5) }],
    ["it has printed something since its last step", { log: () => ({ endsWithStep: false }) }],
    ["its other GPUs are idle", { peer: load("idle") }],
    ["a rank has exited, but no GPU waits for it", { kind: reset, hit: exited, peer: load("idle") }],
    ["only its log has stopped", { kind: reset, hit: load("idle"), peer: load("idle") }],
    ["nothing shows that it has stopped", { log: null, hit: stopped() }],
    ["nothing shows that it was computing", { log: null, peer: load("weak") }],
    ["that GPU had long been idle", { log: null, hit: stopped(-60), peer: load("weak") }],
    ["another run with its MASTER_ADDR works", { log: null, hit: exited, peer: load("full", null) }],
    ["another run with its MASTER_ADDR works, and only the stopped one logs", { peer: load("full") }],
    ["another run has long drawn little power", { peer: (at) => load("weak")(at - 120) }],
    ["another run keeps logging steps", { log: () => ({ stepAt: now() }) }],
    [
      "it paused after further steps",
      { log: (at) => ({ stepAt: Math.min(now(), at + 20) }), peer: load("weak") },
    ],
    ["nvidia-smi fails, and another run may continue", { isLoose: true }],
    ["its next log line is not due", { log: () => ({ intervalSeconds: 600 }) }],
    ["it writes files", { peer: working("files") }],
    ["its child processes upload", { peer: working("helpers") }],
  ])("keeps running, and its owner is notified once, if %s", async (_, aftermath) => {
    const scene = await faultyScene(aftermath);
    await scene.pass(500, 25);
    expect([await scene.decisions(), scene.commands]).toEqual(["refused not_stopped", []]);
  });

  it("is restarted after that notification, once its other GPUs wait", async () => {
    const scene = await faultyScene({ peer: load("full") });
    await scene.pass(100);
    const [hit, peer] = scene.run?.ranks ?? [];
    Object.assign(scene.run ?? {}, { ranks: [hit, { ...peer, ...load("weak")(now()) }] });
    await scene.pass(20, 5);
    expect([await scene.decisions(), scene.commands]).toEqual(["released", restartElsewhere]);
  });

  it.each<[string, Aftermath]>([
    ["it keeps logging steps on a GPU that needs a reset", { kind: reset, log: () => ({ stepAt: now() }) }],
    ["its launcher has restarted a rank", { peer: (at) => ({ startedAt: at + 5 }) }],
    ["all its ranks have exited", { hit: exited, peer: exited }],
    ["the GPU belongs to another job", { gpu: "c" }],
    ["its rank had left that GPU", { hit: (at) => exited(at - 100) }],
    ["the fault is older than its ranks", { kind: reset, hit: (at) => ({ startedAt: at + 1 }) }],
    ["its agent is too old to report when the rank started", { hit: () => ({ startedAt: undefined }) }],
    ["the fault is not fatal", { kind: "gpu_slowed" }],
  ])("needs no decision if %s", async (_, aftermath) => {
    const scene = await faultyScene(aftermath);
    await scene.pass(500, 25);
    expect([await scene.decisions(), scene.commands]).toEqual(["", []]);
  });

  it.each<[string, Aftermath]>([
    ["its logged loss is NaN", { log: (at) => ({ loss: "NaN", invalidLossSince: at }) }],
    ["an instrumented rank has exited cleanly", { isInstrumented: true, peer: exited }],
    ["NCCL RAS shows advancing counts", { ras: { addresses: [], finding: { state: "advancing" } } }],
    [
      "it is stuck, and NCCL RAS is being queried",
      { kind: reset, isInstrumented: true, ras: { addresses: [], finding: { state: "querying" } } },
    ],
    ["a rank is stopped", { peer: () => ({ process: "stopped" }) }],
  ])("is left alone if %s", async (_, aftermath) => {
    const scene = await faultyScene(aftermath);
    await scene.pass(500, 25);
    expect(scene.commands).toEqual([]);
  });
});

it("no restart is announced while a launcher may be restarting the ranks", async () => {
  const scene = await faultyScene({ hit: exited, peer: () => ({ hasRetries: true }) });
  await scene.pass(100);
  expect(await scene.decisions()).toBe("");
});

it("a suspected hang without a fault is not restarted, and its owner learns why", async () => {
  const scene = await faultyScene({ gpu: "c", kind: "gpu_slowed", hit: load("idle"), peer: load("weak") });
  await scene.pass(700, 25);
  expect([await scene.decisions(), scene.commands]).toEqual(["refused suspected", []]);
});

describe("a job whose ranks have all exited on the node that lost a GPU", () => {
  const safe = { target: "7", appends: true, uid: 1000 };
  const [first, second] = [
    ["gpu-2", "gpu-1"],
    ["gpu-1", "gpu-2"],
  ];
  const elsewhere = ["requeue", "exclude gpu-2", "resume"];

  it.each<[string, string[], NodeRun["requeue"], string, string[]]>([
    ["its first node", first, safe, "released", elsewhere],
    ["another node", second, safe, "released", elsewhere],
    ["its first node, where it truncates", first, { ...safe, appends: false }, "refused truncates", []],
    ["another node, where it truncates", second, { ...safe, appends: false }, "refused truncates", []],
    ["its first node, whose output is unknown", first, undefined, "refused output_unchecked", []],
    [
      "another node, whose output is unknown",
      second,
      undefined,
      "released",
      ["requeue", "postpone", "resume"],
    ],
  ])("which is %s", async (_, nodes, requeue, decisions, commands) => {
    const scene = await RequeueScene.create();
    const at = now();
    const rank = { ...scene.stuckRank(), startedAt: at - 600 };
    const run = { world: 2, meeting: "a:1" };
    const fault = createFault("gpu_lost", "gpu:a", "Xid");
    scene.change({ nodes });
    scene.run = { ...run, ranks: [{ ...rank, rank: 1 }] };
    scene.exited["gpu-2"] = {
      ...{ kind: "slurm", id: "7", name: "train", user: "alice", command: "train.py" },
      ...{ ...run, seenAt: at, startedAt: at - 600, requeue },
      ranks: [{ ...rank, gpu: "a", ...exited(at), end: "RuntimeError" }],
    };
    Object.defineProperty(scene, "peers", {
      get: () => ({ "gpu-2": [{ ...fault, ageSeconds: now() - at }] }),
    });
    await scene.pass(60, 5);
    expect([await scene.decisions(), scene.commands]).toEqual([decisions, commands]);
  });
});

describe("a job that fails after an Xid", () => {
  const logged = (...rules: (string | Partial<LogFinding>)[]): Partial<JobOutcome> => ({
    logs: [
      rules.map((rule, line) => ({
        ...{ rule: "", line, rank: null, severity: "fatal" },
        ...(typeof rule === "string" ? { rule } : rule),
      })),
    ],
  });
  const keyError = { rule: "exception", exception: "KeyError" };

  /** Times are relative to the fault, which precedes the exit by 40 s. */
  it.each<[string, Partial<JobOutcome> & Pick<LinkedFault, "isUnused">, string, number]>([
    ["a rank has a CUDA error", logged("cuda_error"), "node", 1],
    ["its ranks time out", logged("collective_timeout"), "node", 1],
    ["a rank crashes", logged({ rule: "killed", numbers: { signal: 11 } }), "node", 1],
    ["it made a step 10 s later", { ...logged("cuda_error"), lastStepAt: 10 }, "node", 1],
    ["it was between steps", { ...logged("cuda_error"), isUnused: true, lastStepAt: -5 }, "node", 1],
    ["its GPUs waited at full power", { ...logged("collective_timeout"), gpuWorkedAt: 600 }, "node", 1],
    [
      "a rank reports its failure",
      { output: "disabled", first: { rank: 0, pid: 1, at: 0, how: "Error" } },
      "node",
      1,
    ],
    ["it made a step 20 s later", { ...logged("cuda_error"), lastStepAt: 20 }, "node", 0],
    ["it no longer used the GPU", { ...logged("cuda_error"), isUnused: true }, "node", 0],
    ["it printed that it had finished", logged("finished", "cuda_error"), "node", 0],
    ["it had made its last step", { ...logged("cuda_error"), lastStepAt: -3, hasFinished: true }, "node", 0],
    ["an earlier stage had finished", { ...logged("finished", "cuda_error"), lastStepAt: -1 }, "node", 1],
    ["its other runs kept computing", { ...logged("cuda_error"), gpuWorkedAt: 30 }, "node", 0],
    ["its output cannot be read", { output: "unreadable" }, "node", 0],
    ["it has an exception of its own", logged(keyError, "peer_lost"), "node", 0],
    ["that exception follows further steps", { ...logged(keyError), lastStepAt: 30 }, "job", 0],
    ["its ranks printed no error", { lastStepAt: 2 }, "unknown", 0],
    ["a later command fails", logged("shell_error"), "job", 0],
    ["a later job step fails", logged({ rule: "nonzero_exit", numbers: { exitCode: 7 } }), "unknown", 0],
  ])("if %s", async (_, { isUnused, lastStepAt, gpuWorkedAt, ...fields }, verdict, restarts) => {
    const scene = await RequeueScene.create();
    const at = now() - 40;
    const fault = { kind: reset, subject: "gpu:1", severity: "critical", summary: "Xid 48" } as const;
    scene.fail({
      ...fields,
      faults: [{ ...fault, at, link: "gpu", rank: 0, isUnused }],
      lastStepAt: lastStepAt && at + lastStepAt,
      gpuWorkedAt: gpuWorkedAt && at + gpuWorkedAt,
    });
    await scene.pass(100);
    const [attempt] = scene.server.overview.jobTracker.snapshot().failures(0);
    expect([attempt?.verdict?.verdict, scene.queued.restarts]).toEqual([verdict, restarts]);
    if (restarts === 0 && verdict !== "job") expect(await scene.decisions()).toBe("refused unconfirmed");
  });
});

describe.each([
  ["has finished training", true, 0],
  ["has not finished training", undefined, 1],
])("after a program that %s, the script's next one", (_, hasFinished, restarts) => {
  function recordTraining(scene: RequeueScene): void {
    const [startedAt, endedAt] = [now() - 900, now() - 700];
    const fields = { job: { kind: "slurm", id: "7", name: "train", user: "alice" } as const, failed: null };
    const data = jobOutcome("gpu-1", endedAt, { ...fields, startedAt, world: 8, hasFinished });
    scene.server.overview.events.record({ name: "JOB_OUTCOME", data }, now(), null);
  }

  it(`gets ${restarts} restarts if it fails without a step`, async () => {
    const scene = await RequeueScene.create();
    recordTraining(scene);
    scene.fail({ step: null });
    await scene.pass(100);
    expect(scene.queued.restarts).toBe(restarts);
  });

  it(`gets ${restarts} restarts if it waits without a step`, async () => {
    const scene = await faultyScene({ log: null, hit: stopped(), peer: load("weak") });
    recordTraining(scene);
    await scene.pass(100, 5);
    expect(scene.queued.restarts).toBe(restarts);
  });
});

it.each([
  ["whose record arrives after the job's end", true, 0],
  ["that uses no GPU", false, 1],
])("a GPU failure that is followed by a program %s", async (_, isRecorded, restarts) => {
  const scene = await RequeueScene.create();
  scene.fail({ scheduler: null });
  scene.change({ state: "running", endedAt: null });
  await scene.pass(100);
  scene.change({ state: "failed", endedAt: now() });
  await scene.pass(16, 4);
  if (isRecorded) scene.fail({ startedAt: now() - 110, faults: [] });
  await scene.pass(40, 4);
  expect(scene.queued.restarts).toBe(restarts);
});
