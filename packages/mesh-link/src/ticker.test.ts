import { expect, it } from "vitest";
import { startTicker } from "./ticker.ts";

it("catches up once per period while the timer is overdue, and reports the timer's lag", () => {
  let now = 0;
  const lags: number[] = [];
  const ticker = startTicker(
    () => now,
    (lagMs) => lags.push(lagMs),
    50,
  );
  for (; now <= 250; now += 10) ticker.catchUp();
  ticker.stop();
  now = 1000;
  ticker.catchUp();
  expect(lags).toEqual([100, 150, 200]);
});
