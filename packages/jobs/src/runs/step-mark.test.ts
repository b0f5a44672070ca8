import { expect, it } from "vitest";
import { firstMark, nextMark } from "./step-mark.ts";

/** How many of the steps after the first are progress. */
function movesIn(steps: readonly number[]): number {
  const [first = 0, ...rest] = steps;
  let mark = firstMark(first);
  return rest.filter((step) => {
    const next = nextMark(mark, step);
    mark = next.mark;
    return next.moved;
  }).length;
}
const range = (from: number, to: number): number[] =>
  Array.from({ length: to - from }, (_, index) => from + index);

it("Each other step is progress, also after a trainer started over from a checkpoint or anew", () => {
  expect(movesIn([5, 5, 6, 6])).toBe(1);
  expect(movesIn([...range(0, 100), ...range(50, 100), ...range(0, 50)])).toBe(199);
});

it("Steps of two ranks that stand still are soon no progress, though they differ from each other", () => {
  const inTurn = Array.from({ length: 1000 }, (_, index) => 390 + (index % 2));
  expect(movesIn(inTurn)).toBeLessThan(10);
  expect(movesIn([...inTurn, 392])).toBe(movesIn(inTurn) + 1);
});

it("A trainer that was started anew a few times makes progress again", () => {
  const trials = Array.from({ length: 6 }, () => range(0, 10)).flat();
  expect(movesIn([...trials, ...range(0, 100)])).toBeGreaterThan(movesIn(trials) + 80);
});
