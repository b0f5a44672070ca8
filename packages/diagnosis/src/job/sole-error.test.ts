import { jobOutcome } from "@ringrift/protocol/test-kit";
import { expect, it } from "vitest";
import { lines, peerClosed, scan, slurmStop, torchrun, traceback, watchdog } from "../logs.test.kit.ts";
import { isSoleError } from "./sole-error.ts";

const bug = traceback("KeyError: 'labels'", 1);
const srun = (task: number, how: string): string => `srun: error: gpu-1: task ${task}: ${how}`;
const stepCancelled = "slurmstepd: error: *** STEP 7.0 ON gpu-1 CANCELLED AT 2026-01-01T00:00:00 ***";
const sigterm =
  "W0101 00:00:01.000000 99 api.py:1] Received Signals.SIGTERM death signal, shutting down workers";

it.each<[string, boolean, string[]]>([
  ["torchrun's cleanup", true, [watchdog(0), torchrun([0, -6], [1, -9])]],
  ["srun's cleanup", true, [watchdog(0), srun(0, "Aborted"), stepCancelled, sigterm, srun(1, "Killed")]],
  ["a victim's error", true, [watchdog(0), traceback(peerClosed, 1)]],
  ["an earlier exception", false, [bug, watchdog(0)]],
  ["a later exception", false, [watchdog(0), bug]],
  [
    "an earlier CUDA error",
    false,
    [traceback("RuntimeError: CUDA error: an illegal memory access was encountered", 1), watchdog(0)],
  ],
  ["a crash that torchrun saw first", false, [watchdog(0), torchrun([1, -11], [0, -6])]],
  ["a kill that srun saw first", false, [watchdog(0), srun(1, "Killed"), srun(0, "Aborted")]],
  ["an earlier SIGTERM", false, [sigterm, watchdog(0)]],
  ["a cancellation", false, [watchdog(0), slurmStop("")]],
])("with %s, a timeout is the only error: %s", (_, expected, output) => {
  const part = jobOutcome("gpu-1", 0, { logs: [scan(lines(...output))] });
  expect(isSoleError("collective_timeout", [part])).toBe(expected);
});
