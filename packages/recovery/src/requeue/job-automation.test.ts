import type { Alert } from "@ringrift/protocol";
import type { RequeueIntent } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { type Decision, notice } from "./decide-requeue.ts";
import { type JobAutomationFacts, jobAutomation } from "./job-automation.ts";
import type { WatchedJob } from "./watched-jobs.ts";

const alert = { ageSeconds: 100, firedAtAge: 60, goneSeconds: null } as Alert;
const scheduled: Decision = { state: "scheduled", reason: "", text: "", advice: [] };
const facts: JobAutomationFacts = {
  ...{ mode: "act", isPaused: false, intent: undefined, hang: "confirmed", watched: undefined },
  ...{ graceSeconds: 300, leadsForSeconds: 5000, nowSeconds: 1000, wallSeconds: 1000 },
};

const watched = (decision: Decision | undefined, seconds: number = 10): Partial<JobAutomationFacts> => ({
  watched: { candidate: { kind: "hang" }, decision, steadySince: 1000 - seconds } as WatchedJob,
});
const requeued = (stage: RequeueIntent["stage"], seconds: number): Partial<JobAutomationFacts> => ({
  intent: { stage, at: 1000 - seconds, number: 1, limit: 3, exclude: null, hasNoHold: true } as RequeueIntent,
});

it.each<[string, Partial<JobAutomationFacts>, boolean, RegExp]>([
  ["a scheduled restart", watched(scheduled), true, /within 5 min.*automation pause/],
  ["a job that has not been read yet", watched(undefined), true, /Checking/],
  [
    "a slow response",
    watched(notice("waiting", { reason: "slow_scheduler" }), 380),
    true,
    /will be restarted/,
  ],
  ["a requeued job, even during a pause", { ...requeued("held", 20), isPaused: true }, true, /Requeued/],
  ["a job that cannot be read", watched(undefined, 80), false, /overdue/],
  ["a restart that does not happen", watched(scheduled, 480), false, /overdue/],
  [
    "a Slurm that stays slow",
    watched(notice("waiting", { reason: "slow_scheduler" }), 480),
    false,
    /overdue/,
  ],
  ["a job without consent", watched("ignore"), false, /not opted in/],
  ["a refusal", watched(notice("refused", { reason: "truncates" })), false, /overwrite its output/],
  ["the cluster's limit", watched(notice("waiting", { reason: "cluster_limit" })), false, /limit of 5/],
  ["a pause", { ...watched(scheduled), isPaused: true }, false, /paused/],
  ["an unconfirmed hang", { hang: "suspected" }, false, /instrumentation/],
  ["a job whose processes do not exit", requeued("held", 300), false, /stalled/],
  ["a requeue with a late response", requeued("planned", 170), true, /being restarted/],
  ["a requeue without a response", requeued("planned", 180), false, /overdue/],
  ["an unconfirmed requeue during a pause", { ...requeued("planned", 5), isPaused: true }, false, /paused/],
])("tells whether automation is handling %s", (_, change, isHandling, text) => {
  expect(jobAutomation(alert, { ...facts, ...change })).toMatchObject({
    isHandling,
    text: expect.stringMatching(text),
  });
});

it("gives a new leader time to read a job whose alert is old", () => {
  const old = { ...alert, ageSeconds: 400 };
  expect(jobAutomation(old, { ...facts, leadsForSeconds: 5 })).toMatchObject({ isHandling: true });
  expect(jobAutomation(old, facts)).toMatchObject({ isHandling: false });
});

it("adds up the delays before and during a requeue", () => {
  const late = { ...alert, ageSeconds: 60 + 480 };
  expect(jobAutomation(late, { ...facts, ...requeued("planned", 20) })).toMatchObject({ isHandling: false });
});

it("has no verdict unless restarts are enabled, and keeps the last one while a job exits", () => {
  expect(jobAutomation(alert, { ...facts, mode: "advise" })).toBeUndefined();
  expect(jobAutomation(alert, { ...facts, hang: "over" })).toBe("unchanged");
});
