import { processThresholds, setProcessThresholds } from "@ringrift/protocol";
import { afterEach, expect, it } from "vitest";
import { getSystemHealthLevel, getSystemHealthScore, UnifiedHealthManager } from "./manager.ts";
import { readSystemInputs, setSystemHealthSource } from "./source.ts";

const thresholds = processThresholds();
afterEach(() => {
  setSystemHealthSource(null);
  setProcessThresholds(thresholds);
});

it("reads the source for every score, and is unknown without one", () => {
  let online = 4;
  setSystemHealthSource(() => ({ nodes: { online, expected: 4 } }));
  expect(getSystemHealthScore()).toBe(100);
  online = 3;
  expect(getSystemHealthScore()).toBe(75);
  setSystemHealthSource(null);
  expect([getSystemHealthScore(), getSystemHealthLevel()]).toEqual([null, "UNKNOWN"]);
});

it("applies the process thresholds only when no inputs are passed", () => {
  setSystemHealthSource(() => ({ nodes: { online: 3, expected: 4 } }));
  setProcessThresholds({ ...thresholds, SCORE_HEALTHY: 70 });
  expect(getSystemHealthLevel()).toBe("HEALTHY");
  expect(new UnifiedHealthManager().getSystemHealthLevel()).toBe("HEALTHY");
  expect(getSystemHealthLevel(readSystemInputs())).toBe("DEGRADED");
});

it("rejects a source that is not a function", () => {
  expect(() => setSystemHealthSource({} as never)).toThrow("expected a function or null");
});
