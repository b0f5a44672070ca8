import { expect, it } from "vitest";
import { at, endedJob } from "../ledger.test.kit.ts";
import { emptyBlock } from "./block.ts";
import { HourOutcomes } from "./outcomes.ts";

it("counts the lost work of a shared incident, but not against its node", () => {
  const outcomes = new HourOutcomes();
  outcomes.add(endedJob(1, 0.1, "node", { lostGpuHours: 1 }), true);
  outcomes.add(endedJob(2, 0.5, "node", { lostGpuHours: 1 }));
  const block = emptyBlock(at(0), at(0));
  outcomes.applyTo(block);
  expect(block.rows.row("node", "gpu-1")).toMatchObject({ failed: 2, lost: 7200, jobs: 1, failures: 1 });
});
