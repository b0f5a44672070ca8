import { describe, expect, it } from "vitest";
import { createCustomFault, createFault, saidOutright } from "./fault.ts";

describe("the time until a fault is an alert", () => {
  it("is that of its kind, else that of its severity, and is always there", () => {
    const warning = { severity: "warning" } as const;
    expect(createFault("gpu_lost", "gpu:a", "lost").alertAfterSeconds).toBe(60);
    expect(createFault("gpu_broken", "gpu:a", "broken").alertAfterSeconds).toBe(10);
    expect(createFault("gpu_broken", "gpu:a", "broken", warning).alertAfterSeconds).toBe(60);
    const custom = createCustomFault("quota", { severity: "critical", summary: "full", action: "" });
    expect(custom.alertAfterSeconds).toBe(10);
  });

  it("is that of its severity where the kernel or a driver said it", () => {
    expect(saidOutright(createFault("gpu_lost", "gpu:a", "lost")).alertAfterSeconds).toBe(10);
  });
});
