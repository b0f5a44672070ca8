import { expect, it } from "vitest";
import { createFault } from "../faults/fault.ts";
import { endOrder } from "../messages/rank-end.ts";
import { maskEvent, maskJobError, maskReport, maskView } from "./job-errors.ts";

it.each([
  ["ValueError: bad row 7", "ValueError"],
  ["torch.cuda.OutOfMemoryError: 2 GiB", "torch.cuda.OutOfMemoryError"],
  ["NoSuchKey: data/7", "NoSuchKey"],
  ["KeyboardInterrupt", "KeyboardInterrupt"],
  ["RuntimeError: Connection closed by 10.0.0.7", "RuntimeError (possibly caused by a peer)"],
  ["exit code 3", "exit code 3"],
  ["killed by the kernel: out of memory", "killed by the kernel: out of memory"],
  ["opensesame: rejected", "error text withheld"],
  ["Row 7 is private", "error text withheld"],
  ["", ""],
])("reduces %j to its class, also when agent and server both do it", (text, reduced) => {
  expect(maskJobError(text, "class")).toBe(reduced);
  expect(maskJobError(reduced, "class")).toBe(reduced);
  expect(endOrder(reduced)).toBe(endOrder(text));
});

const name = "sk-learn-sweep-0123456789";

it("masks the error in a stored event, and keeps identifiers that look like tokens", () => {
  const data = {
    nodeId: name,
    job: { id: "0f3c9a1b".repeat(8), name },
    first: { rank: 1, how: `E: ${name}` },
  };
  expect(maskEvent({ data }).data).toEqual({ ...data, first: { rank: 1, how: "E: ***" } });
});

it.each([
  ["masked", "OSError: a; token=***"],
  ["class", "OSError"],
] as const)("masks only the error within an older server's alert (%s)", (detail, error) => {
  const texts = (quoted: string) => ({
    summary: `job ${name} is stuck: rank 1 in pod ${name} has ended: ${quoted} (on ${name})`,
    evidence: `rank 1 on ${name} has ended: ${quoted} (2 more as well); rank 5 on ${name} has failed, and does not end: ${quoted}; the job runs on ${name}`,
  });
  const stored = texts("OSError: a; token=opensesame");
  const fault = { ...createFault("job_stuck", `job:kubernetes:${name}`, ""), ...stored, ageSeconds: 0 };
  expect(maskReport({ faults: [fault] }, detail).faults).toEqual([{ ...fault, ...texts(error) }]);
  const view = { faults: [], nodes: [], alerts: [], notifications: [{ ...fault, members: [fault] }] };
  expect(JSON.stringify(maskView(view as never, detail))).not.toContain("opensesame");
  expect(maskEvent({ data: stored }, detail).data.summary).toBe(texts(error).summary);
});

it("reduces the error in an alert event that this version stored", () => {
  const event = (error: string): { data: { summary: string } } => ({
    data: { summary: `job 7 is stuck: rank 1 on gpu-1 exited: ${error} (and 2 more)` },
  });
  expect(maskEvent(event("KeyError: patient 17"), "class")).toEqual(event("KeyError"));
});

it("treats a TypeError as the rank's own error", () => {
  expect(["TypeError: bad", "RuntimeError: lost peer"].map(endOrder)).toEqual([0, 2]);
});
