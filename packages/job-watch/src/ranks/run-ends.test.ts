import { expect, it } from "vitest";
import { endedRank, type KnownRank, seenRank } from "./known-rank.ts";
import { now, readingOf, statusAt } from "./rank.test.kit.ts";
import { RunEnds } from "./run-ends.ts";
import type { SlurmEnd } from "./slurm-end.ts";

const completed = { failed: false, reason: "Slurm: completed" };
const cancelled = { failed: null, reason: "Slurm: cancelled, signal 15" };
const cuda = "RuntimeError: CUDA error: device-side assert triggered";
const running = seenRank(undefined, readingOf(0, { status: statusAt(40) }), undefined, now);

/** @param text How it said that it ended; null for not at all. */
const goneRank = (text: string | null): KnownRank =>
  endedRank(running, statusAt(40, { end: text === null ? null : { at: now, text } }), now);

/** What is told within an hour, with its second, where Slurm says one thing and from a second on another. */
async function told(text: string | null, first: SlurmEnd, from = 0, then = first, others: KnownRank[] = []) {
  const found: unknown[] = [];
  let second = 0;
  let asked = 0;
  const ends = new RunEnds(async () => {
    asked += 1;
    return second < from ? first : then;
  });
  ends.add([goneRank(text)], null, now);
  for (; second < 3600; second += 5)
    for (const { failed, reason, first } of await ends.take(
      second === 0 ? [] : others,
      now + second,
      new AbortController().signal,
    ))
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
  const timeout = { failed: true, reason: "Slurm: timeout" };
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
  ends.add([goneRank(null)], null, now);
  await ends.take([], now, new AbortController().signal);
  expect(ends.held).toHaveLength(1);
});
