import type { JobProgress, NodeRun } from "@ringrift/protocol";
import type { JobMotion } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { motionText, rateText, runText } from "./progress-text.ts";

const now = 1_800_000_000;
const text = (motion: JobMotion, fields: Partial<JobProgress> = {}): string =>
  motionText(
    {
      motion,
      since: now - 180,
      step: 400,
      stepAt: now,
      stepsPerMinute: 90,
      loss: null,
      checkpoint: null,
      ranks: 4,
      world: 4,
      heldUpBy: null,
      ...fields,
    },
    now,
  );
const held = { node: "gpu-1", pid: 7, gpu: 0, why: "is stopped", more: 0 };

it("summarizes a job's progress, and the duration and cause of a stall", () => {
  expect(text("moving", { since: null })).toBe("step 400, 90 steps/min");
  expect(text("moving", { stepsPerMinute: null })).toBe("step 400");
  expect(text("stuck", { heldUpBy: { ...held, rank: 2 } })).toBe("stuck for 3 min: rank 2 is stopped");
  expect(text("may_be_stuck", { heldUpBy: { ...held, rank: null } })).toBe(
    "may be stuck for 3 min: process 7 is stopped",
  );
  expect(text("stuck")).toBe("stuck for 3 min: no stalled rank identified");
  expect(text("checkpoint")).toBe("saving a checkpoint for 3 min");
  expect(text("unknown", { since: null })).toBe("progress not reported");
});

it("formats the rate, and omits an unknown one", () => {
  expect([rateText(11.33), rateText(126), rateText(null)]).toEqual(["11.3 steps/min", "126 steps/min", ""]);
});

it("reports a node's progress by its slowest rank, and nothing if no rank reports it", () => {
  const job = { kind: "slurm", id: "4711" } as const;
  const rankAt = (step: number, stepSeconds: number) => ({ progress: { step, stepSeconds, loss: 1.934 } });
  const run = {
    ...job,
    ranks: [rankAt(401, 0.4), rankAt(400, 0.5), { progress: null }],
  } as unknown as NodeRun;
  expect(runText([run], job)).toBe("step 400, 120 steps/min, loss 1.93");
  expect(runText([run], { ...job, id: "4712" })).toBe("");
});

it("replaces the rate with the last step's age once the next step is overdue", () => {
  const job = { kind: "slurm", id: "4711" } as const;
  const textAt = (seenAt: number): string =>
    runText(
      [
        {
          ...job,
          seenAt,
          ranks: [{ progress: { step: 4, stepSeconds: 20, stepAt: 0 } }],
        } as unknown as NodeRun,
      ],
      job,
    );
  expect([textAt(50), textAt(180)]).toEqual(["step 4, 3 steps/min", "step 4, 3 min ago"]);
});
