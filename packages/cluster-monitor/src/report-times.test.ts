import { expect, it } from "vitest";
import { agedStages } from "./report-times.ts";

it("the step and the loss of a stage grow older with its report", () => {
  const ages = { progressAgeSeconds: 1, successAgeSeconds: null, dataAgeSeconds: null, limitSeconds: 60 };
  const figures = { step: { value: 1200, ageSeconds: 1 }, loss: { value: 2.1, ageSeconds: 5 } };
  expect(
    agedStages([{ stage: "training", state: "healthy", reason: "", ...ages, ...figures }], 10),
  ).toMatchObject([{ progressAgeSeconds: 11, step: { ageSeconds: 11 }, loss: { ageSeconds: 15 } }]);
});
