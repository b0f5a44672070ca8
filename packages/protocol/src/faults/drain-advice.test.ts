import { expect, it } from "vitest";
import { drainAdviceOf } from "./action-text.ts";
import { asksForDrain } from "./drain-advice.ts";
import { createFault, faultSchema } from "./fault.ts";
import { faultCatalog } from "./fault-catalog.ts";
import { shownFault } from "./shown-fault.ts";

const lost = createFault("gpu_lost", "gpu:0000:3b:00.0", "GPU 5 fell off the bus");

it("follows the field, however the action is worded", () => {
  const received = faultSchema.parse({ ...lost, action: "Replace the GPU." });
  expect(asksForDrain(received)).toBe(true);
});

it("does not apply the catalog's advice to a different action or a cleared fault", () => {
  expect(asksForDrain(createFault("gpu_lost", "node", "lost", { action: "Wait." }))).toBe(false);
  expect(asksForDrain(shownFault({ ...lost, backSeconds: 3 }))).toBe(false);
});

it("reads the action if the field is absent or unknown", () => {
  expect(drainAdviceOf({ action: "Save the output of dmesg. Drain the node." })).toBe("drain");
  expect(drainAdviceOf({ action: "If the change is wanted, run `ringrift accept a`." })).toBe("keep_drained");
  expect(drainAdviceOf({ action: "Otherwise drain the node." })).toBeUndefined();
  expect(drainAdviceOf(faultSchema.parse({ ...lost, drainAdvice: "newer" }))).toBe("drain");
});

it("words each catalog action so that readers of events reach the same decision", () => {
  for (const [kind, { action, drainAdvice }] of Object.entries(faultCatalog))
    expect(drainAdviceOf({ action }), kind).toBe(drainAdvice);
});
