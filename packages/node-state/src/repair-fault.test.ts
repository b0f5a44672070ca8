import { createFault } from "@ringrift/protocol";
import { advise, fabricSubject, type Repair } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { withRepairFault } from "./repair-fault.ts";

const repair: Repair = {
  ...{ node: "gpu-1", alert: "a1", kind: null, state: "failed" },
  steps: [{ step: "validate", state: "failed", at: 0, detail: "" }],
};

it.each([
  [fabricSubject, "Check the cable. Then end the repair with a validation: `ringrift validate gpu-1`"],
  ["node", "Fix the cause of the failure."],
])("a repair that failed on a node with a failed test of the %s advises: %s", (subject, advice) => {
  const remedy = [advise.drain(), advise.service("Check the cable.")];
  const fault = { ...createFault("validation_failed", subject, "failed", { remedy }), ageSeconds: 0 };
  expect(withRepairFault([fault], "alive", repair, 0)[0]?.action).toContain(advice);
});
