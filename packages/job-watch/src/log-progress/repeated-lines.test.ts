import { expect, it } from "vitest";
import { withoutRepeatedLines } from "./repeated-lines.ts";

const bars = (total: number, counts: readonly number[], after = ""): string =>
  counts.map((count) => `\r  0%|  | ${count}/${total} [00:01<10:00, 9.00it/s]${after}`).join("");

it("keeps the first and last redraw of each bar, and the lines between redraws", () => {
  const losses = bars(900, [5, 6, 7], "{'loss': 0.0}\n");
  expect(withoutRepeatedLines(bars(900, [1, 2, 3, 4]) + bars(50, [1, 2, 3]) + losses)).toBe(
    bars(900, [1, 4]) + bars(50, [1, 3]) + losses,
  );
});
