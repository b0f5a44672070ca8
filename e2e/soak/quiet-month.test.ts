import { expect, it } from "vitest";
import { runMonth } from "../harness/quiet/month.ts";

/** It takes a few minutes, and much longer on a busy machine. */
const limitMs = 1_800_000;
const mostFalse = 3;

it("people hear of real faults in time and of little else in a month of 1,000 nodes in virtual time", {
  timeout: limitMs,
}, async () => {
  const { falseAlerts, falseMessages, pauses, late, undrained, drainedWell } = await runMonth({ seed: 1 });
  expect(falseAlerts.length, falseAlerts.join("\n")).toBeLessThanOrEqual(mostFalse);
  expect(falseMessages.length, falseMessages.join("\n")).toBeLessThanOrEqual(mostFalse);
  expect({ pauses, late, undrained, drainedWell }).toEqual({
    pauses: [],
    late: [],
    undrained: [],
    drainedWell: [],
  });
});
