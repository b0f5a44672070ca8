// core: pure
import type { SchedulerEnd } from "@ringrift/protocol/internal";
import { z } from "zod";
import { type JobEnd, jobEnd } from "./job-end.ts";
import { podEviction } from "./pod-eviction.ts";

const containerState = z
  .object({
    terminated: z
      .object({ exitCode: z.int(), reason: z.string().optional(), containerID: z.string().default("") })
      .optional(),
  })
  .optional();

const explanation = { reason: z.string().optional(), message: z.string().optional() };

export const podSchema = z.object({
  metadata: z.object({ deletionTimestamp: z.string().optional() }),
  status: z.object({
    ...explanation,
    conditions: z.array(z.object({ type: z.string(), status: z.string(), ...explanation })).default([]),
    containerStatuses: z.array(z.object({ state: containerState, lastState: containerState })).default([]),
  }),
});

export interface PodEnd extends SchedulerEnd {
  readonly exitCode: number | null;
}

export function podEnd({ metadata, status }: z.output<typeof podSchema>, containerId: string): PodEnd | null {
  const exit = status.containerStatuses
    .flatMap(({ state, lastState }) => [state?.terminated, lastState?.terminated])
    .find((terminated) => terminated?.containerID.endsWith(`/${containerId}`));
  const exitCode = exit?.exitCode ?? null;
  const eviction = podEviction(status);
  if (status.reason === "DeadlineExceeded") return { state: "timeout", exitCode };
  if (eviction !== null) return { ...eviction, exitCode };
  if (exit?.reason === "OOMKilled") return { state: "out_of_memory", exitCode };
  if (metadata.deletionTimestamp !== undefined) return { state: "cancelled", exitCode };
  return exitCode === null ? null : { state: exitCode === 0 ? "completed" : "failed", exitCode };
}

/** Most informative first: a controller deletes the other pods after one has failed. */
const precedence: readonly SchedulerEnd["state"][] = [
  "out_of_memory",
  "node_fail",
  "preempted",
  "timeout",
  "failed",
  "cancelled",
];

/** The end of a job from those of its containers, where null means unknown. */
export function combinePodEnds(ends: readonly (PodEnd | null)[]): JobEnd | "none" {
  // The peers of an evicted pod fail too.
  const evictedFirst = [...ends.filter((end) => end?.eviction !== undefined), ...ends];
  const [worst] = precedence.flatMap((state) => evictedFirst.filter((end) => end?.state === state));
  const end = worst ?? (ends.includes(null) ? null : ends[0]);
  if (end == null) return "none";
  const { state, eviction, exitCode } = end;
  if (eviction !== undefined) return jobEnd({ state, eviction }, "Kubernetes: evicted");
  const detail = state === "failed" ? `, exit code ${exitCode}` : "";
  return jobEnd({ state }, `Kubernetes: ${state.replaceAll("_", " ")}${detail}`);
}
