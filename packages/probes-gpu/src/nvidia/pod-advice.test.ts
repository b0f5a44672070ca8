import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runProbe } from "@ringrift/probe-kit";
import { expect, it, onTestFinished } from "vitest";
import { createGpuProbes } from "../gpu-probes.ts";
import { podAdvice } from "./pod-advice.ts";

it.each([
  [null, false, "driver pod"],
  [null, true, "agent.runtimeClassName"],
  [9, false, "must be rebuilt"],
  [9, true, "privileged"],
  [12, true, "agent.runtimeClassName"],
  [18, true, "delete the agent's pod"],
  [14, true, "inspected"],
])("advises an agent's pod on exit code %s (driver loaded: %s)", async (code, isLoaded, advice) => {
  const hostRoot = mkdtempSync(join(tmpdir(), "pod-advice-"));
  onTestFinished(() => rmSync(hostRoot, { recursive: true }));
  const device = join(hostRoot, "sys/bus/pci/devices/0000:01:00.0");
  mkdirSync(device, { recursive: true });
  writeFileSync(join(device, "vendor"), "0x10de\n");
  writeFileSync(join(device, "class"), "0x030200\n");
  if (isLoaded) mkdirSync(join(hostRoot, "proc/driver/nvidia/gpus/0000:01:00.0"), { recursive: true });
  const nvidiaSmi = join(hostRoot, "smi");
  if (code !== null) writeFileSync(nvidiaSmi, `#!/bin/sh\nexit ${code}\n`, { mode: 0o755 });
  const nowSeconds = (): number => 1000;
  const probes = createGpuProbes({ hostRoot, nvidiaSmi, expectedGpus: null, isInPod: true, nowSeconds });
  const gpu = probes.find(({ name }) => name === "gpu") ?? expect.unreachable();
  expect((await runProbe(gpu, nowSeconds)).faults[0]?.action).toContain(advice);
});

it("advises an ordinary pod to request a GPU", () => {
  expect(podAdvice({ kind: "missing" }, "workload", true)?.[0]?.text).toContain("nvidia.com/gpu");
});
