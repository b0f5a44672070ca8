import type { JobProgress, JobRow, PastJob } from "@ringrift/protocol";
import type { RequeueRecord } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { attemptTimeline, type TimelineAttempt } from "./attempt-timeline.ts";
import { hasCurrentDecision, timelineEntries } from "./timeline-entries.ts";

const now = 6000;
const job = { kind: "slurm", id: "7", name: "llama", user: "ada" } as const;
const checkpoint = { step: 80, at: 4100 };
const hung: PastJob = {
  ...job,
  startedAt: 1000,
  endedAt: 5000,
  hungSince: 4640,
  nodes: ["gpu-10", "gpu-9"],
  gpus: 16,
  failed: true,
  why: "hung",
  step: 90,
  loss: 2,
  checkpoint,
  lostGpuHours: 4,
};
const second: JobRow = {
  ...job,
  command: "",
  startedAt: 5030,
  endedAt: null,
  gpus: 16,
  memoryBytes: null,
  nodes: [],
  progress: null,
  restarts: 1,
};
const progress = { motion: "stuck", since: 4640, checkpoint, loss: 2, heldUpBy: null } as JobProgress;
const stuck: JobRow = { ...second, startedAt: 1000, restarts: undefined, progress };
const released: RequeueRecord = {
  job,
  attempt: 0,
  startedAt: 1001,
  since: 4640,
  cause: "a hang",
  exclude: null,
  checkpointAt: 4100,
  at: 5010,
  state: "released",
  reason: "",
  text: "Requeued.",
  advice: [],
};

const timeline = (
  ended: PastJob[],
  running: JobRow | null,
  ...records: RequeueRecord[]
): readonly TimelineAttempt[] => attemptTimeline({ ended, running, records }, now);
const titles = (attempts: readonly TimelineAttempt[]): string[] =>
  timelineEntries(attempts, now, String).map(({ title }) => title);
const facts = (attempts: readonly TimelineAttempt[]): Record<string, string> =>
  Object.fromEntries(timelineEntries(attempts, now, String)[0]?.facts ?? []);

it("splits the lost GPU-hours into work and time stuck, and adds the wait", () => {
  const attempts = timeline([hung], second, released);
  expect(titles(attempts)).toEqual(["Attempt 1: failed", "Attempt 2: running"]);
  expect(facts(attempts)).toMatchObject({
    Nodes: "gpu-9, gpu-10",
    "Time lost": "9 min of unsaved work and 6 min stuck (4 GPU-hours), then 30 s until the next attempt",
    Decision: "Requeued.",
  });
});

it.each<[string, Partial<PastJob>, number, number]>([
  ["an earlier attempt's checkpoint", { startedAt: 4550, lostGpuHours: 2 }, 90, 360],
  ["a checkpoint after the last step", { hungSince: 4000 }, 0, 900],
  ["a checkpoint after an invalid loss", { loss: "NaN", lostGpuHours: 8 }, 1440, 360],
])("agrees with lostGpuHours for %s", (_, change, workSeconds, stuckSeconds) => {
  expect(timeline([{ ...hung, ...change }], null)[0]?.lost).toEqual({
    workSeconds,
    stuckSeconds,
    gpuHours: (16 * (workSeconds + stuckSeconds)) / 3600,
  });
});

it("does not show unknown times as zero", () => {
  const attempts = timeline([{ ...hung, checkpoint: null, lostGpuHours: null }], {
    ...second,
    startedAt: null,
  });
  expect(facts(attempts)["Time lost"]).toBe(
    "an unknown amount of unsaved work and 6 min stuck, then an unknown time until the next attempt",
  );
});

it("counts no wait before an unrelated launch", () => {
  expect(timeline([hung], { ...second, restarts: undefined })[0]?.lost).not.toHaveProperty("waitSeconds");
});

it("follows a restart from the decision to the queue", () => {
  expect(titles(timeline([], stuck))).toEqual([]);
  expect(facts(timeline([], stuck, { ...released, state: "scheduled" }))).toMatchObject({
    "Time at risk": "9 min of unsaved work and 23 min stuck",
  });
  expect(titles(timeline([], stuck, { ...released, state: "held" }))).toEqual(["Attempt 1: stuck"]);
  for (const stale of [stuck, null])
    expect(titles(timeline([hung], stale, released))).toEqual([
      "Attempt 1: failed",
      "Attempt 2: not seen yet",
    ]);
});

it("never attributes a decision to a neighbor of an unrecorded attempt", () => {
  expect(timeline([], second, released)).toMatchObject([{ cause: "a hang" }, { decision: null }]);
  const later = { ...released, startedAt: 5002, since: 5500 };
  expect(timeline([hung], null, later)).toMatchObject([{ decision: null }, { state: "interrupted" }]);
});

it("does not call an attempt running if none of its ranks is seen", () => {
  expect(timeline([], { ...second, progress: { ...progress, motion: "unknown", ranks: 0 } })[0]?.state).toBe(
    "unknown",
  );
});

it("treats a decision as outdated once the job resumes", () => {
  const refused = { ...released, state: "refused" } as const;
  expect(hasCurrentDecision(timeline([], stuck, refused))).toBe(true);
  expect(hasCurrentDecision(timeline([], { ...stuck, progress: null }, refused))).toBe(false);
});

it("counts the attempts that a truncated history omits", () => {
  expect(titles(timeline([{ ...hung, restarts: 60 }], null))).toEqual(["Attempt 61: failed"]);
});
