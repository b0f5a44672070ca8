import { z } from "zod";
import { faultSchema } from "../faults/fault.ts";
import type { Shape } from "../shape.ts";
import { logFindingSchema } from "./log-finding.ts";
import { jobOwnerSchema } from "./node-job.ts";
import { lossSchema, maxRanksPerRun } from "./node-run.ts";

export const maxLinkedFaults = 4;

const text = z.string().max(1000);
const short = z.string().max(200);
const count = z.int().min(0);
const maybeNumber = z.number().nullable();

export const jobEndedSchema = z.strictObject({
  nodeId: short.min(1),
  job: jobOwnerSchema,
  startedAt: maybeNumber,
  /** How many GPUs and ranks it had on this node. */
  gpus: count,
  ranks: count,
  /** Null where nothing says how it ended. */
  failed: z.boolean().nullable(),
  /** The rank of this node that ended first. Null where no rank is known. */
  first: z.object({ rank: maybeNumber, pid: count, at: z.number(), how: text }).nullable(),
  /** What the job scheduler says of the end, or that the node restarted. */
  reason: text.optional(),
  step: maybeNumber,
  loss: lossSchema.nullable(),
  checkpoint: z.object({ step: z.number(), at: z.number() }).nullable(),
});

const schedulerEnd = z.object({
  state: z
    .enum(["completed", "failed", "cancelled", "timeout", "preempted", "out_of_memory", "node_fail", "other"])
    .catch("other"),
  /** When the scheduler ended the job, which can be long after its ranks exited. */
  at: z.number().optional(),
  /** Why Kubernetes evicted the pod. */
  eviction: z
    .enum(["storage_limit", "memory_request", "node_pressure", "node_taint", "node_shutdown", "api", "other"])
    .optional()
    .catch(undefined),
});
/** The final state of a Slurm job or a pod. */
export interface SchedulerEnd extends Shape<typeof schedulerEnd> {}

const linkedFault = faultSchema.pick({ kind: true, subject: true, severity: true, summary: true }).extend({
  xid: faultSchema.shape.xid,
  /** When it began. */
  at: z.number(),
  /** What ties it to the job. `node`: it affects every job on the node. */
  link: z.enum(["pid", "cgroup", "gpu", "node"]).catch("node"),
  /** The rank whose process or GPU it hit. Null unless there is exactly one. */
  rank: count.nullable(),
  /** It concerns a network file system, so other nodes are no better. */
  isRemote: z.boolean().optional(),
  /** The job's ranks had stopped using this GPU, or had not started. */
  isUnused: z.boolean().optional(),
});
/** A node fault that is attributed to a job. */
export interface LinkedFault extends Shape<typeof linkedFault> {}

const outputStatus = z.enum(["read", "disabled", "not_a_file", "unreadable", "shared", "missed"]);
/** Whether the job's output was read, or why not. `shared`: another job writes to the same file. */
export type OutputStatus = z.output<typeof outputStatus>;

export const jobOutcomeSchema = z.object({
  ...jobEndedSchema.shape,
  /** When the first and the last rank on this node exited. */
  firstExitAt: z.number(),
  endedAt: z.number(),
  /** When a rank was last seen running. Long before `endedAt` if the agent was not running at the end. */
  lastSeenAt: z.number(),
  /** When the last step was reported or logged, and when a GPU was last seen computing. */
  lastStepAt: z.number().optional(),
  gpuWorkedAt: z.number().optional(),
  /** As in `LogProgress`. */
  hasFinished: z.boolean().optional(),
  world: count.nullable(),
  /** After an invalid loss: the step of the last checkpoint before it, if one is known. */
  validCheckpointStep: z.number().optional(),
  /** `MASTER_ADDR:MASTER_PORT`, which tells one user's runs apart. */
  meeting: short.optional(),
  /** Program and script, without arguments. */
  command: short.optional(),
  /** The lowest PID, which distinguishes launches that are only seconds apart. */
  pid: count.optional(),
  /** For how long the loss had been invalid at the exit. */
  invalidLossSeconds: z.number().optional(),
  /**
   * Present if `loss` and `checkpoint` come from the job's output. Its step is separate because it can lag or restart in
   * each epoch, and servers compare `step` with those of hangs and earlier attempts.
   */
  log: z.object({ step: maybeNumber, epoch: z.number().optional() }).optional(),
  /** The global ranks on this node. */
  rankIds: z.array(count).max(maxRanksPerRun),
  /** Without the namespace. */
  pods: z.array(short).max(8).optional(),
  /** As last reported in `NodeRun.requeue`. */
  requeue: z.object({ appends: z.boolean(), uid: z.number().optional() }).optional(),
  scheduler: schedulerEnd.nullable(),
  /** `scheduler` is null because Slurm's `PrivateData=jobs` hides the job from the agent. */
  isHidden: z.boolean().optional(),
  /** `scheduler` is null because Slurm had put the job back in its queue. */
  isRequeued: z.boolean().optional(),
  /** `down` is recorded by the leader on behalf of a node that stopped responding; the job may still be running. */
  nodeLoss: z.enum(["restarted", "down"]).optional().catch(undefined),
  /** With `down`: how the leader knows that the job did not survive. */
  confirmedLoss: z.enum(["rebooted", "gone"]).optional().catch(undefined),
  faults: z.array(linkedFault).max(maxLinkedFaults),
  /** Older faults of the whole node. */
  standingFaults: z.array(linkedFault).max(maxLinkedFaults).optional(),
  output: outputStatus.catch("missed"),
  /** One list per file. */
  logs: z.array(z.array(logFindingSchema)),
});
/** How one attempt of a job ended on one node. A later record with the same start replaces it. */
export interface JobOutcome extends Shape<typeof jobOutcomeSchema> {}
