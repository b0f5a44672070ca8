import type { JobOutcome, LinkedFault } from "@ringrift/protocol/internal";
import { jobOutcome } from "@ringrift/protocol/test-kit";
import { expect, it } from "vitest";
import { lines, scan, torchrun, traceback, watchdog } from "../logs.test.kit.ts";
import { findInterruption } from "./interruption.ts";
import { diagnoseJob } from "./job-diagnosis.ts";

const end = 1_800_000_000;
const error = traceback(
  "RuntimeError: CUDA error: uncorrectable NVLink error detected during the execution",
  0,
);
const output = (...text: string[]): Partial<JobOutcome> => ({ logs: [scan(lines(...text))] });
const xid = (fields: Partial<LinkedFault> = {}): LinkedFault => ({
  ...{ kind: "gpu_error", subject: "gpu:0", severity: "warning", summary: "Aborted", xid: 145 },
  ...{ at: end - 3, link: "gpu", rank: 0, ...fields },
});
const part = (fields: Partial<JobOutcome> = {}, node = "gpu-1"): JobOutcome =>
  jobOutcome(node, end, { faults: [xid()], ...output(error, torchrun([0, 1], [1, -15])), ...fields });

it.each<[string, LinkedFault]>([
  ["its Xid", xid()],
  ["only the summary, as 0.3.0 does", xid({ xid: undefined, summary: "Aborted (Xid 145)" })],
])("blames the node if the output confirms an NVLink error, and the agent sends %s", (_, fault) => {
  const parts = [part({ faults: [fault] })];
  expect(diagnoseJob(parts)).toMatchObject({ verdict: "node", node: "gpu-1", summary: fault.summary });
  expect(findInterruption(parts)).toEqual({ since: end, faultyNode: "gpu-1" });
});

it("excludes no node if several report the error", () => {
  expect(findInterruption([part(), part({}, "gpu-2")])).toEqual({ since: end, faultyNode: null });
});

it.each<[string, Partial<JobOutcome>]>([
  ["only the output", { faults: [] }],
  ["only the Xid", output(watchdog(0))],
  ["another Xid", { faults: [xid({ xid: 109 })] }],
  ["an old Xid", { faults: [xid({ at: end - 300 })] }],
  ["an Xid after the first exit", { faults: [xid({ at: end + 5 })] }],
  ["an application's Xid on another GPU", { faults: [xid(), xid({ kind: "gpu_program_error", xid: 31 })] }],
  ["a peer's exception", output(traceback("KeyError: 'labels'", 1), error)],
  ["a killed peer", output(error, torchrun([1, -9], [0, 1]))],
  ["a cancellation", { scheduler: { state: "cancelled" } }],
])("neither blames the node nor restarts the job for %s", (_, fields) => {
  expect(diagnoseJob([part(fields)]).verdict).not.toBe("node");
  expect(findInterruption([part(fields)])).toBeNull();
});

it("does not blame the link to a node that went away", () => {
  const lost = part({ faults: [], logs: [], nodeLoss: "down" }, "gpu-2");
  expect(findInterruption([part(), lost])).toBeNull();
});
