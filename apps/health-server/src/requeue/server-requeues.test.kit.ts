import type { NodeRank, NodeRun, OpenFault } from "@ringrift/protocol";
import type { JobOutcome, JobRequeueAnswer } from "@ringrift/protocol/internal";
import type { JobControl, QueuedJob, RequeueConflict } from "@ringrift/scheduler/internal";
import { now } from "../../sim/index.ts";
import { RecoveryServer } from "../recovery/server-recovery.test.kit.ts";

const owner = { kind: "slurm", id: "7", name: "train", user: "alice" } as const;

/** A production leader, and one consenting job on gpu-1 whose rank is stuck unless a test changes it. */
export class RequeueScene {
  readonly server: RecoveryServer;
  /** The changes that Slurm has received. */
  readonly commands: string[] = [];
  queued: QueuedJob;
  conflict: RequeueConflict | null = null;
  faults: OpenFault[] = [];
  rank: Partial<NodeRank> = {};
  /** Null after the ranks have exited. */
  run: Partial<NodeRun> | null = {};
  stuckAt: number = now();
  checkpointAt: number | null = null;
  readonly slurm: JobControl = {
    read: async () => this.queued,
    conflict: async () => this.conflict,
    requeueHeld: async () => {
      this.run = null;
      this.#apply("hold", { state: "held", hasRequeueHold: true, restarts: this.queued.restarts + 1 });
    },
    prepare: async (_, node, after) =>
      this.#apply(`exclude ${node}${after ? ` after ${after}` : ""}`, {
        excludedNodes: node === null ? [] : [node],
      }),
    release: async () => this.#apply("release", { state: "pending", hasRequeueHold: false }),
  };

  private constructor(server: RecoveryServer) {
    this.server = server;
    this.queued = {
      ...{
        id: "7",
        target: "7",
        uid: 1000,
        hasRequeueHold: false,
        restarts: 0,
        isBatch: true,
        isRequeueable: true,
      },
      ...{ submittedAt: now() - 900, startedAt: now() - 600, endedAt: null, comment: "ringrift:requeue" },
      ...{ nodes: ["gpu-1"], requiredNodes: [], excludedNodes: [] },
      state: "running",
    };
    Object.assign(server.slurm, { jobControl: this.slurm });
  }

  static async create(mode: string = "act"): Promise<RequeueScene> {
    const scene = new RequeueScene(await RecoveryServer.create());
    scene.server.server.loadRules(`requeue: ${mode}\n`);
    return scene;
  }

  change(fields: Partial<QueuedJob>): void {
    this.queued = { ...this.queued, ...fields };
  }

  async pass(seconds: number, step: number = 20): Promise<void> {
    for (let passed = 0; passed < seconds; passed += step)
      await this.server.step(step, () =>
        this.server.report("gpu-1", { faults: this.faults, runs: this.#runs() }),
      );
  }

  /** Starts the next attempt, which hangs after 10 s. */
  relaunch(): void {
    this.change({ state: "running", startedAt: now() });
    this.run = {};
    this.stuckAt = now() + 10;
  }

  /** By default, from an Xid that the agent observed. */
  fail(fields: Partial<JobOutcome> = {}): void {
    const at = now();
    const data: JobOutcome = {
      ...{
        nodeId: "gpu-1",
        job: owner,
        startedAt: this.queued.startedAt,
        gpus: 1,
        ranks: 1,
        failed: true,
        first: null,
      },
      ...{
        step: 400,
        loss: 2,
        checkpoint: null,
        firstExitAt: at,
        endedAt: at,
        lastSeenAt: at,
        world: 1,
        rankIds: [0],
      },
      scheduler: { state: "failed" },
      requeue: { appends: true, uid: 1000 },
      faults: [
        {
          kind: "gpu_memory_errors",
          subject: "gpu:1",
          severity: "critical",
          summary: "Xid 48",
          at,
          link: "gpu",
          rank: 0,
        },
      ],
      output: "read",
      logs: [],
      ...fields,
    };
    this.run = null;
    this.change({ state: "failed", endedAt: at });
    this.server.overview.events.record({ name: "JOB_OUTCOME", data }, at, null);
  }

  async page(): Promise<JobRequeueAnswer> {
    return (await this.server.request("GET", "jobs/7/requeue")) as unknown as JobRequeueAnswer;
  }

  async decisions(): Promise<string> {
    return (await this.page()).records.map(({ state, reason }) => `${state} ${reason}`.trim()).join(", ");
  }

  stuckRank(): NodeRank & { readonly progress: NonNullable<NodeRank["progress"]> } {
    const at = Math.min(now(), this.stuckAt);
    return {
      ...{ pid: 100, rank: 0, gpu: null, processAt: at, load: null },
      process: "running",
      progress: {
        ...{
          step: 400,
          stepAt: at,
          steps: 400,
          phaseAt: at,
          stepSeconds: 1,
          longestStepSeconds: 1,
          ownSeconds: 0.1,
        },
        ...{ longestCheckpointSeconds: null, longestEvaluationSeconds: null, pausedUntil: null },
        ...{ loss: 2, invalidLossSince: null },
        phase: "step",
        checkpoint: this.checkpointAt === null ? null : { step: 1, at: this.checkpointAt },
      },
    };
  }

  #runs(): NodeRun[] {
    const run = {
      ...{ ...owner, command: "train.py", seenAt: now(), startedAt: this.queued.startedAt, world: 1 },
      requeue: { target: "7", appends: true, uid: 1000 },
      ranks: [{ ...this.stuckRank(), ...this.rank }],
    };
    return this.run === null ? [] : [{ ...run, ...this.run }];
  }

  #apply(command: string, fields: Partial<QueuedJob>): void {
    this.commands.push(command);
    this.change(fields);
  }
}
