import type { ProgramRun } from "@ringrift/probe-kit/internal";
import { remedyText } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { explainRun } from "./smi-failure.ts";

const ended = (code: number, stdout: string): ProgramRun => ({ kind: "exited", code, stdout, stderr: "" });
const missing: ProgramRun = { kind: "missing" };

/** What helps on a host, and in a container on it. */
function advice(run: ProgramRun, driverLoaded = true) {
  return [false, true].map((isContainer) =>
    remedyText(explainRun(run, { isContainer, driverLoaded }).remedy),
  );
}

it.each([
  ["Failed to initialize NVML: Unknown Error", 255],
  ["Failed to initialize NVML: GPU access blocked by the operating system", 17],
  ["Failed to initialize NVML: Driver/library version mismatch\nNVML library version: 580.95", 18],
])("A container that got %j needs a restart, no driver", (text, code) => {
  const [onHost, inContainer] = advice(ended(code, text));
  expect(inContainer).toMatch(/^Restart this container/);
  expect(onHost).not.toContain("container");
  expect(onHost).toContain("reboot");
});

it("The driver of a container is that of its host", () => {
  for (const run of [
    ended(9, "NVIDIA-SMI has failed because it couldn't communicate with"),
    ended(255, ""),
  ]) {
    const [onHost, inContainer] = advice(run, false);
    expect(onHost).toContain("reinstall the NVIDIA driver");
    expect(inContainer).toMatch(/^Run nvidia-smi on the host/);
  }
});

it("suspects missing device files when the module is loaded but unreachable", () => {
  for (const run of [ended(9, ""), ended(1, "it couldn't communicate with the NVIDIA driver")])
    expect(advice(run)[0]).toContain("/dev/nvidia* may be missing");
});

it("Where the driver is loaded and its tools are missing, no second driver is asked for", () => {
  for (const text of advice(missing)) {
    expect(text).toContain("/run/nvidia/driver");
    expect(text).toContain("do not install another");
  }
  const [onHost, inContainer] = advice(missing, false);
  expect(onHost).toMatch(/^Install the NVIDIA driver utilities/);
  expect(inContainer).toMatch(/^Expose the GPUs/);
});
