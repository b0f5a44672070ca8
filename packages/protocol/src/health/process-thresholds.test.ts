import { expect, it } from "vitest";
import { HealthCheckBase } from "./mixin.ts";
import { setProcessThresholds, thresholdsFrom } from "./process-thresholds.ts";
import { HealthThresholds } from "./thresholds.ts";

it("An environment sets the thresholds that it names, and the others keep their defaults", () => {
  const env = {
    RINGRIFT_ERROR_RATE_THRESHOLD: "0.8",
    RINGRIFT_INACTIVITY: " 60 ",
    RINGRIFT_ERROR_WINDOW: "",
  };
  expect(thresholdsFrom(env, (problem) => expect.fail(problem))).toEqual({
    ...HealthThresholds,
    ERROR_RATE_CRITICAL: 0.8,
    INACTIVITY_SECONDS: 60,
  });
});

it("A value that is not accepted is reported and changes nothing", () => {
  const problems: string[] = [];
  const env = { RINGRIFT_ERROR_RATE_WARNING: "30%", RINGRIFT_ERROR_MINIMUM_SAMPLES: "0" };
  expect(thresholdsFrom(env, (problem) => problems.push(problem))).toEqual(HealthThresholds);
  expect(problems).toEqual([
    'RINGRIFT_ERROR_RATE_WARNING is "30%"; expected a number from 0 to 1. Using the default, 0.3.',
    'RINGRIFT_ERROR_MINIMUM_SAMPLES is "0"; expected a number from 1 to 100000. Using the default, 10.',
  ]);
});

it("Every class with the health check mixin uses the thresholds of the process", () => {
  const sync = new HealthCheckBase();
  for (let i = 0; i < 2; i += 1) sync.recordSuccess();
  sync.recordError();
  expect(sync.getErrorRate()).toBe(null);
  setProcessThresholds({ ...HealthThresholds, ERROR_MINIMUM_SAMPLES: 3, ERROR_RATE_CRITICAL: 0.2 });
  expect(sync.healthCheck()).toMatchObject({
    status: "degraded",
    message: "error rate 33.3% is above 20%",
  });
  setProcessThresholds(HealthThresholds);
});
