import { createGpuRoster } from "@ringrift/probes-gpu/internal";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { judgeKernelLog, judgeXids } from "./judge-kernel-log.ts";
import { createKernelFaults, type KernelFaults } from "./kernel-faults.ts";
import type { KernelMemory } from "./kernel-memory.ts";

const hour = 3600;

/** A host whose log is written and read line by line, at a time of its own. */
function host(bootId = "boot-1", saved: KernelMemory | null = null, roster = createGpuRoster()) {
  const faults = createKernelFaults(bootId, roster, saved);
  let position = 0;
  faults.settle(0);
  const write = (at: number, ...messages: string[]): void => {
    for (const message of messages) {
      position += 1;
      faults.take({ position: `${bootId}-${position}`, bootId, at, message }, at);
    }
    faults.settle(at);
  };
  return { faults, write, roster };
}

const xid = (code: number, bus = "3b", text = "words") =>
  `NVRM: Xid (PCI:0000:${bus}:00): ${code}, pid=1, ${text}`;
const told = (faults: KernelFaults, at: number) => faults.errors(at).map(({ gpu, xid }) => [gpu, xid]);
const kept = (faults: KernelFaults, at: number) => faults.gpuFaults(at).map(({ key, count }) => [key, count]);

describe("errors of GPUs", () => {
  it("are told once while they go on, and every line is counted", () => {
    const { faults, write } = host();
    for (let at = 0; at < 300; at += 6) write(at, xid(119));
    expect(told(faults, 300)).toEqual([["0000:3b:00.0", 119]]);
    expect(faults.errorCounts()).toEqual([{ kind: "xid", busId: "0000:3b:00.0", code: "119", count: 50 }]);
    write(601, xid(119));
    expect(told(faults, 601)).toHaveLength(2);
  });

  it("of another GPU or another code are news of their own", () => {
    const { faults, write } = host();
    write(1, xid(48), xid(48, "af"), xid(63), xid(48));
    expect(told(faults, 1)).toEqual([
      ["0000:3b:00.0", 48],
      ["0000:af:00.0", 48],
      ["0000:3b:00.0", 63],
    ]);
  });

  it("stay a fault until their window is over: minutes for a program's, a day for a GPU's, a week for the bus", () => {
    const { faults, write } = host();
    write(0, xid(31), xid(119), xid(79));
    expect(faults.gpuFaults(599)).toHaveLength(3);
    expect(kept(faults, 601).map(([key]) => key)).toEqual(["xid/0000:3b:00.0/119", "xid/0000:3b:00.0/79"]);
    expect(kept(faults, 25 * hour).map(([key]) => key)).toEqual(["xid/0000:3b:00.0/79"]);
    expect(faults.gpuFaults(8 * 24 * hour)).toEqual([]);
  });

  it("end when the driver is loaded again, which a lost GPU does not survive", () => {
    const { faults, write } = host();
    write(0, xid(119), xid(79, "af"));
    write(5, "NVRM: loading NVIDIA UNIX x86_64 Kernel Module  535.54.03");
    expect(kept(faults, 5)).toEqual([["xid/0000:af:00.0/79", 1]]);
  });

  it("end when the driver wants nothing done with the GPU any more", () => {
    const { faults, write } = host();
    write(0, xid(119), xid(119, "af"));
    write(9, xid(154, "3b", "GPU recovery action changed from 0x1 (GPU Reset Required) to 0x0 (None)"));
    expect(kept(faults, 9).map(([key]) => key)).toEqual(["xid/0000:af:00.0/119", "xid/0000:3b:00.0/154"]);
    write(10, xid(154, "af", "GPU recovery action changed from 0x0 (None) to 0x1 (GPU Reset Required)"));
    expect(kept(faults, 10).map(([key]) => key)).toContain("xid/0000:af:00.0/119");
  });

  it("end when nvidia-smi, well after, says that the driver wants nothing done", () => {
    const { faults, write, roster } = host();
    write(0, xid(119));
    const gpu = { busId: "00000000:3B:00.0", index: 0, uuid: "GPU-1" };
    roster.update({ ...gpu, recoveryAction: null, seenAt: 30 });
    faults.settle(31);
    expect(faults.gpuFaults(31)).toHaveLength(1);
    roster.update({ ...gpu, recoveryAction: "Reset", seenAt: 90 });
    faults.settle(91);
    expect(faults.gpuFaults(91)).toHaveLength(1);
    roster.update({ ...gpu, recoveryAction: null, seenAt: 120 });
    faults.settle(121);
    expect(faults.gpuFaults(121)).toEqual([]);
  });

  it("end when an operator says so in the log, and are news if they come back", () => {
    const { faults, write } = host();
    write(0, xid(79), xid(79, "af"));
    write(1, "ringrift: cleared 0000:3b:00");
    expect(kept(faults, 1)).toEqual([["xid/0000:af:00.0/79", 1]]);
    expect(told(faults, 1)).toEqual([["0000:af:00.0", 79]]);
    write(2, xid(79));
    expect(told(faults, 2)).toHaveLength(2);
    write(3, "ringrift: cleared all");
    expect(faults.gpuFaults(3)).toEqual([]);
  });

  it("that were over before they were read are counted and not told", () => {
    const { faults } = host();
    faults.take({ position: "1", bootId: "boot-1", at: 0, message: xid(31) }, 5 * hour);
    faults.take({ position: "2", bootId: "boot-1", at: 0, message: xid(119) }, 5 * hour);
    faults.take({ position: "3", bootId: "boot-1", at: 1, message: "ringrift: cleared all" }, 5 * hour);
    faults.settle(5 * hour);
    expect(told(faults, 5 * hour)).toEqual([]);
    expect(faults.errorCounts()).toHaveLength(2);
  });

  it("are told at most twenty times a minute, and the rest is counted", () => {
    const { faults, write } = host();
    for (let bus = 16; bus < 46; bus += 1) write(1, xid(79, bus.toString(16)));
    expect(faults.changes.gpu).toBe(20);
    expect(faults.unreported).toBe(10);
    expect(faults.gpuFaults(1)).toHaveLength(30);
  });

  it("have a bounded number of series, whatever is written", () => {
    const { faults } = host();
    for (let code = 0; code < 5000; code += 1)
      faults.take({ position: String(code), bootId: "boot-1", at: 1, message: xid(code) }, 1);
    const counts = faults.errorCounts();
    expect(counts.length).toBeLessThanOrEqual(256);
    expect(counts.reduce((sum, { count }) => sum + count, 0)).toBe(5000);
    expect(faults.gpuFaults(1).length).toBeLessThanOrEqual(256);
  });
});

describe("errors of programs", () => {
  const day = 24 * hour;
  const crash = (program: string, code = 31, bus = "3b") =>
    `NVRM: Xid (PCI:0000:${bus}:00): ${code}, pid=${program.length}, name=${program}, words`;
  const suspects = (faults: KernelFaults, at: number) => faults.suspectGpus(at).map(({ busId }) => busId);

  it("are no fault of the GPU, however often one program fails, and under all names of Python", () => {
    const { faults, write } = host();
    for (let at = 0; at < 2 * day; at += hour)
      write(
        at,
        ...["python", "python3.11", "pt_main_thread", "ray::Trainer", "namd3"].map((name) => crash(name)),
      );
    expect(suspects(faults, 2 * day)).toEqual([]);
    expect(faults.gpuFaults(2 * day - hour).every(({ severity }) => severity === "info")).toBe(true);
  });

  it("that hit several GPUs at once are those of the programs", () => {
    const { faults, write } = host();
    const buses = ["3b", "5e"];
    for (const [index, program] of ["a", "b", "c"].entries())
      write(index * hour, ...buses.map((bus) => crash(program, 31, bus)));
    expect(suspects(faults, 3 * hour)).toEqual([]);
    write(4 * hour, crash("a"), crash("b"), crash("c"));
    expect(suspects(faults, 5 * hour)).toEqual(["0000:3b:00.0"]);
  });

  it("make the GPU a suspect when three programs fail on it within a week, also over restarts and reboots", () => {
    const first = host();
    first.write(0, crash("namd3"), crash("lammps", 13, "af"));
    const second = host("boot-1", first.faults.memory());
    second.write(3 * day, crash("vllm", 43));
    expect(suspects(second.faults, 3 * day)).toEqual([]);
    const third = host("boot-2", second.faults.memory());
    third.write(6 * day, crash("python3", 43));
    expect(third.faults.suspectGpus(6 * day)).toEqual([
      { busId: "0000:3b:00.0", programs: ["namd3", "vllm", "python"] },
    ]);
    expect(third.faults.changes.gpu).toBeGreaterThan(1);
    expect(suspects(third.faults, 7 * day + 1)).toEqual([]);
  });

  it("are forgotten when an operator clears the GPU, or when another GPU stands there", () => {
    const roster = createGpuRoster();
    const put = (uuid: string) =>
      roster.update({ busId: "0000:3b:00.0", index: 0, uuid, recoveryAction: null, seenAt: 0 });
    put("GPU-1");
    const { faults, write } = host("boot-1", null, roster);
    const programs = ["a", "b", "c"].map((name) => crash(name));
    write(0, ...programs);
    expect(suspects(faults, 1)).toHaveLength(1);
    write(2, "ringrift: cleared 0000:3b:00.0");
    expect(suspects(faults, 2)).toEqual([]);
    write(3, ...programs);
    put("GPU-2");
    expect(suspects(faults, 4)).toEqual([]);
  });

  it("are reported once for each program", () => {
    const { faults, write } = host();
    write(0, crash("a"), crash("a"), crash("b"));
    expect(faults.errors(1).map(({ program }) => program)).toEqual(["a", "b"]);
  });

  it("have a bound, whatever is written", () => {
    const { faults, write } = host();
    for (let index = 0; index < 2000; index += 1)
      write(index, crash(`p${index}`, 31, (index % 200).toString(16)));
    expect(faults.memory().programFailures?.length).toBeLessThanOrEqual(256);
  });
});

describe("a restart of the agent", () => {
  it("keeps faults, counts and errors, and marks the errors as told", () => {
    const first = host();
    first.write(0, xid(79));
    const second = host("boot-1", first.faults.memory());
    expect(second.faults.errors(1)).toMatchObject([{ xid: 79, toldBefore: true }]);
    expect(kept(second.faults, 1)).toEqual([["xid/0000:3b:00.0/79", 1]]);
    expect(second.faults.errorCounts()).toMatchObject([{ count: 1 }]);
  });

  it("does not count an error of a program that an older version saved as a fault of the host", () => {
    const first = host();
    first.write(0, xid(31), xid(94));
    const memory = first.faults.memory();
    const old = memory.gpuFaults.map((fault) => ({ ...fault, severity: "warning" as const }));
    const second = host("boot-1", { ...memory, gpuFaults: old });
    expect(second.faults.gpuFaults(1).map(({ key, severity }) => [key, severity])).toEqual([
      ["xid/0000:3b:00.0/31", "info"],
      ["xid/0000:3b:00.0/94", "warning"],
    ]);
  });

  it("tells of a line that was written meanwhile, though it repeats an old one", () => {
    const first = host();
    first.write(0, xid(79));
    const second = host("boot-1", first.faults.memory());
    second.write(2, xid(79));
    expect(second.faults.errors(2).map(({ toldBefore }) => toldBefore)).toEqual([true, false]);
  });
});

describe("a reboot", () => {
  it("ends every fault, and what was to be done about errors", () => {
    const first = host();
    first.write(0, xid(79), "INFO: task kworker:1 blocked for more than 120 seconds.");
    const second = host("boot-2", first.faults.memory());
    expect(second.faults.gpuFaults(1)).toEqual([]);
    expect(second.faults.hostFaults(1)).toEqual([]);
    expect(second.faults.errors(1)).toEqual([]);
  });

  it("that did not help, twice, asks for hands instead of another one", () => {
    let memory: KernelMemory | null = null;
    for (const [index, bootId] of ["boot-1", "boot-2", "boot-3"].entries()) {
      const { faults, write } = host(bootId, memory);
      write(index * hour, xid(79));
      memory = faults.memory();
      expect(faults.gpuFaults(index * hour)[0]?.action).toBe(index < 2 ? "reboot" : "inspect_hardware");
    }
  });
});

describe("faults of the host", () => {
  it("begin at their number of lines: one link that goes down is none, three in ten minutes are", () => {
    const { faults, write } = host();
    const down = "e1000e 0000:00:1f.6 eth0: NIC Link is Down";
    write(0, down, down);
    expect(faults.changes.host).toBe(0);
    write(10, down);
    expect(faults.changes.host).toBe(1);
    expect(faults.hostFaults(10)).toMatchObject([{ subject: "eth0", count: 3, needed: 3 }]);
    expect(faults.kindCounts().link_down).toBe(3);
    expect(faults.hostFaults(700)).toEqual([]);
  });

  it("of a file system that became read-only end when it is mounted again", () => {
    const { faults, write } = host();
    write(0, "EXT4-fs (sda1): Remounting filesystem read-only");
    expect(faults.hostFaults(9)).toHaveLength(1);
    write(10, "EXT4-fs (sda1): mounted filesystem with ordered data mode r/w");
    expect(faults.hostFaults(10)).toEqual([]);
  });
});

describe("one cause", () => {
  const now = 100;
  const summaries = ({ faults }: ReturnType<typeof host>, at = now): string[] => {
    const evidence = { faults, from: "", problem: null, memoryProblem: null, linesRead: 1, linesLost: 0 };
    const expected = { logWanted: true, gpus: true };
    return [
      ...judgeXids(evidence, expected, createGpuRoster(), at).faults,
      ...judgeKernelLog(evidence, expected, at).faults,
    ].map(({ severity, kind, subject }) => `${severity} ${kind} ${subject}`);
  };
  const deadGpu = [
    "NVRM: The NVIDIA GPU 0000:b3:00.0",
    "NVRM: (PCI ID: 10de:26b5) installed in this system has",
    "NVRM: fallen off the bus and is not responding to commands.",
  ];
  const driverFails = [
    "nvidia 0000:b3:00.0: probe with driver nvidia failed with error -1",
    "NVRM: The NVIDIA probe routine failed for 1 device(s).",
    "NVRM: None of the NVIDIA devices were initialized.",
  ];

  it.each([
    ["one record", [deadGpu.join("\n")]],
    ["three lines", deadGpu],
    ["one line", [deadGpu.join(" ").replaceAll(" NVRM:", "")]],
  ])("is a GPU that was dead when its driver started, in %s", (_, lines) => {
    const one = host();
    one.write(now, ...lines, ...driverFails);
    expect(summaries(one)).toEqual(["critical gpu_lost gpu:0000:b3:00.0"]);
    expect(one.faults.gpuFaults(now)[0]?.reason).not.toContain("Xid");
  });

  it("is not a GPU that the driver only does not support", () => {
    const one = host();
    one.write(
      now,
      "NVRM: The NVIDIA GPU 0000:b3:00.0 (PCI ID: 10de:1b06)",
      "NVRM: installed in this system is not supported by the",
      "NVRM: NVIDIA 580.54 driver release.",
      "NVRM: GPU 0000:3b:00.0: GPU has fallen off the bus.",
    );
    expect(summaries(one)).toEqual([
      "critical gpu_lost gpu:0000:3b:00.0",
      "warning gpu_driver_failed gpu:0000:b3:00.0",
    ]);
  });

  it.each([
    ["(PCI ID: 10de:2b85)", "installed in this system requires use of the NVIDIA open kernel modules."],
    ["installed in the system", "requires auto onlining mode online_movable enabled in"],
    ["(PCI ID: 10de:2b85)", "says what no driver has said yet"],
  ])("does not swallow those of other GPUs, after a message that goes on with %s %s", (first, second) => {
    const one = host();
    one.write(
      now,
      `NVRM: The NVIDIA GPU 0000:01:00.0 ${first}`,
      `NVRM: ${second}`,
      "NVRM: Xid (PCI:0000:41:00): 79, pid='<unknown>', name=<unknown>, GPU has fallen off the bus.",
      "NVRM: Xid (PCI:0000:81:00): 48, pid=4242, name=python3, DBE (double bit error) ECC Error",
    );
    expect(
      summaries(one)
        .filter((fault) => !fault.endsWith("gpu_driver_failed gpu:0000:01:00.0"))
        .toSorted(),
    ).toEqual(["critical gpu_lost gpu:0000:41:00.0", "critical gpu_needs_reset gpu:0000:81:00.0"]);
  });

  it("is a dead GPU also where other messages stand between its lines", () => {
    const one = host();
    one.write(now, ...deadGpu.flatMap((line) => [line, "eth0: link up", "NVRM: loading something else"]));
    expect(summaries(one)).toEqual(["critical gpu_lost gpu:0000:b3:00.0"]);
  });

  it("of libraries that do not fit the driver is the program, unless the host's nvidia-smi has them too", () => {
    const one = host();
    one.write(now, "NVRM: API mismatch: the client has the version 535.183.01, but");
    expect(summaries(one)).toEqual(["info gpu_program_error node"]);
    expect(summaries(one, now + 601)).toEqual([]);
    one.write(now + 700, "NVRM: API mismatch: the client 'nvidia-smi' (pid 7)");
    one.roster.hasWrongLibraries = true;
    expect(summaries(one, now + 700)).toEqual(["critical gpu_driver_failed node"]);
  });

  it("of wrong libraries is not taken over from a version that blamed the host", () => {
    const one = host();
    one.write(now, "NVRM: API mismatch: the client has the version 535.183.01, but");
    const saved = one.faults.memory();
    const hostFaults = saved.hostFaults.map((fault) => ({ ...fault, key: "gpu_driver/API mismatch" }));
    expect(summaries(host("boot-1", { ...saved, hostFaults }))).toEqual([]);
  });

  it("is the error with a number, where the driver also asks for a reset without one", () => {
    const one = host();
    one.write(now, "NVRM: GPU0 _kgspRpcRecvPoll: GSP RM heartbeat timed out", xid(119));
    expect(summaries(one)).toEqual(["critical gpu_needs_reset gpu:0000:3b:00.0"]);
    one.write(now + 3600, "NVRM: GPU2 _kgspRpcRecvPoll: GSP RM heartbeat timed out");
    expect(summaries(one, now + 3600)).toContain("critical gpu_needs_reset node");
  });

  it("is the lost GPU, and not the errors of its bus and driver", () => {
    const one = host();
    one.write(
      now,
      "nvidia 0000:3b:00.0: PCIe Bus Error: severity=Uncorrected (Fatal), type=Transaction Layer",
      xid(79),
      "NVRM: GPU 0000:3b:00.0: RmInitAdapter failed! (0x26:0xffff:1290)",
      "pcieport 0000:5a:00.0: AER: Uncorrected (Fatal) error received: 0000:5b:00.0",
    );
    expect(summaries(one)).toEqual([
      "critical gpu_lost gpu:0000:3b:00.0",
      "critical hardware_error pci:0000:5b:00.0",
    ]);
  });

  it("is what the first of several tasks waits for", () => {
    const one = host();
    const hung = (name: string) => `INFO: task ${name}:7 blocked for more than 120 seconds.`;
    one.write(now, hung("python"), hung("rsync"), hung("kworker/u8:1"));
    expect(summaries(one)).toEqual(["warning process_stuck process:python"]);
    one.write(now, "nfs: server nas1 not responding, still trying");
    expect(summaries(one)).toEqual(["warning network_mount_down server:nas1"]);
  });

  it("is a process that was killed for memory, in two lines", () => {
    const one = host();
    one.write(
      now,
      "oom-kill:constraint=CONSTRAINT_MEMCG,oom_memcg=/a/b,task_memcg=/a/b,task=python,pid=42,uid=0",
      "Memory cgroup out of memory: Killed process 42 (python) total-vm:1kB",
    );
    expect(one.faults.hostFaults(now)).toMatchObject([{ severity: "info", count: 1 }]);
  });

  it("is a drive, a file system or an array, whatever lines follow", () => {
    const one = host();
    one.write(
      now,
      "nvme nvme0: I/O 258 QID 4 timeout, aborting",
      "I/O error, dev nvme0n1, sector 2048 op 0x1:(WRITE)",
      "Buffer I/O error on dev nvme0n1p2, logical block 0",
      "Buffer I/O error on dev dm-0, logical block 0, async page read",
      "EXT4-fs error (device sda1): ext4_journal_check_start:83: Detected aborted journal",
      "EXT4-fs (sda1): Remounting filesystem read-only",
      "md/raid1:md1: Disk failure on sda3, disabling device.",
      "md/raid1:md1: Operation continuing on 1 devices.",
    );
    expect(summaries(one)).toEqual([
      "warning disk_errors disk:nvme0n1",
      "critical filesystem_read_only disk:sda1",
      "warning array_degraded array:md1",
    ]);
  });

  it("is a file server, of whose targets each has lines of its own", () => {
    const one = host();
    const target = (name: string, what: string) => `Lustre: ${name}-osc-ffff88203810d800: ${what} ${name}`;
    one.write(now, `${target("scratch-OST0001", "Connection to")} (at 1@o2ib) was lost;`);
    one.write(now, `${target("scratch-OST0002", "Connection to")} (at 1@o2ib) was lost;`);
    expect(new Set(summaries(one))).toEqual(new Set(["warning network_mount_down server:scratch"]));
    one.write(now, target("scratch-OST0001", "Connection restored to"));
    expect(summaries(one)).toHaveLength(1);
    one.write(now, target("scratch-OST0002", "Connection restored to"));
    expect(summaries(one)).toEqual([]);
  });
});

describe("no fault", () => {
  it("is a GPU that belongs to a virtual machine, also after a restart of the agent", () => {
    const taken = "NVRM: The NVIDIA probe routine was not called for 1 device(s).";
    const first = host();
    first.write(0, taken);
    expect(first.faults.hostFaults(0)).toHaveLength(1);
    first.write(
      1,
      "vfio-pci 0000:3b:00.0: vgaarb: changed VGA decodes: olddecodes=io+mem,decodes=io+mem:owns=none",
    );
    expect(first.faults.hostFaults(1)).toEqual([]);
    const second = host("boot-1", first.faults.memory());
    second.write(2, taken);
    expect(second.faults.hostFaults(2)).toEqual([]);
    const afterReboot = host("boot-2", second.faults.memory());
    afterReboot.write(3, taken);
    expect(afterReboot.faults.hostFaults(3)).toHaveLength(1);
  });

  it("is a silent GSP while the driver wants nothing done with any GPU", () => {
    const { faults, write, roster } = host();
    const gpu = { busId: "0000:01:00.0", index: 0, uuid: "GPU-1" };
    roster.update({ ...gpu, recoveryAction: null, seenAt: 100 });
    write(110, "NVRM: GPU0 _kgspRpcRecvPoll: GSP RM heartbeat timed out");
    expect(faults.hostFaults(110)).toEqual([]);
    // The driver hangs, or has changed its mind.
    expect(faults.hostFaults(500)).toHaveLength(1);
    roster.update({ ...gpu, recoveryAction: "Reset", seenAt: 500 });
    expect(faults.hostFaults(500)).toHaveLength(1);
    roster.update({ ...gpu, recoveryAction: null, seenAt: 600 });
    faults.settle(600);
    expect(faults.hostFaults(5000)).toEqual([]);
  });

  it("is a driver that could not start before it was loaded again", () => {
    const { faults, write } = host();
    const load = "NVRM: loading NVIDIA UNIX x86_64 Kernel Module  535.54.03";
    write(0, "NVRM: GPU 0000:3b:00.0: RmInitAdapter failed! (0x26:0xffff:1290)", load);
    expect(faults.hostFaults(0)).toHaveLength(1);
    write(1000, load);
    expect(faults.hostFaults(1000)).toEqual([]);
  });
});

describe("any sequence of lines", () => {
  const message = fc.oneof(
    fc
      .tuple(fc.constantFrom(13, 31, 48, 63, 79, 119, 154), fc.constantFrom("3b", "af"))
      .map(([code, bus]) => xid(code, bus)),
    fc.constantFrom(
      "ringrift: cleared all",
      "NVRM: loading NVIDIA UNIX x86_64 Kernel Module",
      "Out of memory: Killed process 1 (python) total-vm",
      "noise",
    ),
    fc.string(),
  );
  it("counts each error once, and goes on after a restart as if there had been none", async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(message, fc.nat(900)), { maxLength: 40 }), fc.nat(40), (lines, cut) => {
        const whole = host();
        let halves = host();
        let at = 0;
        for (const [index, [text, gap]] of lines.entries()) {
          at += gap;
          if (index === cut) halves = host("boot-1", JSON.parse(JSON.stringify(halves.faults.memory())));
          whole.write(at, text);
          halves.write(at, text);
        }
        expect(halves.faults.errorCounts()).toEqual(whole.faults.errorCounts());
        expect(kept(halves.faults, at)).toEqual(kept(whole.faults, at));
        expect(halves.faults.kindCounts()).toEqual(whole.faults.kindCounts());
      }),
    );
  });
});
