import type { RunningJob } from "@ringrift/jobs";
import { expect, it } from "vitest";
import type { StoredJob } from "../history/job-records.ts";
import { jobFacts, track } from "./job-facts.test.kit.ts";
import { jobResolution } from "./job-resolution.ts";

/** Two ranks that started at 0 and have just made a step. The problem began at 100, and it is now 300. */
function running(judged: object = {}, second: object = {}, startedAt = 0): RunningJob {
  const rank = { process: "running", isHeard: true, progress: null };
  const run = { startedAt, ranks: [rank, { ...rank, ...second }] };
  return {
    owner: { kind: "slurm" },
    run,
    judged: { motion: "moving", stepAt: 299, loss: 1, ...judged },
  } as never;
}

const attempt = (failed: boolean | null, fields: Partial<StoredJob> = {}, startedAt = 0): StoredJob =>
  ({
    job: {
      failed,
      startedAt,
      endedAt: startedAt + 200,
      nodes: [],
      why: "rank 1 hung",
      diagnosis: { verdict: "job", advice: [] },
    },
    ...fields,
  }) as never;

it.each([
  ["further steps", "job_stuck", running(), [], "recovered"],
  ["activity without steps", "job_stuck", running({ stepAt: 100 }), [], "recovered?"],
  ["a crashed rank", "job_stuck", running({}, { end: "KeyError" }), [], "removed?"],
  ["a silent node", "job_stuck", running({}, { isHeard: false }), [], "removed?"],
  ["a hang that a node fault now explains", "job_stuck", running({ motion: "stuck" }), [], "removed"],
  ["a loss that is still NaN", "loss_invalid", running({ loss: "NaN" }), [], "removed"],
  ["a log that is no longer read", "loss_invalid", running({ loss: null }), [], "removed?"],
  ["a return to the usual speed", "job_slow", { ...running(), recoveredAt: 290 }, [], "recovered"],
  [
    "a lost baseline after an earlier recovery",
    "job_slow",
    { ...running(), recoveredAt: 50 },
    [],
    "removed?",
  ],
  ["no job and no record", "job_stuck", undefined, [], "ended?"],
  ["a failure", "loss_invalid", undefined, [attempt(true)], "failed"],
  [
    "a failure beside another run",
    "job_stuck",
    running(),
    [{ job: { ...attempt(true).job, kind: "user" } } as StoredJob],
    "failed",
  ],
  [
    "a failure before another program",
    "job_stuck",
    { ...running({}, {}, 250), command: "python eval.py" },
    [attempt(true, { command: "python train.py" })],
    "failed",
  ],
  [
    "a requeue that is pending",
    "job_stuck",
    undefined,
    [{ job: { ...attempt(true).job, isRequeued: true } } as StoredJob],
    "restarted",
  ],
  ["new ranks after an unknown end", "job_stuck", running({}, {}, 250), [attempt(null)], "restarted?"],
  ["new ranks", "job_stuck", running({}, {}, 250), [attempt(true)], "restarted"],
  ["a restart that completed", "job_stuck", undefined, [attempt(false, {}, 250), attempt(true)], "restarted"],
  ["progress after a crash loop", "job_crash_loop", running({}, {}, 250), [attempt(true)], "recovered"],
  [
    "another start of a crash loop",
    "job_crash_loop",
    running({ motion: "starting" }, {}, 250),
    [attempt(true)],
    "restarted",
  ],
])("judges %s", (_, kind, job, attempts, expected) => {
  const facts = jobFacts({ running: job, records: attempts.toReversed() });
  const { resolution, resolutionReason, isProvisional } = jobResolution(
    { kind, subject: "job:slurm:5", since: 100 },
    track(facts),
    facts,
  );
  expect(resolution + (isProvisional ? "?" : "")).toBe(expected);
  expect(resolutionReason.endsWith("Verdict: job. Cause: rank 1 hung.")).toBe(
    /failed|restarted/.test(expected),
  );
});
