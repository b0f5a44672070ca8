import { jobAdvice } from "@ringrift/jobs/test-kit";
import { type JobAdviceState, planJobAdvice } from "@ringrift/presentation/internal";
import {
  type AdviceStep,
  createFault,
  type JobDetail,
  type OpenFault,
  type PastJobList,
} from "@ringrift/protocol";
import type { JobOutcome, RequeueRecord } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { now } from "../../sim/index.ts";
import { ownerFailure, ownerProblem } from "../notifications/owner-events.ts";
import { type Change, earlierRecord, RequeueScene, secondRank, set } from "./server-requeues.test.kit.ts";

type Decision = Pick<RequeueRecord, "state" | "reason"> | null;

/** Whether a manual restart may be advised to the operator of a running job, to its owner, and after it has ended. */
const decisions: readonly (readonly [Decision, operator: boolean, owner: boolean, ended: boolean])[] = [
  [null, true, true, true],
  [{ state: "refused", reason: "job_limit" }, true, true, true],
  [{ state: "waiting", reason: "paused" }, true, false, false],
  [{ state: "refused", reason: "chain" }, false, false, false],
  [{ state: "held", reason: "" }, false, false, false],
  [{ state: "released", reason: "" }, false, false, false],
];
const recipient = { user: "alice", mayRead: false };

/** Slurm does not list the job, so only the test makes decisions about it. */
async function createScene(): Promise<RequeueScene> {
  const scene = await RequeueScene.create();
  scene.slurm.read = async () => null;
  return scene;
}

function decide(scene: RequeueScene, decision: Decision): RequeueRecord | null {
  const record = {
    ...earlierRecord("waiting", now()),
    startedAt: scene.queued.startedAt ?? 0,
    since: scene.stuckAt,
  };
  return decision && scene.server.overview.jobTracker.requeues.add({ ...record, ...decision });
}

function nextOf(steps: readonly AdviceStep[]): AdviceStep {
  const next = steps.filter(({ isNext }) => isNext);
  expect(next).toHaveLength(1);
  return next[0] as AdviceStep;
}

const hasRestart = (steps: readonly AdviceStep[]): boolean =>
  steps.some(({ type }) => type === "restart_job");

function expectOwnerPlan(owner: readonly AdviceStep[], operator: readonly AdviceStep[]): void {
  expect(owner.filter(({ audience }) => audience !== "owner")).toEqual([]);
  const next = nextOf(operator);
  if (next.audience === "owner") expect(nextOf(owner)).toEqual(next);
  else nextOf(owner);
}

function expectTextIgnored(steps: readonly AdviceStep[], state: JobAdviceState): void {
  const hidden = steps.map((step) => ({ ...step, text: "TEXT", command: step.command && "COMMAND" }));
  for (const audience of ["owner", "operator"] as const) {
    const selection = (all: readonly AdviceStep[]): unknown =>
      planJobAdvice(all, state, audience).map(({ text, command, ...step }) => step);
    expect(selection(hidden)).toEqual(selection(steps));
  }
}

const withProgress = (fields: object): Change =>
  secondRank((scene) => ({ progress: { ...scene.stuckRank().progress, ...fields } }));

describe.each<[string, Change]>([
  ["no stalled rank", secondRank(() => ({}))],
  ["a blocked data loader", withProgress({ phase: "data" })],
  ["an invalid loss", withProgress({ phase: "data", loss: "NaN" })],
  ["uneven batches", withProgress({ phase: "done" })],
  ["a stopped rank", secondRank(() => ({ process: "stopped" }))],
  ["a rank in D state", secondRank(() => ({ process: "disk_wait" }))],
  ["an exited rank", secondRank(() => ({ process: "ended" }))],
  ["a missing rank", set({ run: { world: 2 } })],
])("a stuck job with %s", (_, change) => {
  // A scheduled restart applies only while the job is stuck.
  it.each<(typeof decisions)[number]>([
    ...decisions,
    [{ state: "scheduled", reason: "" }, false, false, true],
  ])("has one safe next step everywhere after the decision %j", async (given, operator, owner) => {
    const scene = await createScene();
    const { overview } = scene.server;
    change(scene);
    await scene.pass(300);
    const before = overview.job("7")?.advice ?? [];
    const decision = decide(scene, given);
    await scene.pass(20);
    const { advice } = (await scene.server.request("GET", "jobs/7")) as unknown as JobDetail;
    const [alert] = overview.alerts()?.filter(({ kind }) => kind === "job_stuck") ?? [];
    const [job] = overview.jobTracker.snapshot().atRisk();
    if (alert === undefined || job === undefined) throw new Error("The job is not stuck.");
    const email = ownerProblem(job, { ...alert, ageSeconds: 0 } as never, undefined, recipient, now()).event
      .advice;

    const { text, command } = nextOf(advice);
    expect(alert.action).toBe(command === null ? text : `${text.slice(0, -1)}: \`${command}\``);
    expectOwnerPlan(email, advice);
    expect([nextOf(advice).type, nextOf(email).type]).not.toContain("restart_job");
    expect(hasRestart(advice)).toBe(operator && hasRestart(before));
    if (!owner) expect(hasRestart(email)).toBe(false);
    expectTextIgnored(jobAdvice(job.owner, job.judged, job.run.ranks, job.requeue), {
      isRunning: true,
      decision,
    });
  });
});

const logged = (rule: string): Partial<JobOutcome> => ({
  faults: [],
  logs: [[{ rule, line: 1, rank: 0, severity: "fatal" }]],
});

async function lastAdvice(scene: RequeueScene, query: string = ""): Promise<readonly AdviceStep[]> {
  const { jobs } = (await scene.server.request("GET", `past-jobs${query}`)) as unknown as PastJobList;
  return jobs.find(({ failed }) => failed)?.diagnosis?.advice ?? [];
}

describe.each<[string, Partial<JobOutcome>]>([
  ["node", {}],
  ["job", logged("gpu_oom")],
  ["job", { ...logged("gpu_oom"), loss: "NaN" }],
  ["storage", logged("disk_full")],
  ["network", logged("ib_retry_exceeded")],
  ["scheduler", { faults: [], scheduler: { state: "timeout" } }],
  ["unknown", { faults: [] }],
])("a failure with the verdict %s", (verdict, outcome) => {
  it.each([...decisions.map((row) => [row[0], false, row[3]] as const), [null, true, false] as const])(
    "has one safe next step everywhere after the decision %j (later attempt: %s)",
    async (given, hasLaterAttempt, mayRestart) => {
      const scene = await createScene();
      scene.fail(outcome);
      await scene.pass(20);
      const decision = decide(scene, given);
      if (hasLaterAttempt) scene.relaunch();
      await scene.pass(20);
      const [attempt] = scene.server.overview.jobTracker.snapshot().failures(0);
      const stored = attempt?.record;
      if (attempt === undefined || stored?.job.diagnosis === undefined)
        throw new Error("The job has not failed.");
      const state = { isRunning: false, decision, hasLaterAttempt };
      const advice = await lastAdvice(scene);
      const email = ownerFailure(attempt, recipient, now()).event.advice;

      expect(stored.job.diagnosis.verdict).toBe(verdict);
      expectOwnerPlan(email, advice);
      expect(hasRestart(advice)).toBe(mayRestart && hasRestart(stored.job.diagnosis.advice));
      if (!mayRestart) expect(hasRestart(email)).toBe(false);
      expectTextIgnored(stored.job.diagnosis.advice, state);
    },
  );
});

it("advises no resubmission after a later attempt that the filter hides", async () => {
  const scene = await createScene();
  scene.fail();
  await scene.pass(100);
  scene.relaunch();
  await scene.pass(100);
  scene.fail({ failed: false, faults: [], scheduler: { state: "completed" } });
  await scene.pass(20);
  expect((await lastAdvice(scene, "?failed=true")).map(({ type }) => type)).toEqual(["task", "wait"]);
});

const preempted = { faults: [], scheduler: null, logs: [[{ rule: "preempted", line: 1, rank: null }]] };

it.each([
  ["it was requeued", { ...preempted, isRequeued: true }, "restarted", "job 7 was requeued"],
  ["its state is unknown", preempted, "ended", "job 7 was preempted"],
])("does not announce a preempted job as failed if %s", async (_, outcome, type, summary) => {
  const scene = await createScene();
  scene.fail(outcome);
  await scene.pass(20);
  const failures = scene.server.overview.jobTracker.snapshot().failures(0);
  expect(failures.map((attempt) => ownerFailure(attempt, recipient, now()).event)).toMatchObject([
    { type, summary: expect.stringContaining(summary) },
  ]);
});

it.each([
  ["its output", { logs: [[{ rule: "requeued", line: 1, rank: null }]] }],
  ["its agent", { isRequeued: true }],
])("advises no resubmission of a job that Slurm has requeued, according to %s", async (_, outcome) => {
  const scene = await createScene();
  scene.fail(outcome);
  await scene.pass(20);
  expect((await lastAdvice(scene)).map(({ type }) => type)).toEqual(["task", "wait"]);
});

const crashed = { faults: [], nodeLoss: "down", confirmedLoss: "gone", failed: null } as const;

it.each<[string, Partial<JobOutcome>]>([
  ["a crash", crashed],
  ["a GPU fault", {}],
  ["a port error", logged("ib_port_error")],
])("after %s, advises resubmitting only once Slurm has ended the job", async (_, outcome) => {
  const scene = await createScene();
  const times = { firstExitAt: now(), endedAt: now(), lastSeenAt: now() };
  const adviceAfter = async (scheduler: JobOutcome["scheduler"]): Promise<string[]> => {
    scene.fail({ ...times, ...outcome, scheduler });
    await scene.pass(20);
    const emails = scene.server.overview.jobTracker.snapshot().failures(0);
    const plans = emails.map((attempt) => ownerFailure(attempt, recipient, now()).event.advice);
    return [await lastAdvice(scene), ...plans].map((plan) => JSON.stringify(plan));
  };
  const before = await adviceAfter(null);
  expect(before).toEqual(Array(2).fill(expect.stringContaining("squeue --jobs=7")));
  expect(before.join()).not.toMatch(/resubmit/i);
  expect(await adviceAfter({ state: "failed" })).toEqual(Array(2).fill(expect.stringMatching(/resubmit/i)));
});

it("advises no resubmission while the leader is deciding on a restart", async () => {
  const scene = await RequeueScene.create();
  scene.fail();
  scene.change({ state: "completing" });
  await scene.pass(20);
  expect(hasRestart(await lastAdvice(scene))).toBe(false);
  scene.change({ state: "failed", comment: "" });
  await scene.pass(20);
  expect(hasRestart(await lastAdvice(scene))).toBe(true);
});

it.each<[string, Partial<JobOutcome>, OpenFault[], string]>([
  ["is still faulty", {}, [{ ...createFault("gpu_lost", "gpu:1", "Xid 79"), ageSeconds: 0 }], "gpu-2,gpu-1"],
  ["has been repaired", {}, [], "gpu-1"],
  ["was blamed only by the output", logged("gpu_ecc"), [], "gpu-2,gpu-1"],
])("excludes the node of an earlier attempt or not if it %s", async (_, first, faults, nodes) => {
  const scene = await createScene();
  scene.peers = { "gpu-2": faults };
  scene.fail({ ...first, nodeId: "gpu-2" });
  await scene.pass(100);
  scene.relaunch();
  await scene.pass(100);
  scene.fail();
  await scene.pass(20);
  expect(nextOf(await lastAdvice(scene)).text).toBe(`Resubmit with \`--exclude=${nodes}\`.`);
});

it("advises cordoning a pod's node only while it is in service and suspect", async () => {
  const scene = await createScene();
  const { overview } = scene.server;
  scene.fail({ job: { kind: "kubernetes", id: "ml/train", name: "ml/train", user: null } });
  await scene.pass(20);
  const nextWith = async (recovery: object): Promise<AdviceStep> => {
    overview.setRecovery(
      { ...overview.recovery(), drains: [], schedulable: [], repairs: [], ...recovery },
      [],
    );
    return nextOf((await overview.pastJobs()).jobs[0]?.diagnosis?.advice ?? []);
  };
  const node = "gpu-1";
  expect(await nextWith({})).toMatchObject({ type: "drain", command: "ringrift drain gpu-1" });
  expect(await nextWith({})).not.toHaveProperty("nodes");
  expect(await nextWith({ remedies: { repairable: [] }, schedulable: [{ node }] })).toMatchObject({
    nodes: [node],
  });
  expect(await nextWith({ drains: [{ node }] })).toMatchObject({ type: "restart_job" });
  expect(await nextWith({ repairs: [{ node, state: "running", steps: [] }] })).toMatchObject({
    type: "restart_job",
  });
  await nextWith({});
  await scene.pass(3700, 100);
  expect(await nextWith({})).toMatchObject({ type: "restart_job" });
});
