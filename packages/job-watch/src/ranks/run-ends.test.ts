import { createFault } from "@ringrift/protocol";
import { eventSchemas, type LogFinding } from "@ringrift/protocol/internal";
import type { JobEnd, UnknownEnd } from "@ringrift/scheduler/internal/job-ends";
import { expect, it } from "vitest";
import { endedRank, type KnownRank, seenRank } from "./known-rank.ts";
import { now, readingOf, statusAt } from "./rank.test.kit.ts";
import { RunEnds } from "./run-ends.ts";

const completed = { failed: false, reason: "Slurm: completed", scheduler: { state: "completed" } } as const;
const cancelled = {
  failed: null,
  reason: "Slurm: cancelled, signal 15",
  scheduler: { state: "cancelled" },
} as const;
const cuda = "RuntimeError: CUDA error: device-side assert triggered";
const running = seenRank(undefined, readingOf(0, { status: statusAt(40) }), undefined, now);

/** @param text How it said that it ended; null for not at all. */
const goneRank = (text: string | null): KnownRank =>
  endedRank(running, statusAt(40, { end: text === null ? null : { at: now, text } }), now);

const healthy = { faults: [], gpuErrors: [], oomKills: [] };
const never = new AbortController().signal;
const exitOf = (rank: KnownRank, logs: LogFinding[][] = []) =>
  ({ group: [rank], hasRestarted: false, output: { status: "read", logs } }) as const;

/** What is told within an hour, with its second, where Slurm says one thing and from a second on another. */
async function told(
  text: string | null,
  first: JobEnd | UnknownEnd,
  from = 0,
  then = first,
  others: KnownRank[] = [],
) {
  const found: unknown[] = [];
  let second = 0;
  let asked = 0;
  const ends = new RunEnds(async () => {
    asked += 1;
    return second < from ? first : then;
  });
  ends.add(exitOf(goneRank(text)), now);
  for (; second < 3600; second += 5)
    for (const { failed, reason, first } of (
      await ends.take(second === 0 ? [] : others, healthy, now + second, never)
    ).ended)
      found.push([second, failed, reason, first?.how]);
  expect(asked).toBeLessThan(50);
  return found;
}

it("a run that crashed has failed, though its batch script ended well or a person cancelled it", async () => {
  expect(await told(cuda, completed)).toEqual([[0, true, completed.reason, cuda]]);
  expect(await told(cuda, cancelled)).toEqual([[0, true, cancelled.reason, cuda]]);
  expect(await told("", completed)).toEqual([[0, false, completed.reason, undefined]]);
});

it.each([null, "exit code 143", "KeyboardInterrupt", "SignalException: Process 7 got signal: 15"])(
  "a cancelled job whose rank ends with %s is no failure, and is told after its epilog",
  async (text) => {
    expect(await told(text, "ending", 20, cancelled)).toEqual([[20, null, cancelled.reason, undefined]]);
  },
);

it("where the batch script goes on, the end is told at once, and again only where Slurm knows more", async () => {
  const first = [0, false, undefined, undefined];
  const timeout = { failed: true, reason: "Slurm: timeout", scheduler: { state: "timeout" } } as const;
  expect(await told("", "running", 10, completed)).toEqual([first]);
  expect(await told("", "running", 10, timeout)).toEqual([first, [10, true, timeout.reason, undefined]]);
  expect(await told("", "running", 10, timeout, [running])).toEqual([first]);
});

it("an end waits about five minutes for a Slurm that never knows it, and for none where there is no Slurm", async () => {
  expect(await told(cuda, "ending")).toEqual([[expect.closeTo(340, -2), true, undefined, cuda]]);
  expect(await told(cuda, "none")).toEqual([[0, true, undefined, cuda]]);
});

it("an end that is held back is left to the next start of the agent", async () => {
  const ends = new RunEnds(async () => "ending");
  ends.add(exitOf(goneRank(null)), now);
  await ends.take([], healthy, now, never);
  expect(ends.held).toHaveLength(1);
});

/** An uninstrumented rank that used its GPU for 20 s. */
const brief = endedRank(
  seenRank(undefined, readingOf(0, { startedAt: now - 20 }), undefined, now),
  null,
  now,
);
const keyError: LogFinding = {
  rule: "exception",
  exception: "KeyError",
  line: 1,
  rank: 0,
  severity: "fatal",
};

async function recordsOf(
  exit: ReturnType<typeof exitOf>,
  said: JobEnd | UnknownEnd,
): Promise<Awaited<ReturnType<RunEnds["take"]>>> {
  const ends = new RunEnds(async () => said);
  ends.add(exit, now);
  return await ends.take([], healthy, now, never);
}

it("records that Slurm has requeued the job, but not in the event that older servers read strictly", async () => {
  const { outcomes, ended } = await recordsOf(exitOf(goneRank("exit code 143")), "requeued");
  expect(outcomes).toMatchObject([{ scheduler: null, isRequeued: true }]);
  expect(ended.map((end) => "isRequeued" in end)).toEqual([false]);
});

it("records a run of under a minute if it failed or was a whole Slurm job, and not otherwise", async () => {
  expect((await recordsOf(exitOf(brief, [[keyError]]), "none")).outcomes).toMatchObject([{ failed: true }]);
  expect((await recordsOf(exitOf(brief), completed)).outcomes).toMatchObject([{ failed: false }]);
  expect((await recordsOf(exitOf(brief), "running")).outcomes).toEqual([]);
});

it("believes a rank's clean exit over a traceback in its output", async () => {
  const { outcomes } = await recordsOf(exitOf(goneRank(""), [[keyError]]), completed);
  expect(outcomes).toMatchObject([{ failed: false, logs: [] }]);
});

it("derives an event that released servers accept, and keeps the record below their size limit", async () => {
  const task = { ...brief, owner: { ...brief.owner, arrayId: "4_1" } };
  const logs = Array.from({ length: 16 }, () => Array.from({ length: 12 }, () => keyError));
  const { ended, outcomes } = await recordsOf(exitOf(task, logs), completed);
  expect(eventSchemas.JOB_ENDED.parse({ ...ended[0], nodeId: "gpu-1" }).job).toEqual(brief.owner);
  expect(ended[0]?.reason).toMatch(/KeyError.*; Slurm: completed/);
  expect(outcomes[0]?.job.arrayId).toBe("4_1");
  expect(JSON.stringify(outcomes[0]).length).toBeLessThan(5000);
});

it("revises the record once when a check finds the fault late, without a second JOB_ENDED", async () => {
  const ends = new RunEnds(async () => "none");
  ends.add(exitOf(goneRank(null)), now);
  await ends.take([], healthy, now, never);
  const withLostGpu = (ageSeconds: number) => ({
    ...healthy,
    faults: [{ ...createFault("gpu_lost", "gpu:gpu-0", "GPU 0 is lost"), ageSeconds }],
  });
  expect(await ends.take([], withLostGpu(0), now + 30, never)).toMatchObject({
    outcomes: [{ faults: [{ kind: "gpu_lost", rank: 0 }] }],
    ended: [],
  });
  expect((await ends.take([], withLostGpu(5), now + 35, never)).outcomes).toEqual([]);
});

it("records a process that never used a GPU only if it failed, and not in place of the training before it", async () => {
  const script = { ...brief, gpus: [], startedAt: now - 3600 };
  expect((await recordsOf(exitOf(script), completed)).outcomes).toEqual([]);
  expect((await recordsOf(exitOf(script, [[keyError]]), completed)).outcomes).toHaveLength(1);
  let said: JobEnd | UnknownEnd = "running";
  const ends = new RunEnds(async () => said);
  ends.add(exitOf(goneRank(cuda)), now);
  await ends.take([], healthy, now, never);
  said = completed;
  // The script's exit is noticed only after Slurm has reported the end of the job.
  await ends.take([], healthy, now + 600, never);
  expect(ends.awaitsTraining(script)).toBe(true);
  await ends.take([], healthy, now + 700, never);
  expect(ends.awaitsTraining(script)).toBe(false);
});

it("records that Slurm hides a job, and keeps its ranks' own result", async () => {
  const ends = new RunEnds(async () => "hidden");
  ends.add(exitOf(goneRank("")), now);
  const { outcomes, ended } = await ends.take([], healthy, now, never);
  expect(outcomes).toMatchObject([{ isHidden: true, scheduler: null, failed: false }]);
  expect(eventSchemas.JOB_ENDED.safeParse({ ...ended[0], nodeId: "a" }).error).toBeUndefined();
});
