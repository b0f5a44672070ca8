import type { ValidationOutcome } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import type { MaintenanceRecord } from "./maintenance-record.ts";
import { failureFaults, settleFailure } from "./open-failure.ts";

/** Each step is a kind of validation and its outcome. `unhealthy`: only a health check failed. */
function replay(steps: string, saved: Partial<MaintenanceRecord> = {}) {
  let record = saved;
  let last: ValidationOutcome | undefined;
  for (const step of steps.split(", ")) {
    const [kind, word] = step.split(" ");
    const outcome = (word === "unhealthy" ? "failed" : word) as ValidationOutcome;
    const tests = word === "unhealthy" ? [] : [{ name: "test", outcome, summary: "", notes: [], seconds: 0 }];
    const fabric = kind === "fabric" ? { run: "r1" } : undefined;
    const { open, result } = settleFailure(record, { fabric }, { outcome, summary: step, tests, gpus: [] });
    record = { ...record, ...open };
    last = result.outcome;
  }
  return { record, last };
}

it.each([
  ["fabric failed, fabric passed", "passed", undefined],
  ["fabric failed, fabric could_not_test", "could_not_test", "fabric failed"],
  ["fabric failed, host passed", "could_not_test", "fabric failed"],
  ["host failed, fabric passed", "could_not_test", "host failed"],
  ["host unhealthy, fabric passed", "could_not_test", "host unhealthy"],
  ["fabric unhealthy, host passed", "passed", undefined],
  ["fabric failed, fabric unhealthy, host passed", "could_not_test", "fabric failed"],
  ["host failed, fabric failed, fabric passed", "could_not_test", "host failed"],
  ["host failed, fabric failed, fabric passed, host passed", "passed", undefined],
])("%s ends as %s, with the open failure %s", (steps, outcome, failure) => {
  const { record, last } = replay(steps);
  expect([last, record.failure]).toEqual([outcome, failure]);
});

it("keeps a failure that an older agent saved, and forgets one that an operator accepted", () => {
  expect(replay("fabric passed", { failure: "GPU 1" }).record.failure).toBe("GPU 1");
  expect(replay("host passed", { failure: undefined, retest: { fabric: "old" } }).last).toBe("passed");
});

it.each([
  ["host failed", ["host failed: false"]],
  ["fabric failed", ["fabric failed: true"]],
  ["host failed, fabric failed", ["host failed: false", "fabric failed: true"]],
  ["fabric failed, fabric unhealthy", ["fabric unhealthy: false", "fabric failed: true"]],
])("after %s, shows each failure with the test that can clear it", (steps, expected) => {
  const faults = failureFaults(replay(steps).record);
  expect(faults.map(({ evidence, action }) => `${evidence}: ${action.includes("--fabric")}`)).toEqual(
    expected,
  );
});
