import { concluded } from "@ringrift/probe-kit/test-kit";
import { judgeKernel } from "@ringrift/probes-host/test-kit";
import { describe, expect, it } from "vitest";
import { judgeMachine, parseDistribution } from "./machine.ts";

const concludeKernel = concluded(judgeKernel);
const concludeMachine = concluded(judgeMachine);

describe("machine", () => {
  it("leaves out what the system does not tell", () => {
    const none = { distribution: "", kernel: "", architecture: "", cpuModel: " ", hardware: "" };
    expect(concludeMachine(none).state).toBe("unknown");
    expect(concludeMachine({ ...none, kernel: "6.8" }).details).toEqual({ kernel: "6.8" });
  });

  it("reads the distribution with and without quotes", () => {
    expect(parseDistribution('ID=ubuntu\nPRETTY_NAME="Ubuntu 24.04.2 LTS"\n')).toBe("Ubuntu 24.04.2 LTS");
    expect(parseDistribution("PRETTY_NAME=Alpine\n")).toBe("Alpine");
    expect(parseDistribution("ID=x\n")).toBe("");
  });
});

describe("the kernel's state", () => {
  it("tells foreign modules, as GPU drivers are, from trouble", () => {
    expect(concludeKernel(1 + 2 ** 12 + 2 ** 13, false).state).toBe("healthy");
    expect(concludeKernel(2 ** 4 + 1, false)).toMatchObject({
      state: "degraded",
      reason: "A machine check exception has occurred since boot",
    });
    expect(concludeKernel(0, true)).toMatchObject({
      state: "healthy",
      reason: "reboot required for updates",
    });
  });
});
