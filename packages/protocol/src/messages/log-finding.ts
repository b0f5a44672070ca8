import { z } from "zod";
import type { Shape } from "../shape.ts";

export const verdicts = ["node", "network", "storage", "job", "scheduler", "unknown"] as const;
/** What made a job fail. */
export type Verdict = (typeof verdicts)[number];

/** The most findings that are reported for one log. */
export const maxFindingsPerLog = 12;

const count = z.int().min(0);
const ruleId = z.string().regex(/^[a-z0-9_]{1,40}$/);

export const logFindingSchema = z.object({
  /** A server ignores rules that it does not know. */
  rule: ruleId,
  /** Replaces `rule`. Agents up to 0.4.0 report some rules here, with a more general one in `rule`. */
  refinedRule: ruleId.optional(),
  /** Who occupies the GPU, from the agent's process list: `PID 5, job 7, user ada`. */
  holder: z.string().max(160).optional(),
  /** 1-based, counted from the first byte that was scanned. */
  line: count,
  /** The global rank that the finding is about. Null if the log does not identify it. */
  rank: count.nullable(),
  /** The process that the finding is about, in the job's PID namespace. */
  pid: count.optional(),
  /** An exception class from a fixed list, never the job's own text. */
  exception: z
    .string()
    .regex(/^\w{1,40}$/)
    .optional(),
  /**
   * `fatal`: the process did not survive it. `warning`: it can explain a failure, but is none itself.
   * Absent if the log shows neither.
   */
  severity: z.enum(["fatal", "warning"]).optional(),
  /** Numbers parsed from the line, under names that the rule defines. */
  numbers: z.record(z.string().max(24), z.number()).optional(),
});
/** A rule that matched a job's output. It holds no log text, so it may leave the node. */
export interface LogFinding extends Shape<typeof logFindingSchema> {}
