import { z } from "zod";
import type { Shape } from "../shape.ts";

export const signalStates = ["healthy", "degraded", "unhealthy", "unknown", "not_applicable"] as const;
/** State of one signal. `unknown`: no data. `not_applicable`: no such part. Neither is healthy. */
export type SignalState = (typeof signalStates)[number];

/** A host with 16 GPUs of 18 links each has 2,000 in its largest check. */
export const maxReadingsPerCheck = 5000;
export const maxReasonLength = 1000;
/** Maximum lengths in the labels of a reading. */
export const maxReadingLabel = { name: 40, value: 200 };

export const readingSchema = z.object({
  /** Ends in the unit, as `gpu_temperature_celsius`. The metric is `ringrift_<name>`. */
  name: z.string().regex(/^[a-z][a-z0-9_]{0,79}$/),
  labels: z.record(z.string().max(maxReadingLabel.name), z.string().max(maxReadingLabel.value)),
  source: z.string().max(100),
  /** Seconds since 1970. */
  observedAt: z.number(),
  /** Null exactly when `absence` says why there is none. */
  value: z.number().nullable(),
  absence: z.enum(["unknown", "not_applicable"]).optional(),
});
/** One measured value with its age and source. */
export interface Reading extends Shape<typeof readingSchema> {}

export const checkReportSchema = z
  .object({
    check: z.string().regex(/^[a-z][a-z0-9_.-]{0,63}$/),
    state: z.enum(signalStates),
    /** Why the state is what it is, for a person. */
    reason: z.string().max(maxReasonLength),
    details: z.record(z.string(), z.unknown()),
    readings: z.array(readingSchema).max(maxReadingsPerCheck),
    /** When the run ended, in seconds since 1970. */
    observedAt: z.number(),
    durationSeconds: z.number().min(0),
  })
  .meta({
    id: "CheckReport",
    description:
      "The result of one health check run. Each reading has a value, or an `absence` that explains why it is missing.",
  });
export interface CheckReport extends Shape<typeof checkReportSchema> {}

const worstFirst = ["unhealthy", "degraded", "unknown", "healthy", "not_applicable"] as const;

/** The worst of several signals; of none at all: `unknown`, since nothing was seen. */
export function worstSignal(states: readonly SignalState[]): SignalState {
  return worstFirst.find((state) => states.includes(state)) ?? "unknown";
}
