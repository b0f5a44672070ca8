import { describe, expect, it } from "vitest";
import { conditionText, readCondition } from "./read-condition.ts";

const mistakeIn = (text: string): string => {
  const read = readCondition(text);
  return "mistake" in read ? read.mistake : "no mistake";
};

describe("a rule condition", () => {
  it.each([
    ["gpu_temperature_celsius > 85 for 10m", { limit: 85, comparison: ">", forSeconds: 600 }],
    ["ringrift_gpu_temperature_celsius > 85 °C", { reading: "gpu_temperature_celsius", forSeconds: null }],
    ["cpu_utilization_ratio >= 95% for 1h", { limit: 0.95 }],
    ["memory_available_bytes<10GiB", { limit: 10 * 2 ** 30 }],
    ["infiniband_port_up = 0 for 90s", { comparison: "==", limit: 0, forSeconds: 90 }],
    [
      'filesystem_available_bytes{mount="/scratch", device=sda*} < 100 GB for 5m',
      { labels: { mount: "/scratch", device: "sda*" }, limit: 1e11 },
    ],
    ["GPU_ERROR 5 times within 1h", { type: "event", event: "GPU_ERROR", count: 5, withinSeconds: 3600 }],
    ["NODE_DOWN within 1d", { type: "event", count: 1, withinSeconds: 86_400 }],
  ])("parses: %s", (text, expected) => {
    expect(readCondition(text)).toMatchObject(expected);
  });

  it.each([
    ["gpu_temprature_celsius > 85", "Did you mean gpu_temperature_celsius?"],
    ["GPU_EROR 5 times within 1h", "Did you mean GPU_ERROR?"],
    ["ALERT_FIRING 5 times within 1h", "unknown node event ALERT_FIRING"],
    [
      "cpu_utilization_ratio > 95",
      "is a ratio from 0 to 1, so the threshold is out of range. Use 95% for 95 percent",
    ],
    ["gpu_temperature_celsius > 85 GB", 'invalid unit "GB"'],
    ["gpu_temperature_celsius > 85 for ever", 'invalid "for" duration "ever"'],
    ["gpu_temperature_celsius > 85 for 2d", "up to 1d"],
    ["gpu_temperature_celsius{mount=/} > 85", "expected one of gpu, uuid"],
    ["gpu_temperature_celsius", "incomplete condition"],
    ["gpu_temperature_celsius high", "incomplete condition"],
    ["GPU_ERROR 0 times within 1h", "expected 1 to 100"],
    ["", "invalid syntax"],
  ])("is rejected with the expected form: %s", (text, part) => {
    expect(mistakeIn(text)).toContain(part);
  });

  it.each([
    'filesystem_available_bytes{mount="/scratch"} < 100000000000 for 90s',
    "cpu_utilization_ratio > 0.95 for 1h",
    "GPU_ERROR 1 time within 2d",
  ])("round-trips: %s", (text) => {
    const read = readCondition(text);
    expect("mistake" in read ? read : conditionText(read)).toBe(text);
  });
});
