// Automatic restarts of Slurm jobs. Times are Unix timestamps. No schema is strict, so that later versions can add fields.
import { z } from "zod";
import type { Shape } from "../shape.ts";
import { jobOwnerSchema } from "./node-job.ts";

/** Both a job's and the cluster's limit, unless the owner and the operator choose others. */
export const defaultRestartLimit = 3;

/** Slurm forgets a failed job after 5 minutes by default, and its owner may resubmit it. */
export const failureWindowSeconds = 120;
/** Reports shift a job's times by their latency. Two hangs are at least a minute apart. */
const sameTimeSeconds = 10;

export function isSameTime(a: number, b: number): boolean {
  return Math.abs(a - b) < sameTimeSeconds;
}

export const requeuePolicySchema = z
  .object({
    mode: z.enum(["off", "advise", "act"]).catch("off"),
    problem: z.string().optional().describe("Why the leader cannot restart jobs."),
    limit: z.int().optional().describe("The most restarts that a job's owner can allow. The default is 3."),
    reservations: z.boolean().optional().describe("Whether a restart reserves the job's healthy nodes."),
    warnings: z.array(z.string()).optional().describe("Slurm settings that can prevent restarts."),
  })
  .meta({ id: "RequeuePolicy", description: "The `requeue` settings in the leader's rules file." });
export interface RequeuePolicy extends Shape<typeof requeuePolicySchema> {}

const interruptedAttempt = z.object({
  job: jobOwnerSchema,
  attempt: z.int().describe("Slurm's restart count during the attempt."),
  startedAt: z.number().describe("When the attempt's ranks started."),
  since: z.number().describe("When progress stopped. Equal to `startedAt` in the state `not_covered`."),
  cause: z.string().describe("The hang or the node fault. Empty in the state `not_covered`."),
  exclude: z
    .string()
    .nullable()
    .describe("Slurm's name for the faulty node. After a requeue, null unless the job excludes it."),
  exclusions: z
    .array(z.string())
    .optional()
    .describe("The entries of the job's exclusion list that this restart or an earlier one added."),
  checkpointAt: z.number().nullable(),
  runSeconds: z
    .number()
    .optional()
    .describe("After a requeue, the total run time of the job's automatically restarted attempts."),
  at: z.number(),
});

export const requeueRecordSchema = interruptedAttempt
  .extend({
    state: z
      .enum([
        "not_covered",
        "scheduled",
        "waiting",
        "advised",
        "refused",
        "held",
        "stalled",
        "released",
        "abandoned",
      ])
      .catch("waiting")
      .describe(
        "`not_covered`: a healthy job's consent has no effect. `held`, `stalled`: requeued, and not yet allowed to start. `released`: the restart is complete, and Slurm can start the job. `abandoned`: someone canceled or held it after the requeue.",
      ),
    reason: z.string().describe("Identifies the obstacle, such as `truncates`. Empty if there is none."),
    text: z.string().describe("The decision in words, without the job's name or the cause."),
    advice: z.array(z.object({ text: z.string(), command: z.string().nullable() })),
  })
  .meta({
    id: "RequeueRecord",
    description: "A decision or step of an automatic job restart.",
  });
export interface RequeueRecord extends Shape<typeof requeueRecordSchema> {}

export const requeueIntentSchema = interruptedAttempt.extend({
  uid: z.number(),
  /** Slurm resets it at each requeue. */
  submittedAt: z.number(),
  /** This is restart `number` of at most `limit`. */
  number: z.int(),
  limit: z.int(),
  /** `planned`: Slurm may or may not have received the requeue. `held`: the job is requeued, and its start postponed. */
  stage: z.enum(["planned", "held", "released", "abandoned"]),
  /** Only for 0.4.0 leaders, which otherwise release a hold of the job. */
  hasNoHold: z.boolean().optional(),
  /** The job was found requeued after a request whose outcome is unknown. */
  isUnconfirmed: z.boolean().optional(),
  /** The `exclusions` to remove, because their nodes have recovered. */
  readmit: z.array(z.string()).optional(),
  /** Slurm rejected the removal of the start delay. */
  isDelayed: z.boolean().optional(),
  /** A successor that the job submitted when it was killed, and cannot wait for. */
  duplicate: z.string().optional(),
  /** The copy of itself that the job submitted when it was killed, and now waits for. */
  after: z.string().optional(),
  /** Slurm rejected the exclusion. */
  keepsNode: z.boolean().optional(),
  /** The job stays postponed until then. */
  notBefore: z.number().optional(),
  /** The name of the reservation that the restart may have created. */
  reservation: z.string().optional(),
  /** Why the job's nodes are not reserved, although the cluster enables that. */
  unreserved: z.string().optional(),
});
/** A restart in the replicated state, from which any leader can finish it. */
export interface RequeueIntent extends Shape<typeof requeueIntentSchema> {}
