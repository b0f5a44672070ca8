import { createFault, type FaultKind, type NodeRank, type NodeRun } from "@ringrift/protocol";
import type { LogProgress } from "@ringrift/protocol/internal";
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
        ? { ...steps, invalidLossSince: null, pausedUntil: null, checkpoint: null, ...log(at) }
        : undefined;
    },
  };
  Object.defineProperty(scene, "faults", { get: () => [{ ...fault, ageSeconds: now() - at }] });
  return scene;
}

describe("after a fault of one of its GPUs, a running job", () => {
  it.each<[string, number, Aftermath]>([
    ["the GPU is lost", 30, {}],
    ["the GPU is lost, and nothing shows its progress", 30, { log: null }],
    ["a rank's second GPU is lost", 30, { gpu: "c", hit: () => ({ otherGpus: ["c"] }) }],
    [
      "it logs rarely, but its other GPUs wait",
      30,
      { log: () => ({ intervalSeconds: 600 }), peer: load("weak") },
    ],
    ["it is too new for a usual power, but its log stops", 30, { peer: load("full", null) }],
    ["its log is read only every 10 s", 30, { log: () => ({ intervalSeconds: 10 }) }],
    ["it has no process group, but its other GPUs wait", 30, { isLoose: true, peer: load("weak") }],
    ["a rank has exited", 30, { kind: reset, hit: exited }],
    ["its reported steps are overdue", 80, { kind: reset, isInstrumented: true }],
  ])("is restarted without a grace period if %s", async (_, seconds, aftermath) => {
    const scene = await faultyScene(aftermath);
    await scene.pass(10, 5);
    expect(scene.commands).toEqual([]);
    await scene.pass(seconds - 10, 5);
    expect([await scene.decisions(), scene.commands]).toEqual(["released", restartElsewhere]);
  });

  it.each<[string, Aftermath]>([
    ["only its log has stopped", { kind: reset }],
    ["a rank has exited, but no GPU waits for it", { kind: reset, hit: exited, peer: load("idle") }],
    ["the rest of its process group waits at full power", { peer: load("full") }],
    ["only its GPUs suggest a hang", { kind: reset, log: null, hit: load("idle"), peer: load("weak") }],
    ["its launcher could still restart it", { hit: exited, peer: () => ({ hasRetries: true }) }],
  ])("gets the grace period if %s", async (_, aftermath) => {
    const scene = await faultyScene(aftermath);
    await scene.pass(300);
    expect([await scene.decisions(), scene.commands]).toEqual(["scheduled", []]);
    await scene.pass(260);
    expect(scene.commands).toEqual(restartElsewhere);
  });

  it.each<[string, Aftermath]>([
    ["it keeps logging steps", { log: () => ({ stepAt: now() }) }],
    ["it paused after further steps", { log: (at) => ({ stepAt: Math.min(now(), at + 20) }) }],
    [
      "a rank finished after further steps",
      { kind: reset, hit: (at) => exited(at + 20), log: (at) => ({ stepAt: Math.min(now(), at + 20) }) },
    ],
    ["another run pauses", { isLoose: true, hit: exited, peer: load("idle") }],
    ["its next log line is not due", { log: () => ({ intervalSeconds: 600 }) }],
    ["another of its GPUs works", { isLoose: true, peer: load("full") }],
    ["another of its GPUs may work", { isLoose: true, peer: load("full", null) }],
    ["nvidia-smi fails, and another run may continue", { isLoose: true, hit: exited }],
    ["its process group works, and shows no steps", { log: null, peer: load("full") }],
    ["it writes files", { peer: (at) => ({ work: { by: "files", from: at, at: at + 999 } }) }],
    ["its launcher has restarted a rank", { peer: (at) => ({ startedAt: at + 5 }) }],
    ["all its ranks have exited", { hit: exited, peer: exited }],
    ["the GPU belongs to another job", { gpu: "c" }],
    ["its rank had left that GPU", { hit: (at) => exited(at - 100) }],
    ["the fault is older than its ranks", { kind: reset, hit: (at) => ({ startedAt: at + 1 }) }],
    ["its log had stopped long before", { kind: reset, log: (at) => ({ stepAt: at - 300 }) }],
    ["nothing shows that it has stopped", { kind: reset, log: null }],
    ["its agent is too old to report when the rank started", { hit: () => ({ startedAt: undefined }) }],
    ["the fault is not fatal", { kind: "gpu_slowed" }],
    ["its logged loss is NaN", { log: (at) => ({ loss: "NaN", invalidLossSince: at }) }],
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
    ["its first node, with an older agent", first, undefined, "refused output_unchecked", []],
    ["another node, with an older agent", second, undefined, "released", ["requeue", "postpone", "resume"]],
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
      ranks: [{ ...rank, gpu: "a", ...exited(at) }],
    };
    Object.defineProperty(scene, "peers", {
      get: () => ({ "gpu-2": [{ ...fault, ageSeconds: now() - at }] }),
    });
    await scene.pass(60, 5);
    expect([await scene.decisions(), scene.commands]).toEqual([decisions, commands]);
  });
});
