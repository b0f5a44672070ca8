import { expect, it } from "vitest";
import { nextCommand } from "../words/next-command.ts";
import { shownFault } from "../words/shown-fault.ts";
import { asksForDrain } from "./drain-advice.ts";
import { createFault, faultSchema } from "./fault.ts";
import { faultCatalog } from "./fault-catalog.ts";
import { drainAdviceOf } from "./legacy-advice.ts";

const lost = createFault("gpu_lost", "gpu:0000:3b:00.0", "GPU 5 fell off the bus");

it("follows the field, however the action is worded", () => {
  const received = faultSchema.parse({ ...lost, action: "Replace the GPU." });
  expect(asksForDrain(received)).toBe(true);
  expect(nextCommand(received, ["gpu-1"], "kubernetes")).toBe("kubectl cordon gpu-1");
});

it("does not apply the catalog's advice to a different action or a cleared fault", () => {
  expect(asksForDrain(createFault("gpu_lost", "node", "lost", { action: "Wait." }))).toBe(false);
  expect(asksForDrain(shownFault({ ...lost, backSeconds: 3 }))).toBe(false);
});

it("reads the action of a released agent, or of a newer one with unknown advice", () => {
  expect(drainAdviceOf({ action: "Save the output of dmesg. Drain the node." })).toBe("drain");
  expect(drainAdviceOf({ action: "If the change is wanted, run `ringrift accept a`." })).toBe("keep_drained");
  expect(drainAdviceOf({ action: "Otherwise drain the node." })).toBeUndefined();
  expect(drainAdviceOf(faultSchema.parse({ ...lost, drainAdvice: "newer" }))).toBe("drain");
});

it("words each catalog action so that released servers reach the same decision", () => {
  for (const [kind, { action, drainAdvice }] of Object.entries(faultCatalog))
    expect(drainAdviceOf({ action }), kind).toBe(drainAdvice);
});
