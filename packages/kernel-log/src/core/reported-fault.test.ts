import { expectTypedRemedy } from "@ringrift/probe-kit/test-kit";
import { createGpuRoster } from "@ringrift/probes-gpu/internal";
import type { Fault } from "@ringrift/protocol";
import { advise, asksForDrain } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { gpuFault } from "./gpu-fault.ts";
import { hostFault } from "./host-fault.ts";
import type { KeptFault, LoggedFault } from "./kernel-memory.ts";
import { reportedGpuFault, reportedHostFault } from "./reported-fault.ts";
import { xidCatalog } from "./xid-catalog.ts";
import { isBroken } from "./xid-followers.ts";
import { parseXidLine } from "./xid-line.ts";

const at = 1_800_000_000;

function keep(fault: LoggedFault | null, count = 1): KeptFault {
  if (fault === null) throw new Error("the line has no fault");
  return { ...fault, bootId: "boot", firstAt: at, lastAt: at, count };
}

describe("a fault of the host", () => {
  it.each([
    [
      "Out of memory: Killed process 4242 (python) total-vm:1kB",
      "warning out_of_memory process:python: Process python was OOM-killed: the node ran out of memory",
    ],
    [
      "I/O error, dev nvme0n1, sector 2048 op 0x1:(WRITE)",
      "warning disk_errors disk:nvme0n1: I/O errors on disk nvme0n1",
    ],
    [
      "EXT4-fs error (device sda1): ext4_find_entry:1455",
      "critical filesystem_damaged disk:sda1: The file system on sda1 is corrupted",
    ],
    [
      "EXT4-fs (sda1): Remounting filesystem read-only",
      "critical filesystem_read_only disk:sda1: The file system on sda1 was remounted read-only after an error",
    ],
    [
      "INFO: task nfsd:123 blocked for more than 120 seconds.",
      "warning process_stuck process:nfsd: Process nfsd is blocked in the kernel (hung task)",
    ],
    [
      "watchdog: BUG: soft lockup - CPU#3 stuck for 23s! [python:4242]",
      "critical kernel_fault node: CPU lockup or stall detected (CPU#3)",
    ],
    ["Oops: 0000 [#1] SMP", "critical kernel_fault node: Internal kernel error: Oops"],
    [
      "pcieport 0000:3a:00.0: AER: Corrected error received: 0000:3b:00.0",
      "warning hardware_error pci:0000:3b:00.0: PCIe device 0000:3b:00.0 has a high rate of correctable errors",
    ],
    [
      "pcieport 0000:3a:00.0: AER: Uncorrected (Fatal) error received: 0000:3b:00.0",
      "critical hardware_error pci:0000:3b:00.0: PCIe device 0000:3b:00.0 has uncorrectable errors",
    ],
    [
      "ice 0000:12:00.0 ens1f0: NIC Link is Down",
      "warning port_flapping port:ens1f0: The link on ens1f0 is flapping",
    ],
    [
      "EDAC MC0: 1 CE memory read error on CPU_SrcID#0",
      "warning hardware_error node: High rate of correctable memory errors (MC0)",
    ],
    [
      "EDAC MC0: 1 UE memory read error on CPU_SrcID#0",
      "critical hardware_error node: A memory module failed (MC0)",
    ],
    [
      "CPU3: Package temperature above threshold, cpu clock throttled",
      "warning cpu_overheating node: The CPU is thermally throttled",
    ],
    [
      "NVRM: GPU 0000:3b:00.0: RmInitAdapter failed! (0x26:0xffff:1290)",
      "critical gpu_driver_failed gpu:0000:3b:00.0: The GPU driver failed to initialize (0000:3b:00.0)",
    ],
    [
      "NVRM: API mismatch: the client has the version 535.1, but",
      "info gpu_program_error node: An application's NVIDIA libraries do not match the driver",
    ],
    [
      "Memory cgroup out of memory: Killed process 4242 (python) total-vm:1kB",
      "info out_of_memory process:python: Process python was OOM-killed: it exceeded its memory limit",
    ],
    [
      "md/raid1:md1: Disk failure on sda3, disabling device.",
      "warning array_degraded array:md1: RAID array md1 is degraded",
    ],
    [
      "nfs: server nas1 not responding, still trying",
      "warning network_mount_down server:nas1: Network storage nas1 is unresponsive or denying access",
    ],
    [
      "mlx5_core 0000:12:00.0: temp_warn:170:(pid 0): High temperature on sensors with bit set 0 1",
      "warning hardware_error pci:0000:12:00: NIC 0000:12:00 or its transceiver is overheating",
    ],
    [
      "NVRM: The NVIDIA probe routine was not called for 3 device(s).",
      "critical gpu_driver_failed node: Another driver has claimed 3 of the GPUs, blocking the NVIDIA driver",
    ],
    [
      "NVRM: GPU0 _kgspRpcRecvPoll: GSP RM heartbeat timed out",
      "critical gpu_needs_reset node: A GPU needs a reset (driver ID GPU0)",
    ],
    [
      "amdgpu 0000:68:00.0: {1}uncorrectable hardware error(ERREVENT_ATHUB_INTERRUPT) detected!",
      "critical gpu_needs_reset gpu:0000:68:00.0: GPU 0000:68:00.0 had an uncorrectable error",
    ],
  ])("%s", (line, expected) => {
    const { severity, kind, subject, summary, evidence } = reportedHostFault(keep(hostFault(line)));
    expect(`${severity} ${kind} ${subject}: ${summary}`).toBe(expected);
    expect(evidence).toContain(line.slice(0, 60));
  });

  it("of a kind that only another version knows is a fault of the kernel", () => {
    const kept = { ...keep(hostFault("Oops: 0000 [#1] SMP")), key: "flux/x", reason: "flux is low" };
    expect(reportedHostFault(kept)).toMatchObject({ kind: "kernel_fault", summary: "flux is low" });
  });
});

describe("an error of a GPU", () => {
  const roster = createGpuRoster();
  roster.update({ busId: "0000:3b:00.0", index: 5, uuid: "GPU-5", recoveryAction: null, seenAt: at });
  const xid = (code: number, text = "words") =>
    `NVRM: Xid (PCI:0000:3b:00): ${code}, pid=7, name=python, ${text}`;
  const reported = (line: string, count = 1) => {
    const parsed = parseXidLine(line);
    if (parsed === null) throw new Error("no Xid");
    return reportedGpuFault(keep(gpuFault(parsed), count), roster);
  };

  it.each([
    [xid(79), "critical gpu_lost: GPU 5 fell off the bus (Xid 79)"],
    [xid(46), "critical gpu_needs_reset: GPU 5 stopped processing (Xid 46)"],
    [xid(48), "critical gpu_needs_reset: Xid 48 on GPU 5: uncorrectable double-bit ECC error"],
    [xid(54), "critical gpu_broken: Xid 54 on GPU 5: clocks reduced by insufficient auxiliary power"],
    [xid(94), "warning gpu_error: Xid 94 on GPU 5: contained memory error"],
    [xid(63), "info gpu_error: Xid 63 on GPU 5: row remapping or page retirement event"],
    [xid(13), "info gpu_program_error: Application error on GPU 5 (Xid 13)"],
    [xid(999), "warning gpu_error: GPU 5 reported an unrecognized error (Xid 999)"],
    [
      xid(154, "GPU recovery action changed from 0x0 (None) to 0x1 (GPU Reset Required)"),
      "critical gpu_needs_reset: GPU 5 needs a reset (Xid 154)",
    ],
    [
      xid(154, "GPU recovery action changed from 0x0 (None) to 0x2 (Node Reboot Required)"),
      "critical gpu_needs_reset: GPU 5 needs a node reboot (Xid 154)",
    ],
    [
      xid(154, "GPU recovery action changed from 0x0 (None) to 0x5 (Recover IMEX Domain)"),
      "warning gpu_error: GPU 5 needs manual recovery: Recover IMEX Domain (Xid 154)",
    ],
    [
      "nvidia-nvswitch3: SXid (PCI:0000:05:00.0): 19084, Fatal, Link 28 AN1 Heartbeat Timeout Error",
      "critical nvlink_fabric_error: NVSwitch 0000:05:00.0 reported an error (SXid 19084)",
    ],
  ])("%s", (line, expected) => {
    const { severity, kind, summary } = reported(line);
    expect(`${severity} ${kind}: ${summary}`).toBe(expected);
  });

  it("says how often it happened, which program ran, and what to do", () => {
    expect(reported(xid(79), 3)).toMatchObject({
      subject: "gpu:0000:3b:00.0",
      action: expect.stringContaining("reboot"),
      evidence: "0000:3b:00.0: Xid 79, the GPU fell off the bus, process python (pid 7): words (3 times)",
    });
    expect(reported(xid(79)).evidence).toMatch(/: words$/);
  });
});

it("A lost GPU is named with its bus id once nvidia-smi gives its number to another one", () => {
  const roster = createGpuRoster();
  const gpu = { index: 5, uuid: "", recoveryAction: null };
  const line = parseXidLine("NVRM: Xid (PCI:0000:15:00): 79, pid=1, GPU has fallen off the bus.");
  const summary = () => (line === null ? "" : reportedGpuFault(keep(gpuFault(line)), roster).summary);
  roster.update({ ...gpu, busId: "0000:15:00.0", seenAt: 1 });
  expect(summary()).toBe("GPU 5 fell off the bus (Xid 79)");
  roster.update({ ...gpu, busId: "0000:16:00.0", seenAt: 2 });
  expect(summary()).toBe("GPU 5 (0000:15:00.0) fell off the bus (Xid 79)");
});

describe("the remedy of a saved fault", () => {
  const stepsOf = ({ remedy = [] }: Fault): string => remedy.map(({ type }) => type).join(" ");
  const xidFault = (text: string): KeptFault => {
    const line = parseXidLine(`NVRM: Xid (PCI:0000:3b:00): ${text}`);
    return keep(line && gpuFault(line));
  };

  it.each(xidCatalog)("is typed for Xid $code, and drains only a broken GPU", ({ code }) => {
    const kept = xidFault(`${code}, error`);
    const fault = reportedGpuFault(kept, createGpuRoster());
    expectTypedRemedy(fault);
    expect(fault).toMatchObject({ action: kept.advice, xid: code });
    expect(asksForDrain(fault)).toBe(isBroken(kept));
  });

  it.each([
    ["79, GPU has fallen off the bus.", {}, "drain reboot note"],
    ["48, error", {}, "drain reset_gpu note"],
    ["48, error", { action: "reboot" }, "drain reboot note"],
    ["48, error", { action: "inspect_hardware" }, "drain service note"],
    ["45, caused by previous Xid 48", {}, "drain reset_gpu note"],
    ["31, error", {}, "note task note"],
  ] as const)("follows from Xid %s and %j, not from the saved text", (text, change, steps) => {
    const kept = { ...xidFault(text), ...change, advice: "Old advice." };
    expect(stepsOf(reportedGpuFault(kept, createGpuRoster()))).toBe(steps);
  });

  it("of a cleanup has the Xid that caused it", () => {
    const xids = ["45, caused by previous Xid 145", "45, Ch 00000002"].map(
      (text) => reportedGpuFault(xidFault(text), createGpuRoster()).xid,
    );
    expect(xids).toEqual([145, 45]);
  });

  it("includes what its kernel message names", () => {
    const kept = keep(hostFault("EDAC MC0: 1 UE memory read error on DIMM_A1 (channel:0)"));
    expect(reportedHostFault(kept).remedy?.slice(0, 2)).toEqual([
      advise.drain(),
      advise.service("Replace memory module DIMM_A1."),
    ]);
  });

  it("is the text that another version saved for a host fault", () => {
    const kept = { ...keep(hostFault("Oops: 0000 [#1] SMP")), advice: "Drain the node and call us." };
    expect(reportedHostFault(kept).action).toBe(kept.advice);
    expect(asksForDrain(reportedHostFault(kept))).toBe(true);
  });
});
