import { z } from "zod";
import { jobOwnerSchema } from "../messages/node-job.ts";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

/** Longer stacks lose their outer frames, and longer names their beginning. */
export const stackLimits = { frames: 64, nameLength: 200 } as const;

const name = z.string().max(stackLimits.nameLength);
const count = z.int().min(0);

const frame = z.object({ function: name, file: name, line: z.int() });
/** One Python frame. The job controls its text. */
export interface StackFrame extends Shape<typeof frame> {}

const nodeProcess = z.object({
  pid: count,
  rank: count.nullable().describe("Null if the rank is unknown."),
  isWorker: z.boolean().describe("A child process of the rank, such as a data loader worker."),
});
/** A process whose stack was requested. */
export interface StackProcess extends Shape<typeof nodeProcess> {}
const jobProcess = nodeProcess.extend({ node: z.string() });

const stack = z.object({
  fingerprint: name.describe("Equal for equal stacks within one job."),
  frames: z.array(frame).max(stackLimits.frames).describe("Frames of the main thread, innermost first."),
  omittedFrames: count.describe("Number of outer frames that were truncated."),
});
const failure = { reason: z.string().max(1000).describe("Why the stack is missing, and the next step.") };

export const nodeStacksSchema = z.object({
  schema: z.literal("ringrift.node-stacks/1"),
  groups: z.array(stack.extend({ processes: z.array(nodeProcess) })),
  failures: z.array(nodeProcess.extend(failure)),
  /** Processes that exceeded the deadline or the size limit. */
  omittedProcesses: count,
});
/** An agent's response with the stacks of its part of a job. */
export interface NodeStacks extends Shape<typeof nodeStacksSchema> {}

export const jobStacksSchema = answer("JobStacks", "ringrift.job-stacks/1", {
  job: jobOwnerSchema,
  groups: z
    .array(stack.extend({ processes: z.array(jobProcess) }))
    .describe("Processes with equal stacks. Ranks come before workers, and smaller groups first."),
  failures: z.array(jobProcess.extend(failure)).describe("Processes whose stack could not be read."),
  missingNodes: z
    .array(z.object({ node: z.string(), code: z.string(), ...failure }))
    .describe("Nodes that returned no stacks."),
  omittedProcesses: count.describe("Number of processes omitted because of a deadline or size limit."),
});
/** The response of `POST /v1/jobs/:id/stacks`. */
export interface JobStacks extends Shape<typeof jobStacksSchema> {}
