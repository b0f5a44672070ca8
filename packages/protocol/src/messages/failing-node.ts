import { z } from "zod";
import type { Shape } from "../shape.ts";

/** A job that exited by itself, unlike one that was canceled, preempted or stopped at a limit. Times are Unix timestamps. */
export interface FinishedJob {
  readonly id: string;
  readonly user: string;
  /** The path of its script, without arguments. Jobs without one share a placeholder. */
  readonly script: string;
  readonly nodes: readonly string[];
  readonly startedAt: number;
  readonly endedAt: number;
  readonly hasFailed: boolean;
}

export const maxFailureRecords = 1000;

export const failureRecordSchema = z.object({
  node: z.string().max(200),
  /** The node is out of service, or a critical alert explains its failures. */
  isExcused: z.boolean().optional(),
  /** When that last ended. Earlier failures do not count. */
  excusedUntil: z.number().optional(),
  /** Its `node_failing_jobs` fault. */
  fault: z
    .object({
      since: z.number(),
      lastFailureAt: z.number(),
      summary: z.string().max(500),
      evidence: z.string().max(500),
    })
    .optional(),
});
/** What the next leader must know about the failed jobs of a node. */
export interface FailureRecord extends Shape<typeof failureRecordSchema> {}
