import { expect, it } from "vitest";
import { commonSummary, summaryPattern } from "./common-summary.ts";

it.each([
  [["is not responding", "is not responding"], "are not responding"],
  [["GPU 5 fell off the bus (Xid 79)", "GPU 2 fell off the bus (Xid 79)"], "A GPU fell off the bus (Xid 79)"],
  [["GPU 5 needs a reset", "GPU 5 needs a reset"], "GPU 5 needs a reset"],
  [["GPU 5 is at 91 °C", "3 of 8 GPUs are at 88 °C"], "GPUs are at 88 to 91 °C"],
  [
    ["The memory of GPU 1 is at 99 °C", "The memory of GPU 0000:65:00.0 is at 99 °C"],
    "The memory of a GPU is at 99 °C",
  ],
  [
    ["/data1 is full: 1.2 GiB free (1.7%)", "/data1 is full: 900 MiB free (0.9%)"],
    "/data1 is full: 900 MiB to 1.2 GiB free (0.9 to 1.7%)",
  ],
])("says of several nodes what is true for all: %j", (summaries, common) => {
  expect(new Set(summaries.map(summaryPattern)).size).toBe(1);
  expect(commonSummary(summaries)).toBe(common);
});

it.each([
  ["GPU 5 fell off the bus (Xid 79)", "GPU 5 fell off the bus (Xid 119)"],
  ["Port mlx5_0 is down", "Port mlx5_1 is down"],
  ["/data1 is full", "/data2 is full"],
])("does not mix up what happened to what: %s, %s", (one, other) => {
  expect(summaryPattern(one)).not.toBe(summaryPattern(other));
});
