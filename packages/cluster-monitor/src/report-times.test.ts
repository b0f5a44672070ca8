import type { NodeRun } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { agedStages, inOwnTime } from "./report-times.ts";

it("the step and the loss of a stage grow older with its report", () => {
  const ages = { progressAgeSeconds: 1, successAgeSeconds: null, dataAgeSeconds: null, limitSeconds: 60 };
  const figures = { step: { value: 1200, ageSeconds: 1 }, loss: { value: 2.1, ageSeconds: 5 } };
  expect(
    agedStages([{ stage: "training", state: "healthy", reason: "", ...ages, ...figures }], 10),
  ).toMatchObject([{ progressAgeSeconds: 11, step: { ageSeconds: 11 }, loss: { ageSeconds: 15 } }]);
});

it("converts the end time of a rank to the server's clock", () => {
  const report = { full: true, seq: 1, sentAt: 1500, version: "", startedAt: 0, checks: [] };
  const ended = {
    startedAt: 0,
    ranks: [{ process: "ended", processAt: 1400, progress: null }],
  } as unknown as NodeRun;
  expect(inOwnTime({ ...report, endedRuns: [ended] }, 1000).endedRuns).toMatchObject([
    { ranks: [{ processAt: 900 }] },
  ]);
});
