import * as fc from "fast-check";
import { expect, it } from "vitest";
import { markedReason, readReason } from "../drain-mark.ts";
import { isForeignDrain, manualReason } from "../manual-repair.ts";
import { isSlurmReason } from "./own-reasons.ts";

const slurmReasons = [
  "Kill task failed",
  "Kill task failed (JobId=7 StepId=0)",
  "Prolog error : Not responding",
  "Reboot ASAP : reboot issued : reboot timed out",
  "Low socket*core*thread count, Low CPUs",
  "Low RealMemory (reported:1 < 100.00% of configured:2)",
  "gres/gpu count reported lower than configured (7 < 8), Low CPUs",
  "gres/gpu:a100 count too low (7 < 8)",
  "Reported active features (a, b) are not a superset of currently active changeable features (c)",
];

it.each(slurmReasons)("recognizes %j", (reason) => {
  expect(isSlurmReason(reason)).toBe(true);
});

it.each([
  "",
  "Kill task failed, investigating",
  "Kill task failed (ticket 12)",
  "Not responding since Monday",
  "Reboot requested by the vendor",
  "gres/gpu missing, RMA open",
  "hold : reboot issued",
])("leaves %j to the operator", (reason) => {
  expect(isSlurmReason(reason)).toBe(false);
});

it("no manual drain is read as automatic, or as Slurm's", async () => {
  const marks = ["ringrift:k3f9x2m1aa", "ringrift-repair:k3f9x2m1aa:0badcafe", "ringrift-manual-repair"];
  const unit = fc.constantFrom(...slurmReasons, ...marks, " ", "\n", "x");
  await fc.assert(
    fc.property(fc.string({ unit, maxLength: 3 }), fc.constantFrom("", "ada"), (text, by) => {
      const stored = readReason(markedReason({ alert: null, by, reason: manualReason(text) }), "root");
      const drain = { ...stored, node: "n1", scheduler: "slurm", since: 0, jobs: 0, jobIds: [] } as const;
      expect([isForeignDrain(drain), isSlurmReason(drain.reason)]).toEqual([true, false]);
    }),
    { seed: 1, numRuns: 500 },
  );
});

it.each([
  ["Not responding since Monday", "Not responding since Monday"],
  ["Not responding", "Manual drain: Not responding"],
  ["reboot for the new kernel", "reboot for the new kernel"],
])("stores the manual reason %j as %j", (reason, stored) => {
  expect(manualReason(reason)).toBe(stored);
});
