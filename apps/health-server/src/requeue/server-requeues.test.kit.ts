import { createFault, type NodeRank, type NodeRun, type OpenFault } from "@ringrift/protocol";
import {
  type JobOutcome,
  type JobRequeueAnswer,
  type RequeueRecord,
  SchedulerError,
} from "@ringrift/protocol/internal";
import type { JobControl, QueuedJob, RequeueConflict } from "@ringrift/scheduler/internal";
import { now } from "../../sim/index.ts";
import { RecoveryServer } from "../recovery/server-recovery.test.kit.ts";

const owner = { kind: "slurm", id: "7", name: "train", user: "alice" } as const;

/** A production leader, and one consenting job on gpu-1 whose rank is stuck unless a test changes it. */
export class RequeueScene {
  readonly server: RecoveryServer;
  /** The changes that Slurm has received. */
  readonly commands: string[] = [];
  readonly reservations: Set<string> = new Set();
  queued: QueuedJob;
  conflict: RequeueConflict | null = null;
  faults: OpenFault[] = [];
  /** The faults of the other nodes that report. */
  peers: Record<string, OpenFault[]> = {};
  isReporting = true;
  rank: Partial<NodeRank> = {};
  /** Null after the ranks have exited. */
  run: Partial<NodeRun> | null = {};
  /** The parts of the job whose ranks have exited, by the node among `peers` that reports them. */
  exited: Record<string, NodeRun> = {};
  stuckAt: number = now();
  checkpointAt: number | null = null;
  readonly slurm: JobControl = {
    read: async () => this.queued,
    conflict: async () => this.conflict,
    queuedSuccessor: async () => (this.conflict?.kind === "chain" ? this.conflict.job : null),
    requeue: async () => {
      this.run = null;
      this.#apply("requeue", { state: "pending", startedAt: null, restarts: this.queued.restarts + 1 });
    },
    postpone: async (_, { exclude, readmit = [] } = { exclude: null }) => {
      const kept = this.queued.excludedNodes.filter((node) => node !== exclude && !readmit.includes(node));
      this.#apply(exclude === null ? "postpone" : `exclude ${exclude}`, {
        excludedNodes: exclude === null ? kept : [...kept, exclude],
      });
    },
    resume: async (_, after) => this.#apply(after ? `resume after ${after}` : "resume", {}),
    reserve: async (_, name, faulty) => {
      this.commands.push(faulty === null ? "reserve" : `reserve without ${faulty}`);
      this.reservations.add(name);
      return null;
    },
    attach: async (_, reservation) =>
      reservation === null ? this.#apply("detach", {}) : this.#apply("attach", { reservation }),
    endReservation: async (name) => void this.reservations.delete(name),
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
    Object.assign(server.slurm, { jobControl: this.slurm, restartWarnings: async () => [] });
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
      await this.server.step(step, () => {
        const labels = { rack: "r1" };
        const hasOnlyWarnings =
          this.faults.length > 0 && this.faults.every(({ severity }) => severity !== "critical");
        const state = hasOnlyWarnings && ({ state: "degraded" } as const);
        if (this.isReporting)
          this.server.report("gpu-1", { faults: this.faults, ...state, labels, runs: this.#runs() });
        for (const [id, faults] of Object.entries(this.peers))
          this.server.report(id, { faults, labels, endedRuns: [this.exited[id] ?? []].flat() });
      });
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
      logs: fields.faults ? [] : [[{ rule: "cuda_error", line: 1, rank: 0, severity: "fatal" }]],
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
      ...{ ...owner, command: "train.py", seenAt: now(), startedAt: this.queued.startedAt ?? 0, world: 1 },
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

export type Change = (scene: RequeueScene) => unknown;
export const job =
  (fields: Partial<RequeueScene["queued"]>): Change =>
  (scene) =>
    scene.change(fields);
export const set =
  (fields: Partial<RequeueScene>): Change =>
  (scene) =>
    Object.assign(scene, fields);
export const pause: Change = ({ server }) => server.request("POST", "automation/pause", {});
export const mode =
  (name: string): Change =>
  ({ server }) =>
    server.server.loadRules(`requeue: ${name}\n`);
export const secondRank =
  (fields: (scene: RequeueScene) => object): Change =>
  (scene) => {
    scene.run = {
      world: 2,
      get ranks() {
        return [scene.stuckRank(), { ...scene.stuckRank(), pid: 101, rank: 1, ...fields(scene) }];
      },
    };
  };
export const mountDown: OpenFault = {
  ...createFault("network_mount_down", "server:nfs", "NFS is down"),
  ageSeconds: 10,
};
export const rejected: Error = new SchedulerError("Access denied.", { code: "JOB_CHANGE_REJECTED" });
export const unrecognized: Error = new SchedulerError("Unspecified error.", { code: "SCHEDULER_FAILED" });
export const plainRestart: readonly string[] = ["requeue", "postpone", "resume"];
export const restartElsewhere: readonly string[] = ["requeue", "exclude gpu-1", "resume"];

export async function failedScene(...outcome: Parameters<RequeueScene["fail"]>): Promise<RequeueScene> {
  const scene = await RequeueScene.create();
  scene.fail(...outcome);
  return scene;
}

/** A record of the job's first attempt. */
export function earlierRecord(state: RequeueRecord["state"], at: number): RequeueRecord {
  return {
    ...{ job: owner, attempt: 0, startedAt: at, since: at, at, cause: "", exclude: null, checkpointAt: null },
    ...{ state, reason: "", text: "", advice: [] },
  };
}
