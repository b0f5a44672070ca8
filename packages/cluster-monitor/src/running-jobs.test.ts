import {
  createFault,
  type NodeHealth,
  type NodeRank,
  type NodeRun,
  type OpenFault,
} from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { jobFaults } from "./job-faults.ts";
import { composeJobs } from "./jobs.ts";
import { node } from "./node-health.test.kit.ts";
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
        action: "Continue the process on gpu-2: `kill -CONT 102`",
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
      { summary: "job 4711 is stuck: rank 2 on gpu-2 does not answer" },
    ]);
  });

  it("may be stuck by what its GPUs do, with a rank or without one", () => {
    const silent = (number: number, kind: "idle" | "weak") =>
      rank(number, 0, { progress: null, load: { kind, at: now - 200, usualWatts: 600 } });
    const faultOf = (kind: "idle" | "weak") =>
      faultsOf([node({ id: "gpu-1", runs: [run([silent(0, kind), silent(1, "weak")])] })])[0];
    expect(faultOf("idle")).toMatchObject({
      severity: "critical",
      summary: "job 4711 may be stuck: rank 0 on gpu-1 has its GPU at 0 %",
      ageSeconds: 200,
    });
    expect(faultOf("idle")?.evidence).toBe("1 GPU shows full load but little power, as in a wait");
    expect(faultOf("weak")).toMatchObject({
      severity: "warning",
      summary: "job 4711 may be stuck: its GPUs are busy, but use little power",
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
      { kind: "loss_invalid", summary: "the loss of job 4711 is NaN", ageSeconds: 40 },
    ]);
  });
});

describe("a job whose ranks on one node have all ended", () => {
  const ofPods = { kind: "kubernetes", id: "ml/mixtral", name: "ml/mixtral", world: 2 } as const;
  const crashed = (pod: string, processAt: number): NodeRun =>
    run([rank(1, 101, { pod, process: "ended", processAt, end: "ValueError" })], { ...ofPods, isOver: true });
  const over = node({ id: "gpu-2", runs: [crashed("mixtral-1", now - 100)] });
  const waiting = (fields: Partial<NodeRun> = {}): NodeHealth =>
    node({ id: "gpu-1", runs: [run([rank(0, 100, { pod: "mixtral-0" })], { ...ofPods, ...fields })] });
  const podsOf = (...nodes: readonly NodeHealth[]) =>
    [...runningJobs(nodes, now).values()].map((job) => job.run.ranks.map(({ pod }) => pod));

  it("is held up by them", () => {
    expect(faultsOf([waiting(), over])).toMatchObject([
      {
        subject: "job:kubernetes:ml/mixtral",
        summary: "job ml/mixtral is stuck: rank 1 in pod mixtral-1 has ended: ValueError (on gpu-2)",
        action: expect.stringContaining("`kubectl logs --namespace ml mixtral-1`"),
      },
    ]);
  });

  it("is over once no rank runs anywhere", () => {
    expect(podsOf(over)).toEqual([]);
    expect(composeJobs([over], now).jobs).toEqual([]);
  });

  it("forgets them when it starts again, and when another pod takes their place", () => {
    expect(podsOf(waiting({ startedAt: now - 50 }), over)).toEqual([["mixtral-0"]]);
    expect(podsOf(waiting({ world: 1 }), over)).toEqual([["mixtral-0"]]);
    for (const next of [run([rank(1, 1, { pod: "next" })], ofPods), crashed("next", now - 20)])
      expect(podsOf(waiting(), over, node({ id: "gpu-3", runs: [next] }))).toEqual([["mixtral-0", "next"]]);
  });
});
