import { z } from "zod";
import { rasFindingSchema } from "../api/nccl-ras.ts";
import type { Shape } from "../shape.ts";
import { jobOwnerSchema } from "./node-job.ts";

/** Most runs that a node reports, and most ranks of one: more than there are GPU processes on a host. */
export const maxRunsPerNode = 32;
export const maxRanksPerRun = 128;

// A newer agent may send further words. Each has a harmless one to stand for it.
export const rankPhases = ["starting", "data", "step", "checkpoint", "evaluation", "done"] as const;
/** What a rank does: `data` is its own work between two steps, `step` computes and waits for the others. */
export type RankPhase = (typeof rankPhases)[number];

const processStates = ["running", "disk_wait", "stopped", "ended"] as const;
const gpuLoads = ["idle", "full", "weak", "mixed"] as const;
const threadWorks = ["running", "sleeping", "reading", "waiting"] as const;
const workKinds = ["gpu", "processor", "files", "helpers", "job"] as const;

const time = z.number().describe("Unix timestamp in seconds.");
const maybeNumber = z.number().nullable();
const seconds = z.number().min(0);
const text = z.string().max(200);

/** JSON has no word for a number that is none. */
export const lossSchema = z.union([z.number(), z.literal(["NaN", "Infinity", "-Infinity"])]);
export type Loss = z.output<typeof lossSchema>;

const savedStep = z.object({ step: seconds, at: time });

const rankProgress = z.object({
  /** The last step that it finished, and when; null before its first one. */
  step: seconds,
  stepAt: time.nullable(),
  /** How many loop iterations this process has made. With gradient accumulation, a step can have several. */
  steps: z.int().min(0),
  phase: z.enum(rankPhases).catch("step"),
  phaseAt: time,
  /** Mean and longest time of its late steps, without checkpoints and evaluations. Null before the third step. */
  stepSeconds: maybeNumber,
  longestStepSeconds: maybeNumber,
  /** The part of a step in which it did not wait for others. */
  ownSeconds: maybeNumber,
  /** Cumulative time in the data loader, up to `stepAt`. Null during an unmarked evaluation loop; missing if not measured. */
  loaderSeconds: seconds.nullable().optional(),
  /** Of this process; null before the end of the first one. */
  longestCheckpointSeconds: maybeNumber,
  longestEvaluationSeconds: maybeNumber,
  /** When its last checkpoint or evaluation ended: the other ranks waited until then. */
  pausedUntil: time.nullable(),
  loss: lossSchema.nullable(),
  /** Since when the loss is no number; null for one that is. */
  invalidLossSince: time.nullable(),
  checkpoint: savedStep.nullable(),
  /** While the loss is invalid: the last checkpoint that a finite loss covers. Older clients omit it. */
  validCheckpoint: savedStep.nullable().optional(),
});
/** How far a rank is, by what it says itself. */
export interface RankProgress extends Shape<typeof rankProgress> {}

const logProgress = z.object({
  /** As printed. With `epoch`, it restarts in each epoch. */
  step: seconds.nullable(),
  epoch: seconds.optional(),
  /** When this step was first written. */
  stepAt: time.nullable(),
  /** Steps that the agent has seen the job advance by, across epochs. It restarts at 0 with the agent or the attempt. */
  advanced: seconds,
  /** Measured between advances; null before the first one. */
  stepSeconds: maybeNumber,
  /** The usual time between advances. Buffering and logging intervals make it longer than a step. */
  intervalSeconds: maybeNumber,
  /** Invalid only if it is persistently so. */
  loss: lossSchema.nullable(),
  /** In place of `loss`: an invalid one that may be a single overflow. It is shown, but raises no alert. */
  unconfirmedLoss: lossSchema.optional(),
  lossAt: time.nullable(),
  invalidLossSince: time.nullable(),
  /** When the output last showed an evaluation or a checkpoint. */
  pausedUntil: time.nullable(),
  /** Whether the output ends with the usual lines of a step. */
  endsWithStep: z.boolean().optional(),
  /** The last step reached its total, or a message says that training has finished. */
  hasFinished: z.boolean().optional(),
  /** The last completed checkpoint, and while the loss is invalid, the last one that a finite loss covers. */
  checkpoint: savedStep.nullable(),
  validCheckpoint: savedStep.nullable().optional(),
});
/** A job's progress according to its output. It contains no text from the job. */
export interface LogProgress extends Shape<typeof logProgress> {}

/** Why a job's output gives no progress. If its nodes differ, the first one applies. */
export const noLogReasons = [
  "no_step",
  "independent",
  "shared",
  "unreadable",
  "disabled",
  "no_file",
] as const;

const rankResources = z.object({
  /** Cumulative run queue wait of the main thread. */
  cpuWaitSeconds: seconds.optional(),
  /** Cumulative length of the scheduler periods in which its cgroup reached a CPU quota. */
  cpuQuotaSeconds: seconds.optional(),
  smClockMhz: seconds.optional(),
  /** Missing unless its GPU reports a throttle reason. */
  throttle: z.enum(["thermal", "hardware", "clock_setting", "power_cap"]).optional().catch(undefined),
});
/** What can slow a rank down. Unknown values are missing. */
export interface RankResources extends Shape<typeof rankResources> {}

const rankWork = z.object({
  /** Its own GPU, processor or files, the processes that it started, or others of its job. */
  by: z.enum(workKinds).catch("job"),
  /** When it was first and last seen at work. */
  from: time,
  at: time,
});
/** What a rank does while it makes no step. */
export interface RankWork extends Shape<typeof rankWork> {}

const rankStops = z.object({
  /** With work. */
  working: seconds,
  /** Without any: in a step or its data, and anywhere else. */
  inLoop: seconds,
  outside: seconds,
});
/** The longest times without a step after which a rank went on. */
export interface RankStops extends Shape<typeof rankStops> {}

const stackStates = [
  "unsampled",
  "unknown",
  "communication",
  "saving",
  "loader",
  "running",
  "blocked",
] as const;

const rankStack = z.object({
  /**
   * `unsampled`: py-spy is available, and no samples were taken yet. `unknown`: they failed or disagreed.
   * The other states require three agreeing samples. `running` and `blocked` are anywhere else in the code.
   */
  state: z.enum(stackStates).catch("unknown"),
  /** Equal for equal stacks within one job. */
  fingerprint: z.string().max(32).optional(),
});
/** Where the main thread of a rank is during a suspected hang. It contains no text from the job. */
export interface RankStack extends Shape<typeof rankStack> {}

const nodeRank = z.object({
  pid: z.int().min(0),
  /** Null where nothing says it. */
  rank: z.int().min(0).nullable(),
  /** Bus id of its GPU; null for none. */
  gpu: text.nullable(),
  /** `disk_wait` is the kernel's state D, `stopped` its state T. */
  process: z.enum(processStates).catch("running"),
  /** When the agent first saw it in this state. */
  processAt: time,
  /** How it ended, where that is known: "killed by the kernel: out of memory". */
  end: text.optional(),
  /** `idle`: its GPU is at 0 %. `weak`: at full use, but far below its usual power. Null where unknown. */
  load: z.object({ kind: z.enum(gpuLoads).catch("mixed"), at: time, usualWatts: maybeNumber }).nullable(),
  /** What its main thread does, for a rank without a GPU that makes no step. */
  thread: z.enum(threadWorks).catch("waiting").optional(),
  /** Null for a rank that says nothing of itself. */
  progress: rankProgress.nullable(),
  startedAt: time.optional(),
  /** Its pod without the namespace, where the job is one of pods. */
  pod: text.optional(),
  /** The bus IDs of its further GPUs. */
  otherGpus: z.array(text).max(64).optional(),
  /** Present once its GPU has stopped computing, or cannot be read. `isWaiting`: it is still busy, at much lower power. */
  gpuStop: z.object({ at: time, isWaiting: z.boolean() }).optional(),
  /** Its launcher restarts the ranks if one fails. */
  hasRetries: z.boolean().optional(),
  /** It has imported ringrift.py, and has not begun a loop yet. */
  isStarting: z.boolean().optional(),
  /** Outside its loop, it waits for its loader to begin the next one. */
  opensLoader: z.boolean().optional(),
  /** Whether one that starts has a connection to where the ranks meet. */
  hasJoined: z.boolean().optional(),
  /** A person gives it its work, as in a notebook. */
  isInteractive: z.boolean().optional(),
  work: rankWork.optional(),
  /** Missing where nobody looks for its work. */
  stops: rankStops.optional(),
  /** Missing if the agent cannot capture stacks. */
  stack: rankStack.optional(),
  resources: rankResources.optional(),
  /** For NCCL RAS: its owner's consent, the port in `NCCL_RAS_ADDR`, and its PID in a nested namespace. */
  allowsRas: z.boolean().optional(),
  rasPort: z.int().optional(),
  innerPid: z.int().optional(),
});
/** One process of a training run. It stays in the list after its end while others of the run go on. */
export interface NodeRank extends Shape<typeof nodeRank> {}

export const nodeRunSchema = jobOwnerSchema.extend({
  /** Program and script, without their arguments. */
  command: text,
  /** When the agent looked last: what is older says nothing of now. */
  seenAt: time,
  startedAt: maybeNumber,
  /** How many ranks the run has on all nodes; null where unknown. */
  world: z.int().min(1).nullable(),
  /** Where its ranks meet: `MASTER_ADDR:MASTER_PORT`. */
  meeting: text.optional(),
  /** For a Slurm job. Missing if unknown. */
  requeue: z
    .object({
      /** The argument of `scontrol requeue` that addresses only this job or array task; null if Slurm would refuse. */
      target: text.nullable(),
      /** Whether the next attempt is known to keep the output. */
      appends: z.boolean(),
      /** The UID of all its ranks. Missing if they differ. */
      uid: z.number().optional(),
    })
    .optional(),
  /** Only from the nodes that read the job's output. */
  log: logProgress.optional(),
  noLogReason: z.enum(noLogReasons).optional().catch(undefined),
  /** Missing unless the agent may query NCCL RAS. Reports identify the node by one of its addresses. */
  ras: z.object({ addresses: z.array(text).max(32), finding: rasFindingSchema.optional() }).optional(),
  ranks: z.array(nodeRank).max(maxRanksPerRun),
});
/** One owner's training on one node, rank by rank. */
export interface NodeRun extends Shape<typeof nodeRunSchema> {}

export const rememberedRankSchema = nodeRank.pick({ pid: true, rank: true }).extend({
  /** Ticks after boot; with the pid it names one process for ever. */
  startTicks: z.number(),
  owner: jobOwnerSchema,
  uid: z.number().optional(),
  appendsOutput: z.boolean().optional(),
  startedAt: maybeNumber,
  gpus: z.array(text).max(64),
  /** If its output is followed: where it begins in each file, and the checkpoints that were seen in it. */
  log: z
    .object({
      starts: z.array(z.object({ file: text, offset: z.int().min(0) })),
      checkpoints: z.array(savedStep),
    })
    .optional(),
});
/** What a node remembers of a rank over a restart of its agent. */
export interface RememberedRank extends Shape<typeof rememberedRankSchema> {}

type ProgressTimes = Pick<
  RankProgress,
  "stepAt" | "pausedUntil" | "invalidLossSince" | "checkpoint" | "validCheckpoint"
>;

/** The runs with all their times moved, as from one clock to another. */
export function shiftRuns(runs: readonly NodeRun[], by: number): readonly NodeRun[] {
  if (by === 0 || runs.length === 0) return runs;
  const moved = (at: number | null): number | null => (at === null ? null : at + by);
  const progressTimes = (progress: ProgressTimes): ProgressTimes => ({
    stepAt: moved(progress.stepAt),
    pausedUntil: moved(progress.pausedUntil),
    invalidLossSince: moved(progress.invalidLossSince),
    checkpoint: progress.checkpoint && { ...progress.checkpoint, at: progress.checkpoint.at + by },
    ...(progress.validCheckpoint && {
      validCheckpoint: { ...progress.validCheckpoint, at: progress.validCheckpoint.at + by },
    }),
  });
  const ranks = (rank: NodeRank): NodeRank => {
    const { load, progress, startedAt, work, gpuStop } = rank;
    return {
      ...rank,
      processAt: rank.processAt + by,
      ...(startedAt === undefined ? {} : { startedAt: startedAt + by }),
      ...(work === undefined ? {} : { work: { ...work, from: work.from + by, at: work.at + by } }),
      ...(gpuStop && { gpuStop: { ...gpuStop, at: gpuStop.at + by } }),
      load: load && { ...load, at: load.at + by },
      progress: progress && {
        ...progress,
        ...progressTimes(progress),
        phaseAt: progress.phaseAt + by,
      },
    };
  };
  return runs.map((run) => ({
    ...run,
    seenAt: run.seenAt + by,
    startedAt: moved(run.startedAt),
    ...(run.log && { log: { ...run.log, ...progressTimes(run.log), lossAt: moved(run.log.lossAt) } }),
    ranks: run.ranks.map(ranks),
  }));
}
