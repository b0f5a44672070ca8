import { expect, it } from "vitest";
import { JobCurves } from "./job-curves.ts";
import type { RunningJob } from "./running-jobs.ts";

const start = 1_800_000_000;
const jobs = (
  step: number | null,
  loss: number | string | null = 2,
  checkpoint: RunningJob["judged"]["checkpoint"] = null,
) => new Map([["a", { judged: { step, loss, checkpoint } } as unknown as RunningJob]]);

it("keeps step, rate and loss of the last 30 minutes", () => {
  const curves = new JobCurves();
  curves.record(jobs(100), start);
  expect([curves.isDue(start + 14), curves.isDue(start + 15)]).toEqual([false, true]);
  curves.record(jobs(130, "NaN"), start + 15);
  // The job began anew.
  curves.record(jobs(3), start + 30);
  expect(curves.points("a")).toEqual([
    [start, 100, null, 2],
    [start + 15, 130, 120, null],
    [start + 30, 3, null, 2],
  ]);
  curves.record(jobs(4), start + 1820);
  expect(curves.points("a").map(([at]) => at - start)).toEqual([30, 1820]);
});

it("keeps each checkpoint once, and forgets a job that is over", () => {
  const curves = new JobCurves();
  const saved = { step: 50, at: start };
  curves.record(jobs(60, 2, saved), start);
  curves.record(jobs(70, 2, saved), start + 15);
  expect(curves.checkpoints("a")).toEqual([saved]);
  curves.record(new Map(), start + 30);
  expect([curves.points("a"), curves.checkpoints("a")]).toEqual([[], []]);
});

it("has an even rate where reports are rarer than points, no step after a stop, and keeps a stop that ended", () => {
  const curves = new JobCurves();
  // A step each second until 100 s, and again from 300 s on. The agent reports every 30 s.
  const stepAt = (second: number): number => (second > 300 ? second : Math.min(second, 100));
  for (let second = 10; second <= 370; second += 15) {
    const last = stepAt(second - (second % 30));
    const judged = { step: last > 300 ? last - 200 : last, stepAt: start + last, loss: 2, checkpoint: null };
    curves.record(new Map([["a", { judged } as unknown as RunningJob]]), start + second);
  }
  const rates = (from: number, to: number): unknown[] => [
    ...new Set(
      curves.points("a").flatMap(([at, , rate]) => (at > start + from && at <= start + to ? [rate] : [])),
    ),
  ];
  expect([rates(0, 100), rates(100, 300), rates(330, 360)]).toEqual([[60], [0], [60]]);
});
