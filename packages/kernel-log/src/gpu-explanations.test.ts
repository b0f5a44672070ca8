import { appendFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createHostParts, type Probe, runProbe } from "@ringrift/probe-kit";
import { readCapture, startCheck } from "@ringrift/probe-kit/test-kit";
import { createGpuRoster, startCauses } from "@ringrift/probes-gpu/internal";
import {
  createLatestGpuReport,
  gpuCheck,
  gpuPresenceCheck,
  startFault,
  unsupportedFault,
} from "@ringrift/probes-gpu/test-kit";
import { remedyText } from "@ringrift/protocol/internal";
import { describe, expect, it, onTestFinished } from "vitest";
import { besideRoster } from "./core/gpu-rules/roster-view.ts";
import type { KeptFault } from "./core/kernel-memory.ts";
import { emptyHost, nowSeconds } from "./kernel-log.test.kit.ts";
import { createKernelLog } from "./kernel-log.ts";
import { kernelLogCheck } from "./kernel-log-checks.ts";

const first = "0000:00:1e.0";
const second = "0000:3b:00.0";
const ofFirst = readCapture("xml/v11-retired-pages.xml");
const ofSecond = ofFirst.replaceAll("00:1E.0", "3B:00.0").replace(/GPU-[0-9a-f]{8}/, "GPU-22222222");
const open = "NVRM version: NVIDIA UNIX Open Kernel Module for x86_64  580.95.05  Release Build";
const closed = (version: string) => `NVRM version: NVIDIA UNIX x86_64 Kernel Module  ${version}  Thu Oct 20`;
const unsupported = (busId: string) =>
  `NVRM: The NVIDIA GPU ${busId} (PCI ID: 10de:1b82)\nNVRM: installed in this system is not supported by open\n`;
const noHandle = (reason: string) => `Unable to determine the device handle for GPU ${second}: ${reason}`;

/** A host with two GPUs on the bus, and its checks. */
function host({ isContainer = false, expectedGpus = null as number | null } = {}) {
  const { folder, log } = emptyHost();
  const put = (path: string, text: string): void => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text, { mode: 0o755 });
  };
  for (const busId of [first, second]) {
    put(`sys/bus/pci/devices/${busId}/vendor`, "0x10de\n");
    put(`sys/bus/pci/devices/${busId}/class`, "0x030200\n");
    put(`proc/driver/nvidia/gpus/${busId}/information`, "");
  }
  const options = {
    procRoot: join(folder, "proc"),
    sysRoot: join(folder, "sys"),
    roster: createGpuRoster(),
    parts: createHostParts(),
    expectedGpus,
    nowSeconds,
  };
  const latest = createLatestGpuReport();
  const gpu = startCheck(gpuCheck, { ...options, nvidiaSmi: join(folder, "smi"), latest, isContainer });
  const presence = startCheck(gpuPresenceCheck, options);
  const kernelLog = startCheck(kernelLogCheck, {
    ...options,
    kernelLog: createKernelLog({ ...options, log, memoryFile: null }),
  });
  onTestFinished(() => kernelLog.close?.());
  const faultsOf = async (probe: Probe) => (await runProbe(probe, nowSeconds)).faults;
  return {
    put,
    folder,
    presence: () => faultsOf(presence),
    log: (text: string) => {
      appendFileSync(log, text);
      return faultsOf(kernelLog);
    },
    smi: (text: string, code = 0) => {
      put("answer", text);
      put("smi", `#!/bin/sh\ncat '${folder}/answer'; exit ${code}\n`);
      return faultsOf(gpu);
    },
  };
}

it("a slot power message is a note that needs no action", async () => {
  const one = host();
  const line =
    "mlx5_core 0000:01:00.0: mlx5_pcie_event:326:(pid 12): Detected insufficient power on the PCIe slot (27W).\n";
  expect(await one.log(line)).toMatchObject([
    { severity: "info", action: expect.stringMatching(/^No action required while/) },
  ]);
});

describe("the reason why nvidia-smi cannot reach a GPU decides its fault", () => {
  it.each([
    [
      "Unable to communicate with GPU because it is insufficiently powered.",
      "gpu_driver_failed",
      /power cables/,
    ],
    ["Insufficient External Power", "gpu_driver_failed", /power cables/],
    ["Interrupt Request Issue", "gpu_driver_failed", /MSI/],
    ["GPU requires reset", "gpu_needs_reset", /reset/],
    ["Corrupted infoROM", "gpu_broken", /replace the GPU/],
    ["Insufficient Permissions", "check_gave_no_result", /\/dev\/nvidia/],
    ["In use by another client", "check_gave_no_result", /^Wait/],
    ["Unknown Error", "gpu_lost", /reboot/],
    ["GPU is lost.  Reboot the system to recover this GPU", "gpu_lost", /reboot/],
  ])("%s", async (reason, kind, action) => {
    expect(await host().smi(noHandle(reason), 255)).toMatchObject([
      { kind, subject: `gpu:${second}`, action: expect.stringMatching(action) },
    ]);
  });

  it("also beside the values of the other GPUs", async () => {
    const reason = "insufficiently powered.\nThis may be because not all required external power cables are";
    expect(await host().smi(`${noHandle(reason)}\n${ofFirst}`, 8)).toMatchObject([
      { kind: "gpu_driver_failed" },
    ]);
  });
});

describe("Unknown Error in a container", () => {
  it("is no lost GPU where nothing else speaks against the GPU", async () => {
    expect(await host({ isContainer: true }).smi(noHandle("Unknown Error"), 255)).toMatchObject([
      { kind: "check_gave_no_result", action: expect.stringMatching(/^Run nvidia-smi on the host/) },
    ]);
  });

  it.each<[string, (one: ReturnType<typeof host>) => unknown]>([
    ["answered before", (one) => one.smi(ofSecond)],
    [
      "fell off the bus by the kernel log",
      (one) => one.log(`NVRM: GPU ${second}: GPU has fallen off the bus.\n`),
    ],
    ["left the bus", (one) => rmSync(join(one.folder, "sys/bus/pci/devices", second), { recursive: true })],
  ])("is a lost GPU where it %s", async (_, happen) => {
    const one = host({ isContainer: true });
    await happen(one);
    expect(await one.smi(noHandle("Unknown Error"), 255)).toMatchObject([{ kind: "gpu_lost" }]);
  });
});

describe("a GPU that the driver does not support", () => {
  it("is the same warning in the kernel log and in the check of GPUs", async () => {
    const one = host();
    const [logged] = await one.log(unsupported(second));
    expect(logged).toMatchObject({
      severity: "warning",
      action: expect.stringMatching(/^Rebooting will not/),
    });
    expect(await one.smi(ofFirst)).toEqual([logged]);
  });

  it("gets the current wording when an earlier version saved the fault", () => {
    const saved = {
      key: `gpu_unsupported/${second}`,
      subject: second,
      summary: "Old wording (%)",
      advice: "Old advice.",
    } as KeptFault;
    expect(besideRoster(saved, createGpuRoster())).toMatchObject({
      summary: startCauses.unsupported.summary,
      advice: remedyText(startCauses.unsupported.remedy),
    });
  });

  it("is known by its model without the kernel log, and is none of the expected GPUs", async () => {
    const one = host({ expectedGpus: 2 });
    one.put(`sys/bus/pci/devices/${second}/device`, "0x1b82\n");
    one.put("proc/driver/nvidia/version", open);
    expect((await one.smi(ofFirst)).map(({ kind, severity }) => `${kind} ${severity}`)).toEqual([
      "gpus_missing critical",
      "gpu_driver_failed warning",
    ]);
  });

  it.each(["log", "smi"])(
    "is broken where another of its model works, whether %s looks first",
    async (order) => {
      const one = host();
      for (const busId of [first, second]) one.put(`sys/bus/pci/devices/${busId}/device`, "0x2330\n");
      rmSync(join(one.folder, "proc/driver/nvidia/gpus", second), { recursive: true });
      if (order === "smi") await one.smi(ofFirst);
      await one.log(unsupported(second));
      const faults = [
        { severity: "critical", action: expect.stringMatching(/^This indicates a faulty GPU/) },
      ];
      expect(await one.smi(ofFirst)).toMatchObject(faults);
      expect(await one.log("")).toMatchObject(faults);
    },
  );

  it("makes nvidia-smi look again, once, and not where it lists the GPU", () => {
    const roster = createGpuRoster();
    roster.update({ busId: first, index: 0, uuid: "", recoveryAction: null, seenAt: 0 });
    for (const busId of [first, second, second]) roster.refuse(startFault(startCauses.power, busId));
    expect(roster.queryRequests).toBe(1);
  });

  it("is why nvidia-smi fails, where the driver took no GPU", async () => {
    const one = host();
    await one.log(unsupported(first) + unsupported(second));
    const fault = { kind: "gpu_driver_failed", severity: "critical" };
    expect(await one.smi("couldn't communicate with the NVIDIA driver", 9)).toMatchObject([fault, fault]);
  });

  it("is critical and not lost where it worked with the driver before", async () => {
    const one = host();
    await one.smi(ofSecond);
    await one.presence();
    rmSync(join(one.folder, "proc/driver/nvidia/gpus", second), { recursive: true });
    await one.log(unsupported(second));
    const faults = [{ kind: "gpu_driver_failed", severity: "critical", subject: `gpu:${second}` }];
    expect(await one.presence()).toMatchObject(faults);
    expect(await one.smi(ofFirst)).toMatchObject(faults);
  });

  it.each([
    ["0x1db6", open, /does not support/],
    ["0x1db6", closed("580.95.05"), null],
    ["0x1db6", closed("590.48.01"), /does not support/],
    ["0x102d", closed("470.256.02"), null],
    ["0x102d", closed("535.54.03"), /does not support/],
    ["0x1eb8", open, null],
    ["0x2901", closed("570.144"), /requires the NVIDIA open/],
    ["0x2901", open, null],
    [null, open, null],
    ["0x1db6", null, null],
  ])("device %s with %s gives %s", (device, version, summary) => {
    const fault = unsupportedFault(second, device, version);
    expect(fault?.summary ?? null).toEqual(summary === null ? null : expect.stringMatching(summary));
  });
});
