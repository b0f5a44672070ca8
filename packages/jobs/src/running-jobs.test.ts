import {
  createFault,
  type NodeHealth,
  type NodeRank,
  type NodeRun,
  type OpenFault,
} from "@ringrift/protocol";
import { node } from "@ringrift/protocol/test-kit";
import { describe, expect, it } from "vitest";
import { jobFaults } from "./job-faults.ts";
import { composeJobs } from "./jobs.ts";
import { runningJobs } from "./running-jobs.ts";

const now = 1_800_000_000;
const rank = (number: number, stillSeconds: number, fields: Partial<NodeRank> = {}): NodeRank => ({
  pid: 100 + number,
  rank: number,
  gpu: null,
  process: "running",
  processAt: now - 3600,
  load: null,
  progress: {
    step: 400,
    stepAt: now - stillSeconds,
    steps: 400,
    phase: "step",
    phaseAt: now - stillSeconds,
    stepSeconds: 1,
    longestStepSeconds: 1,
    ownSeconds: 0.1,
    longestCheckpointSeconds: null,
    longestEvaluationSeconds: null,
    pausedUntil: null,
    invalidLossSince: null,
    loss: 2,
    checkpoint: null,
  },
  ...fields,
});
const run = (ranks: readonly NodeRank[], fields: Partial<NodeRun> = {}): NodeRun => ({
  kind: "slurm",
  id: "4711",
  name: "llama",
  user: "alice",
  command: "python3 train.py",
  seenAt: now,
  startedAt: now - 3600,
  world: 4,
  ranks,
  ...fields,
});
/** Two nodes; on the second one a rank is stopped, and all others wait. */
const stuck = (seconds: number): readonly NodeHealth[] => [
  node({ id: "gpu-1", runs: [run([rank(0, seconds), rank(1, seconds)])] }),
  node({ id: "gpu-2", runs: [run([rank(2, seconds, { process: "stopped" }), rank(3, seconds)])] }),
];
const faultsOf = (nodes: readonly NodeHealth[], ofNode: readonly OpenFault[] = []) =>
  jobFaults(runningJobs(nodes, now).values(), () => ofNode, now);

describe("a job on several nodes", () => {
  it("is one job with all its ranks, also where it uses no GPU", () => {
    const { jobs } = composeJobs(stuck(1), now, now + 50);
    expect(jobs).toMatchObject([
      {
        id: "4711",
        command: "python3 train.py",
        gpus: 0,
        nodes: [{ node: "gpu-1" }, { node: "gpu-2" }],
        progress: { motion: "moving", step: 400, stepAt: now + 49, ranks: 4, world: 4 },
      },
    ]);
  });

  it("is stuck with one fault, which names the rank and what to do", () => {
    expect(faultsOf(stuck(70))).toEqual([
      expect.objectContaining({
        kind: "job_stuck",
        subject: "job:slurm:4711",
        summary: "job 4711 is stuck: rank 2 on gpu-2 is stopped",
        evidence: expect.stringMatching(/the job runs on gpu-1, gpu-2$/),
        action: "Resume the process on gpu-2: `kill -CONT 102`",
        ageSeconds: 70,
      }),
    ]);
    expect(faultsOf(stuck(50))).toEqual([]);
  });

  it("has no fault of its own where one of its node explains it", () => {
    const lost = (ageSeconds: number): OpenFault => ({
      ...createFault("gpu_lost", "gpu:0000:3b:00.0", "GPU 5 fell off the bus"),
      ageSeconds,
    });
    expect(faultsOf(stuck(70), [lost(60)])).toEqual([]);
    // One that has been there for hours did not stop the job now.
    expect(faultsOf(stuck(70), [lost(7200)])).toHaveLength(1);
    const full: OpenFault = {
      ...createFault("disk_full", "mount:/", "/ is full"),
      severity: "critical",
      ageSeconds: 60,
    };
    expect(faultsOf(stuck(70), [full])).toHaveLength(1);
  });

  it("names a rank whose node is no longer heard", () => {
    const nodes = [
      node({ id: "gpu-1", runs: [run([rank(0, 70), rank(1, 70)])] }),
      node({ id: "gpu-2", runs: [run([rank(2, 10), rank(3, 10)], { seenAt: now - 46 })] }),
    ];
    expect(faultsOf(nodes)).toMatchObject([
      { summary: "job 4711 is stuck: rank 2 on gpu-2 is not responding" },
    ]);
  });

  it("may be stuck by what its GPUs do, with a rank or without one", () => {
    const silent = (number: number, kind: "idle" | "weak") =>
      rank(number, 0, { progress: null, load: { kind, at: now - 200, usualWatts: 600 } });
    const faultOf = (kind: "idle" | "weak") =>
      faultsOf([node({ id: "gpu-1", runs: [run([silent(0, kind), silent(1, "weak")])] })])[0];
    expect(faultOf("idle")).toMatchObject({
      severity: "critical",
      summary: "job 4711 may be stuck: rank 0 on gpu-1 has an idle GPU",
      ageSeconds: 200,
    });
    expect(faultOf("idle")?.evidence).toBe(
      "1 GPU shows full utilization at low power, which suggests busy-waiting",
    );
    expect(faultOf("weak")).toMatchObject({
      severity: "warning",
      summary: "job 4711 may be stuck: its GPUs are busy at low power",
      evidence: "the job runs on gpu-1",
    });
  });

  it("has a loss that is no number", () => {
    const [fine] = [rank(0, 1)];
    const invalid = {
      ...fine,
      progress: { ...fine.progress, loss: "NaN", invalidLossSince: now - 40 },
    } as NodeRank;
    expect(faultsOf([node({ runs: [run([invalid])] })])).toMatchObject([
      { kind: "loss_invalid", summary: "job 4711 reports a loss of NaN", ageSeconds: 40 },
    ]);
  });
});

describe("a job of pods of which some have ended", () => {
  const ofPods = { kind: "kubernetes", id: "ml/mixtral", name: "ml/mixtral", world: 3 } as const;
  const inPod = (pod: string, number: number, startedAgo = 3600, stillSeconds = 100): NodeRank =>
    rank(number, stillSeconds, { pod, startedAt: now - startedAgo });
  const ended = (one: NodeRank, end = "ValueError"): NodeRank => ({
    ...one,
    process: "ended",
    processAt: now - 90,
    end,
  });
  const on = (id: string, ...ranks: readonly NodeRank[]): NodeHealth =>
    node({ id, runs: [run(ranks, ofPods)] });
  const killed = "killed, or crashed outside Python";
  const over = node({
    id: "gpu-2",
    endedRuns: [run([ended(inPod("b", 1), killed), ended(inPod("b", 2))], { ...ofPods, seenAt: now - 80 })],
  });
  const waiting = on("gpu-1", inPod("a", 0));
  const podsOf = (...nodes: readonly NodeHealth[]): readonly string[] =>
    [...runningJobs(nodes, now).values()].map((job) => job.run.ranks.map(({ pod }) => pod).join(" "));

  it("is held up by the rank that failed, also where its node has no other rank", () => {
    expect(faultsOf([waiting, over])).toMatchObject([
      {
        subject: "job:kubernetes:ml/mixtral",
        summary: "job ml/mixtral is stuck: rank 2 in pod b exited: ValueError (on gpu-2)",
        action: expect.stringContaining("`kubectl logs --namespace ml b`"),
      },
    ]);
  });

  it("says that ranks are not seen where no node knows of their end", () => {
    expect(faultsOf([waiting])).toMatchObject([
      {
        summary: "job ml/mixtral is stuck: no stalled rank identified",
        evidence: expect.stringContaining("2 of 3 ranks are missing"),
        action: expect.stringContaining("`kubectl get pods --namespace ml`"),
      },
    ]);
  });

  it("is over once no rank runs anywhere", () => {
    expect(podsOf(over)).toEqual([]);
  });

  it("forgets them when it starts again, also on other nodes", () => {
    expect(podsOf(on("gpu-1", inPod("new", 0, 50, 1)), over)).toEqual(["new"]);
    expect(podsOf(on("gpu-1", inPod("new", 0, 50, 1), ended(inPod("old", 1))))).toEqual(["new"]);
    expect(podsOf(node({ runs: [run([inPod("a", 0)], { ...ofPods, world: 1 })] }), over)).toEqual(["a"]);
  });

  it("has the size and the start of its new pods when it is created again", () => {
    const again = { ...ofPods, world: 2 };
    const [a, b] = [inPod("new-a", 0, 50, 1), inPod("new-b", 1, 40, 1)];
    const runOf = (...nodes: readonly NodeHealth[]) => [...runningJobs(nodes, now).values()][0]?.run;
    const expected = { world: 2, startedAt: now - 50, ranks: [{ pod: "new-a" }, { pod: "new-b" }] };
    const besideOld = node({ id: "gpu-1", runs: [run([a, b, ended(inPod("old", 1))], again)] });
    const silent = node({ id: "gpu-2", runs: [run([inPod("lost", 2)], { ...ofPods, seenAt: now - 100 })] });
    expect(runOf(besideOld, silent)).toMatchObject(expected);
    // It made steps until the end of its grace period.
    const late = ended(inPod("old", 2, 3600, 20));
    expect(runOf(node({ runs: [run([a, b, late], { ...again, startedAt: now - 50 })] }))).toMatchObject(
      expected,
    );
  });

  it("forgets one whose place another pod has taken", () => {
    expect(podsOf(waiting, over, on("gpu-3", inPod("next", 1, 50, 1)))).toEqual(["a next b"]);
  });

  it("forgets one on a silent node only when another pod has taken its place", () => {
    const silent = node({ id: "gpu-2", runs: [run([inPod("lost", 1)], { ...ofPods, seenAt: now - 100 })] });
    expect(podsOf(waiting, silent)).toEqual(["a lost"]);
    expect(podsOf(waiting, silent, on("gpu-3", inPod("next", 1, 50, 1)))).toEqual(["a next"]);
  });

  it("keeps one that failed before the others had their image", () => {
    const early = ended({ ...inPod("early", 1, 95), progress: null });
    expect(podsOf(on("gpu-1", inPod("late", 0, 50, 1), early))).toEqual(["late early"]);
  });
});

it("A hang in a job of two runs is not blamed on the one that goes on", () => {
  const inPhase = (one: NodeRank, phase: "data"): NodeRank => ({
    ...one,
    progress: one.progress && { ...one.progress, phase },
  });
  const stops = { working: 0, inLoop: 0, outside: 0 };
  const work = { by: "processor", from: now - 100, at: now } as const;
  const ranks = [
    inPhase(rank(0, 1, { pod: "a-0", pid: 1, stops, work }), "data"),
    rank(1, 1, { pod: "a-1", pid: 2, stops }),
    rank(0, 100, { pod: "b-0", stops, thread: "waiting" }),
    rank(1, 100, { pod: "b-1", stops, thread: "sleeping" }),
  ];
  const runs = [run(ranks, { kind: "kubernetes", id: "ml/ray", world: 2 })];
  expect(faultsOf([node({ id: "gpu-1", runs })])).toMatchObject([
    { summary: "job ml/ray is stuck: rank 1 in pod b-1 is sleeping (on gpu-1)" },
  ]);
});

it("Ranks that have ended elsewhere count for a user's run only where they met it", () => {
  const ofUser = (meeting: string) => ({ kind: "user", id: "alice", world: 2, meeting }) as const;
  const ranksWith = (meeting: string): readonly number[] => {
    const ended = run([rank(1, 100, { process: "ended", processAt: now - 100 })], ofUser(meeting));
    const nodes = [
      node({ id: "gpu-1", runs: [run([rank(0, 100)], ofUser("a:1"))] }),
      node({ id: "gpu-2", endedRuns: [ended] }),
    ];
    return [...runningJobs(nodes, now).values()].flatMap((job) =>
      job.run.ranks.map(({ processAt }) => now - processAt),
    );
  };
  expect([ranksWith("a:1"), ranksWith("b:1")]).toEqual([[3600, 100], [3600]]);
});
