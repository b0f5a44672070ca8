import { expect, it } from "vitest";
import { bmcFinding } from "./bmc.ts";

it.each([
  ["not_applicable", { missing: "bmc" }, "ok", undefined],
  ["healthy", {}, "ok", undefined],
  ["not_applicable", { missing: "ipmitool" }, "warning", "Install ipmitool"],
  ["not_applicable", { missing: "device" }, "warning", "modprobe"],
  ["not_applicable", { missing: "permission" }, "warning", "as root"],
  ["not_applicable", { isWaiting: true }, "warning", "manual bmc"],
  ["unknown", {}, "warning", "manual bmc"],
])("reports a BMC check that is %s with %o as %s", (state, details, expected, step) => {
  const found = bmcFinding({ state, reason: "", details });
  expect([found.state, found.nextStep]).toEqual([expected, step && expect.stringContaining(step)]);
});
