import { expect, it } from "vitest";
import { gpuPollingFinding } from "./gpu-polling.ts";

it.each([
  [0.59, null, "ok", false],
  [3.25, null, "warning", true],
  [3.25, 120, "ok", false],
  [10.25, 120, "warning", false],
])(
  "rates a call of %d s at interval %s as %s",
  (seconds, nvidiaSmiIntervalSeconds, state, suggestsSetting) => {
    const found = gpuPollingFinding(seconds, { nvidiaSmiIntervalSeconds, healthCheckIntervalSeconds: 60 });
    expect(found.state).toBe(state);
    expect(found.text).toContain(`took ${seconds} s, and runs every ${nvidiaSmiIntervalSeconds ?? 30} s`);
    expect(found.nextStep?.includes("nvidiaSmiInterval") ?? false).toBe(suggestsSetting);
  },
);
