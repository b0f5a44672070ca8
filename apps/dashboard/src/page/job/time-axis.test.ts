import type { JobDetail } from "@ringrift/protocol";
import type { JobFault } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { axisOf, faultsOnAxis } from "./time-axis.ts";

const now = 10_000;

it("is short for a young job, and reaches back to a stop or a fault up to 30 minutes", () => {
  const young = { job: {}, points: [[now - 100]], checkpoints: [], faults: [], timestamp: now };
  const lengthWith = (more: object): number =>
    now - axisOf({ ...young, ...more } as unknown as JobDetail).from;
  expect(lengthWith({})).toBe(180);
  expect(lengthWith({ job: { progress: { since: now - 400 } } })).toBe(600);
  expect(lengthWith({ faults: [{ from: now - 9000 }] })).toBe(1800);
});

it("has room for few faults: those that last before those that are over", () => {
  const fault = (from: number, to: number | null): JobFault => ({
    node: "gpu-1",
    severity: "warning",
    summary: `from ${from}`,
    from,
    to,
  });
  const over = Array.from({ length: 9 }, (_, index) => fault(now - 600 + index, now - 100 + index));
  const { shown, more } = faultsOnAxis({
    faults: [fault(now - 9000, null), ...over, fault(now - 9000, now - 5000)],
    timestamp: now,
  });
  expect(more).toBe(2);
  expect(shown[0]?.to).toBe(null);
  expect(shown.slice(1)).toEqual(over.slice(2));
});
