import { z } from "zod";
import { faultSchema } from "../faults/fault.ts";
import type { Shape } from "../shape.ts";

export const jobKinds = ["slurm", "kubernetes", "container", "user", "unknown"] as const;
/** Who started it. `user`: neither Slurm nor Kubernetes nor a container did. */
export type JobKind = (typeof jobKinds)[number];

/** Most processes that a node lists in its report; the others are counted. */
export const maxListedProcesses = 128;

/** Most ended jobs that a node remembers. */
export const maxEndedJobs = 8;

const text = z.string().max(200);
const maybeNumber = z.number().nullable();

export const jobOwnerSchema = z
  .object({
    kind: z.enum(jobKinds),
    /** Empty where the owner is unknown. */
    id: text,
    /** Slurm's job name, `namespace/job` or `namespace/pod`; empty where there is none, or it could not be read. */
    name: text,
    /** As its node names the user, or the user's number there; null where unknown. */
    user: text.nullable(),
    arrayId: text.optional().describe("Slurm array job and task ID, such as `4_1`. Array tasks only."),
  })
  .meta({
    id: "JobOwner",
    description:
      "The owner of a workload. `id` is the Slurm job ID, `namespace/job` for a Kubernetes job, the UID of any other pod, the container ID or the username.",
  });
/** Whose work it is. Kind and id together are its identity, the same on every node. */
export interface JobOwner extends Shape<typeof jobOwnerSchema> {}

const jobProcess = z.object({
  pid: z.int().min(0),
  /** Bus id of the GPU. */
  gpu: text,
  memoryBytes: maybeNumber,
  /** Program and script, without their arguments: those may hold passwords. */
  command: text,
});
/** One process on one GPU. */
export interface JobProcess extends Shape<typeof jobProcess> {}

export const nodeJobSchema = jobOwnerSchema.extend({
  /** Start of its oldest process, seconds since 1970; null where unknown. */
  startedAt: maybeNumber,
  processes: z.array(jobProcess).max(maxListedProcesses),
  /** Further processes that are not listed. */
  omittedProcesses: z.int().min(0),
});
/** One owner's work on the GPUs of one node. */
export interface NodeJob extends Shape<typeof nodeJobSchema> {}

/** What an agent stores about a job across restarts. */
export const rememberedJobSchema = jobOwnerSchema.extend({
  /** Seconds since 1970. */
  startedAt: maybeNumber,
  /** How many GPUs of the node it uses. */
  gpus: z.int().min(0),
});

export const endedJobSchema = rememberedJobSchema.extend({
  endedAt: z.number(),
  // An old saved record has neither.
  ranks: z.int().min(0).optional(),
  failed: z.boolean().nullable().optional(),
  fault: faultSchema.pick({ kind: true, subject: true, severity: true, summary: true }),
});
/** A job that ended on a node when a fault of the node began. The fault need not be the reason. */
export interface EndedJob extends Shape<typeof endedJobSchema> {}
