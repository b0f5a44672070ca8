import { expect, it } from "vitest";
import { commonSummary } from "./common-summary.ts";

it.each([
  ["gpu_needs_reset", "gpu:1", ["GPU 5 needs a reset", "GPU 5 needs a reset"], "GPU 5 needs a reset"],
  ["gpu_lost", "gpu:1", ["GPU 5 is gone (Xid 79)", "Xid 79 on GPU 2"], "GPU lost (Xid 79)"],
  ["gpu_lost", "gpu:1", ["GPU 5 is gone (Xid 79)", "GPU 2 is gone"], "GPU lost"],
  ["disk_full", "mount:/data1", ["/data1: 1.2 GiB free", "/data1: 900 MiB free"], "Disk full (/data1)"],
  ["custom:inlet", "node", ["41 °C", "44 °C"], "inlet"],
])("the summary of several %s faults is true for all: %s, %j", (kind, subject, summaries, common) => {
  expect(commonSummary(summaries.map((summary) => ({ kind, subject, summary })))).toBe(common);
});
