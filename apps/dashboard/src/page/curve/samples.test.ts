import type { HistoryAnswer } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { fittingAxis, highest, joined, type Samples, seriesOf, valueAt, withGaps } from "./samples.ts";

const samples = (...pairs: (readonly [number, number | null])[]): Samples => ({
  at: pairs.map(([at]) => at),
  values: pairs.map(([, value]) => value),
});

it("draws the last value up to now while the next one is not due", () => {
  expect(withGaps(samples([0, 1], [30, 2]), { from: 0, to: 50 })).toEqual(
    samples([0, 1], [30, 2], [50, 2], [50, null]),
  );
});

it("draws nothing where a node was silent, and nothing up to now for one that still is", () => {
  const taken = samples([0, 1], [30, 2], [60, 3], [600, 4]);
  expect(withGaps(taken, { from: 0, to: 1200 })).toEqual(
    samples([0, 1], [30, 2], [60, 3], [90, 3], [600, null], [600, 4], [630, 4], [1200, null]),
  );
  expect([45, 300, 610, 1200, -1].map((time) => valueAt(taken, time))).toEqual([2, null, 4, null, null]);
});

it("ends a line where a check had no value", () => {
  const drawn = withGaps(samples([0, 1], [30, null], [60, 3]), { from: 0, to: 60 });
  expect(drawn.values).toEqual([1, 1, null, 3, 3, null]);
  expect(drawn.at.slice(0, 2)).toEqual([0, 30]);
});

it("joins values that come every five minutes", () => {
  expect(withGaps(samples([0, 1], [300, 2], [600, 3]), { from: 0, to: 700 }).values).toEqual([
    1,
    2,
    3,
    3,
    null,
  ]);
});

it("makes one curve of those of all GPUs, without those that have no value", () => {
  expect(joined([samples([0, 50], [30, null]), samples([0, 60], [30, 40])], highest)).toEqual(
    samples([0, 60], [30, 40]),
  );
});

it.each([
  [[1, 2, null], 2],
  [[1, null, null, null], null],
])("takes the history %j for one that is %s at its end", (values, last) => {
  const history = {
    from: 0,
    stepSeconds: 60,
    series: [{ name: "score", values }],
  } as unknown as HistoryAnswer;
  expect(valueAt(seriesOf(history, "score"), values.length * 60)).toBe(last);
});

it.each([
  [null, 120],
  [950, 120],
  [800, 300],
  [0, 600],
])("gives a curve that begins at %s an axis of %i s", (first, seconds) => {
  expect(fittingAxis([120, 300, 600], first, 1000)).toEqual({ from: 1000 - seconds, to: 1000 });
});

it("draws no gaps when polling alternates between 30 s and 120 s", () => {
  const at = [0, 120, 240, 270, 300, 330, 360];
  expect(withGaps({ at, values: at }, { from: 0, to: 470 }).values).toEqual([...at, 360, null]);
});
