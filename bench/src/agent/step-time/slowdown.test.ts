import { expect, test } from "vitest";
import { slowdownOf, type Turn } from "./slowdown.ts";

const turns = Array.from(
  { length: 40 },
  (_, turn): Turn => ({ withAgent: [2 * turn + 2, 2 * turn + 3], without: [2 * turn + 3, 2 * turn + 4] }),
);

/** Steps of 10 ms. One step in each of these seconds takes so much longer. */
function endsWith(delayIn: (second: number) => number): number[] {
  const ends = [0];
  for (let at = 0, delayed = -1; at < 90; ends.push(at)) {
    const isDue = at % 1 > 0.5 && delayed < Math.floor(at);
    if (isDue) delayed = Math.floor(at);
    at += 0.01 + (isDue ? delayIn(delayed) : 0);
  }
  return ends;
}

test("one long step in a hundred counts", () => {
  const { share, bound, stepSeconds } = slowdownOf(
    endsWith((second) => (second % 2 === 0 ? 0.02 : 0)),
    turns,
  );
  expect(share).toBeCloseTo(1 / 0.98 - 1, 5);
  expect(bound).toBeCloseTo(share, 5);
  expect(stepSeconds).toBeCloseTo(0.01, 5);
});

test("delays on both sides widen the bound and leave the share", () => {
  const { share, bound } = slowdownOf(
    endsWith((second) => (second % 4 === 0 || second % 4 === 3 ? 0.05 : 0)),
    turns,
  );
  expect(share).toBeCloseTo(0, 5);
  expect(bound).toBeCloseTo((1.7 * 0.0513) / Math.sqrt(39), 3);
});

test("a job that ended early gives no figure", () => {
  expect(() => slowdownOf([0, 1, 2, 3], turns)).toThrow("did not train all the time");
});
