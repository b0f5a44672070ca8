import { expect, it } from "vitest";
import { runPagerMonth } from "../simulation/pager-month.ts";

it("in a simulated month, a pager that waits for automation gets exactly the incidents that need an operator", {
  timeout: 1_800_000,
}, async () => {
  const all = await runPagerMonth(1, 30);
  const needed = all.filter(({ neededOperator }) => neededOperator);
  const resolved = all.filter(({ neededOperator }) => !neededOperator);
  const missed = needed.filter(({ pages }) => pages === 0);
  const needless = resolved.filter(({ pages, closings }) => pages + closings > 0);
  console.log(
    `${needed.length - missed.length} of ${needed.length} incidents that needed an operator were paged.`,
    `${needless.length} of ${resolved.length} that automation resolved were paged.`,
    `${all.filter(({ hadLeaderChange }) => hadLeaderChange).length} incidents included a leader change.`,
  );
  expect([...missed, ...needless].map(({ timeline }) => timeline.join("\n"))).toEqual([]);
  expect(all.filter(({ chatAlerts }) => chatAlerts === 0)).toEqual([]);
  expect(needed.filter(({ closings }) => closings === 0)).toEqual([]);
  expect(Math.min(needed.length, resolved.length)).toBeGreaterThan(20);
});
