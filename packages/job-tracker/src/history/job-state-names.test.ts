import { diagnoseJob } from "@ringrift/diagnosis/internal";
import { composePastJob } from "@ringrift/jobs/internal";
import { arrayHeadline, attemptTimeline, endedJobState, jobState } from "@ringrift/presentation/internal";
import type { JobProgress, JobRow } from "@ringrift/protocol";
import type { JobOutcome } from "@ringrift/protocol/internal";
import { jobOutcome } from "@ringrift/protocol/test-kit";
import { expect, it } from "vitest";
import { ArraySummary } from "./array-summary.ts";

const job = { kind: "slurm", id: "8", arrayId: "7_1", name: "sweep", user: "ada" } as const;
const progress = (fields: Partial<JobProgress> = {}): JobProgress =>
  ({
    motion: "moving",
    ranks: 2,
    loss: 2,
    since: null,
    checkpoint: null,
    heldUpBy: null,
    ...fields,
  }) as JobProgress;
const running: JobRow = {
  ...{ ...job, command: "", startedAt: 0, endedAt: null, gpus: 8, memoryBytes: null },
  ...{ nodes: [], progress: progress() },
};
const fault = { severity: "critical", summary: "GPU lost", ageSeconds: 1 } as const;
const nodes = [{ node: "gpu-1", gpus: 8, memoryBytes: null, endedAt: null, fault }];

function arrayTitle(add: (summary: ArraySummary) => void): string | undefined {
  const summary = new ArraySummary("7");
  add(summary);
  const array = summary.result(false);
  return array && arrayHeadline(array).title;
}

it.each<[string, Partial<JobRow>]>([
  ["training", {}],
  ["running", { progress: null }],
  ["stuck", { progress: progress({ motion: "stuck" }), nodes, isCrashLooping: true }],
  ["may be stuck", { progress: progress({ motion: "may_be_stuck" }), nodes }],
  ["at risk", { nodes }],
  ["at risk", { nodes, progress: null }],
  ["crash loop", { isCrashLooping: true }],
  ["rank exited", { exitedRanks: 1, nodes }],
  ["invalid loss", { progress: progress({ loss: "NaN" }) }],
  ["unknown", { progress: progress({ motion: "unknown", ranks: 0 }) }],
])("calls a listed job %s in the list, the timeline and its array", (name, fields) => {
  const row = { ...running, ...fields };
  expect(jobState(row).text).toBe(name);
  expect(attemptTimeline({ ended: [], running: row, records: [] }, 100)[0]?.stateName).toBe(name);
  expect(arrayTitle((summary) => summary.addRunning(row))).toBe(`Job array 7: 1 ${name}`);
});

const bug = [[{ rule: "gpu_oom", line: 1, rank: 0, severity: "fatal" }]] as const;
const logged = (rule: string): JobOutcome["logs"] => [[{ rule, line: 1, rank: null, severity: "fatal" }]];

it.each<[string, Partial<JobOutcome>]>([
  ["completed", { failed: false, scheduler: { state: "completed" } }],
  ["failed", {}],
  ["failed", { logs: bug, scheduler: { state: "cancelled" } }],
  ["canceled", { failed: false, scheduler: { state: "cancelled" } }],
  ["preempted", { failed: false, scheduler: { state: "preempted" } }],
  ["preempted", { logs: logged("preempted") }],
  ["requeued", { logs: logged("requeued") }],
  ["timed out", { scheduler: { state: "timeout" } }],
  ["ended", { failed: null }],
])("calls an ended job %s in both lists, the timeline and its array", (name, fields) => {
  const past = composePastJob([jobOutcome("gpu-1", 4000, { job, ...fields })], diagnoseJob);
  expect(endedJobState(past).text).toBe(name);
  expect(jobState({ ...running, endedAt: 4000, progress: null, outcome: past.outcome }).text).toBe(name);
  expect(attemptTimeline({ ended: [past], running: null, records: [] }, 5000)[0]?.stateName).toBe(name);
  const stored = { job: past, lastSeenAt: 4000, isLost: false };
  expect(arrayTitle((summary) => summary.addEnded(stored))).toBe(`Job array 7: 1 ${name}`);
});

it("does not call a job completed if an older server reports only that it did not fail", () => {
  expect(endedJobState({ failed: false }).text).toBe("ended");
});
