import { z } from "zod";
import { nodeStates } from "../health/health.ts";
import type { Shape } from "../shape.ts";
import { stateTones } from "./state-tone.ts";

const text = z.string();
const value = z.number().nullable();
const tone = z.enum(stateTones);

const gpu = z.object({
  busId: text,
  /** What people call it by; a lost GPU keeps its number. */
  number: z.number(),
  tone,
  /** Its worst fault, or why nothing is known of it; empty for nothing. */
  remark: text,
  isHot: z.boolean(),
  /** Seconds since 1970; null for a GPU that is not lost. */
  lostAt: value,
  use: value.describe("Utilization in percent."),
  celsius: value,
  watts: value,
  memoryBytes: value,
  memoryTotalBytes: value,
  /** Keys of the jobs on it; null is unknown. */
  jobs: z.array(text).nullable(),
  /** Null is unknown. */
  isBusy: z.boolean().nullable(),
  isValidating: z.boolean().optional(),
});

export const liveHostSchema = z.object({
  id: text,
  state: z.enum(nodeStates),
  takesWork: z.boolean(),
  /** Its worst fault, however new; empty for none. */
  fault: text,
  /** When a node was last heard that does not answer now, and so has no values. */
  silentSince: value,
  /** Such as `8 × H100 80GB HBM3`; empty without GPUs. */
  model: text,
  /** Null is unknown, `[]` a node without any. */
  gpus: z.array(gpu).nullable(),
  cpu: z.object({ cores: value, use: value }),
  memory: z.object({ totalBytes: value, use: value }),
  /** The fullest of its large file systems. */
  disk: z.object({ mount: text, use: z.number() }).nullable(),
  checks: z.object({ passed: z.number(), all: z.number() }),
});
/** One node with the values of now; null is unknown. */
export interface LiveHost extends Shape<typeof liveHostSchema> {}
