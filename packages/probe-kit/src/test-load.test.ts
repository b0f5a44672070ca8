import { createFault, type Fault } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { hostProbe } from "./host-probe.ts";
import type { ProbeOutcome } from "./probe.ts";
import { type WatchOptions, watchedProbe } from "./watched-probe.ts";

const warm = createFault("gpu_overheating", "gpu:0", "GPU 0 is warm", { severity: "warning" });
const nowSeconds = (): number => 0;

function check(faults: readonly Fault[], options: Partial<WatchOptions> = {}): Promise<ProbeOutcome> {
  const described = {
    name: "gpu",
    title: "",
    reads: "",
    cost: "",
    rules: [],
    intervalSeconds: 1,
    timeoutSeconds: 60,
    confirmRuns: 1,
  };
  const probe = hostProbe(
    { ...described, check: async () => ({ judgement: { faults, reason: "" } }) },
    nowSeconds,
  );
  return watchedProbe(probe, { nowSeconds, isUnderTest: () => true, ...options }).run();
}

it("opens no fault for the effects of a validation's load", async () => {
  expect(await check([warm])).toMatchObject({
    faults: [],
    report: { state: "healthy", reason: expect.stringContaining("during a validation") },
  });
  expect((await check([warm], { isUnderTest: () => false })).report.state).toBe("degraded");
});

it.each(["gpu_lost", "gpu_memory_errors", "gpu_overheating"] as const)(
  "still reports a critical %s",
  async (kind) => {
    expect(await check([warm, createFault(kind, "gpu:1", "")])).toMatchObject({
      faults: [{ kind }],
      report: { state: "unhealthy" },
    });
  },
);

it("does not resolve a fault that was open before the validation", async () => {
  expect((await check([warm], { openBefore: [warm] })).report.state).toBe("degraded");
});
