import { expect, it } from "vitest";
import { parseSlurmEnd } from "./slurm-end.ts";

it.each([
  ["FAILED", "3:0", "768", true, "failed, exit code 3"],
  ["OUT_OF_MEMORY", "0:125", "253", true, "out of memory"],
  ["TIMEOUT", "0:0", "0", true, "timeout"],
  ["COMPLETED", "0:0", "0", false, "completed"],
  ["COMPLETED", "0:6", "134", null, "completed, signal 6"],
  ["CANCELLED", "0:15", "15", null, "cancelled, signal 15"],
  ["PREEMPTED", "", "4294967294", null, "preempted"],
])("reads %s with the exit code %j or %j", (state, current, old, failed, reason) => {
  for (const exitCode of [current, old])
    expect(parseSlurmEnd([state, "1799990000", "1800000000", exitCode])).toMatchObject({
      failed,
      reason: `Slurm: ${reason}`,
      scheduler: { at: 1_800_000_000 },
    });
});

it.each([
  ["RUNNING", "running"],
  ["COMPLETING", "ending"],
  ["PENDING", "requeued"],
  ["REQUEUE_HOLD", "requeued"],
  ["EXPEDITING", "requeued"],
])("%s is not final", (state, expected) => {
  expect(parseSlurmEnd([state, "N/A", "N/A", "1:0"])).toBe(expected);
});

it.each([
  [1_799_990_000 - 100, "requeued"],
  [1_799_990_000 - 10, expect.objectContaining({ failed: false })],
])("for ranks that started at %i, a completed job is %j", (startedAt, expected) => {
  expect(parseSlurmEnd(["COMPLETED", "1799990000", "1800000000", "0:0"], startedAt)).toEqual(expected);
});
