import type { OwnerEvent, OwnerState, Resolution } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import type { Message } from "../message.ts";
import { ownerMessage } from "./owner-message.ts";
import { type OwnerFacts, type OwnerFailure, stepOwners } from "./step-owners.ts";

const start = 1_800_000_000;

function failure(
  job: string,
  second: number,
  fields: Partial<OwnerEvent> = {},
  user = "alice",
): OwnerFailure {
  const at = start + second;
  const event: OwnerEvent = {
    type: "failed",
    job,
    name: "",
    at,
    summary: `job ${job} failed`,
    cause: "bug",
    details: [],
    advice: [],
    ...fields,
  };
  return {
    user,
    subject: `job:slurm:${job}`,
    run: "",
    startedAt: at - 10,
    isDistributed: false,
    isSettled: true,
    event,
  };
}

/** The delivered messages, each with its second. */
function run(seconds: number, factsAt: (second: number) => Partial<OwnerFacts>, stepSeconds = 10) {
  const sent: (Message & { second: number })[] = [];
  let state: OwnerState | undefined;
  for (let second = 0; second <= seconds; second += stepSeconds) {
    const now = start + second;
    const { failures = [], ...facts } = factsAt(second);
    const ended = failures.filter(({ event }) => event.at <= now);
    state = stepOwners(state, { problems: [], resolutionOf: () => null, ...facts, failures: ended }, now);
    const context = { cluster: "prod", pageUrl: null, timeZone: "UTC", wallSeconds: now, isRepeat: false };
    for (const { user, outgoing } of state.queues)
      if (outgoing) sent.push({ ...ownerMessage(user, outgoing, context), second });
    state = { ...state, queues: state.queues.map((queue) => ({ ...queue, outgoing: null })) };
  }
  const count = sent.flatMap(({ events = [] }) => events).reduce((sum, event) => sum + event.count, 0);
  return { sent, state, count, titles: sent.map(({ title }) => title) };
}

it("summarizes an array in one notification, without delaying or mixing in another user's failure", () => {
  const tasks = Array.from({ length: 5000 }, (_, task) =>
    failure(`7_${task}`, 1 + task / 25, { array: "7" }),
  );
  const { sent, state } = run(400, () => ({ failures: [...tasks, failure("8", 30, {}, "bob")] }), 20);
  expect(sent.map(({ source, title, second }) => [source.user, title, second])).toEqual([
    ["bob", "FAILED prod: job 8 failed", 60],
    ["alice", "FAILED prod: job array 7: 5,000 tasks failed", 280],
  ]);
  expect(sent[1]?.lines[0]).toContain("7_9 and 4,990 more");
  expect(state?.queues[0]?.seen).toHaveLength(1000);
});

it.each([
  ["array", { array: "7" }, 5],
  ["sweep", {}, 7],
])("counts every failure of a slow %s in a few notifications", (_, fields, messages) => {
  const failures = Array.from({ length: 100 }, (_, index) => failure(`${index}`, 1 + index * 300, fields));
  const { sent, count } = run(60_000, () => ({ failures }), 100);
  expect([sent.length, count]).toEqual([messages, 100]);
});

it("limits notifications and their length even if every failure has another cause", () => {
  const failures = Array.from({ length: 60 }, (_, index) =>
    failure(`${index}`, 1 + index * 50, { cause: `${index}` }),
  );
  const { sent, count } = run(4000, () => ({ failures }));
  expect([sent.length, count, sent.at(-1)?.events?.length]).toEqual([11, 60, 10]);
  expect(sent.at(-1)?.lines.join()).toContain("41 jobs failed for various reasons");
});

it("notifies a late record once, a revised one never again, and none from before the receiver was added", () => {
  const first = failure("1", 100);
  const revised = { ...failure("1", 130), startedAt: first.startedAt - 20, isDistributed: true };
  const { titles } = run(2000, (second) => ({
    failures: second < 1000 ? [failure("0", -5), first] : [revised, failure("2", 50)],
  }));
  expect(titles).toEqual(["FAILED prod: job 1 failed", "FAILED prod: job 2 failed"]);
});

it("forgets a user after a day", () => {
  const { state, count } = run(90_000, () => ({ failures: [failure("1", 1)] }), 1000);
  expect([count, state?.queues]).toEqual([1, []]);
});

const hang = failure("5", 0, { type: "hang", summary: "job 5 is stuck" });
const recovered: Resolution = { resolution: "recovered", resolutionReason: "The job resumed." };

it("reports a hang promptly while the user's array keeps failing", () => {
  const failures = Array.from({ length: 100 }, (_, task) => failure(`7_${task}`, task * 5, { array: "7" }));
  const { sent } = run(200, (second) => ({ failures, problems: second >= 100 ? [hang] : [] }));
  expect(sent).toMatchObject([{ second: 120, title: expect.stringContaining("1 job is stuck") }]);
});

it("does not report a job as resumed once its failure is known", () => {
  const { titles } = run(400, (second) => ({
    problems: second < 100 ? [hang] : [],
    failures: [{ ...failure("5", 105), startedAt: start - 50, isSettled: second > 200 }],
    resolutionOf: () => recovered,
  }));
  expect(titles).toEqual(["STUCK prod: job 5 is stuck", "FAILED prod: job 5 failed"]);
});

it("reports a second hang of a job that was restarted before the first one was closed", () => {
  const second = failure("5", 110, { type: "hang", summary: "job 5 is stuck again" });
  const { titles } = run(400, (at) => ({
    problems: at < 100 ? [hang] : at >= 170 ? [second] : [],
    failures: [{ ...failure("5", 100, { type: "restarted" }), startedAt: start - 50, isSettled: at >= 180 }],
  }));
  expect(titles).toEqual(["STUCK prod: job 5 is stuck", "STUCK prod: job 5 is stuck again"]);
});

it("keeps a job's text inert", () => {
  const text = "x\r\nBcc: a@b.example @here https://evil.example";
  const { sent } = run(60, () => ({
    failures: [failure("1", 1, { name: text, summary: text, details: [text] })],
  }));
  expect(sent).toHaveLength(1);
  expect(JSON.stringify(sent)).not.toMatch(/\\n|\\r| @here|https:\/\//);
});

it("reports a crash loop once, without waiting for it to pause", () => {
  const failures = Array.from({ length: 50 }, (_, attempt) =>
    failure("5", 20 * attempt, { type: "crash_loop" }),
  );
  expect(run(1000, () => ({ failures })).sent).toMatchObject([{ second: 60 }]);
});

it("reports each automatic restart promptly, also of array tasks", () => {
  const failures = [1, 2, 3, 4].map((task) =>
    failure(`7_${task}`, 200 * task, { type: "requeued", array: "7" }),
  );
  expect(run(1000, () => ({ failures })).sent.map(({ second }) => second)).toEqual([260, 460, 660, 860]);
});

it("keeps a failure's diagnosis when a refused restart follows it", () => {
  const refusal = failure("7", 12, { type: "not_requeued", details: ["It has a dependent"] });
  const failures = [failure("7", 10, { details: ["Xid 48"] }), { ...refusal, subject: "requeue:7" }];
  const { sent, titles } = run(200, () => ({ failures }));
  expect(titles).toEqual(["FAILED prod: job 7 failed"]);
  expect(sent[0]?.lines.join()).toMatch(/Xid 48.*It has a dependent/);
});

it("announces a restart within a minute while further jobs hang, without advising a manual one", () => {
  const hang = failure("0", 0, {
    type: "hang",
    advice: [{ text: "Restart it.", command: "scontrol requeue 0" }],
  });
  const failures = Array.from({ length: 30 }, (_, job) =>
    failure(`${job}`, 10 * job, { type: "requeue_scheduled" }),
  );
  const [first] = run(100, () => ({ failures, problems: [hang] })).sent;
  expect(first?.second).toBe(60);
  expect(first?.lines.join()).not.toContain("scontrol");
});

it.each([
  [false, 1],
  [true, 0],
])("a failure that was muted (%s) is not notified later", (isMuted, count) => {
  const failures = (second: number): OwnerFailure[] => [
    { ...failure("5", 1), isMuted: isMuted && second < 50 },
  ];
  expect(run(200, (second) => ({ failures: failures(second) })).count).toBe(count);
});

it("does not report a job as resumed while its failure is being diagnosed", () => {
  const failed = failure("5", 60);
  const hang = { ...failed, event: { ...failed.event, type: "hang" as const, at: start + 55 } };
  const { sent } = run(400, (second) => ({
    problems: second < 60 ? [hang] : [],
    failures: [{ ...failed, isSettled: second >= 300 }],
    resolutionOf: () => ({ resolution: "recovered", resolutionReason: "It resumed." }),
  }));
  expect(sent.flatMap(({ events = [] }) => events.map(({ type }) => type))).toEqual(["hang", "failed"]);
});
