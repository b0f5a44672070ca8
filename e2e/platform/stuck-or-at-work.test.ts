import { expect, it, onTestFinished } from "vitest";
import { buildHastyPrograms } from "../harness/cluster/hasty-programs.ts";
import { furtherCases, runCases } from "../harness/training/cases.ts";
import { watchCases } from "../harness/training/watch-cases.ts";

const cases = process.env.SYSTEM_TEST_LONG === "1" ? [...runCases, ...furtherCases] : runCases;

it("real runs that hang, work, rest or end unevenly are each told as what they are", async () => {
  const outside = 90;
  const hasty = await buildHastyPrograms({ "packages/protocol/src/health/rank-patience.ts": { outside } });
  onTestFinished(hasty.remove);
  // Debian brings PyTorch for its own Python alone.
  const outcomes = await watchCases(cases, "/usr/bin/python3", hasty.programs, outside);
  expect(outcomes.filter(({ isRight }) => !isRight)).toEqual([]);
}, 900_000);
