import { createGpuRoster } from "@ringrift/probes-gpu/internal";
import { describe, expect, it } from "vitest";
import { judgeKernelLog } from "./judge-kernel-log.ts";
import { createKernelFaults } from "./kernel-faults.ts";
import type { DiskFacts } from "./volumes.ts";

function host(disks: Readonly<Record<string, DiskFacts>> = {}) {
  const roster = createGpuRoster();
  const modules = new Set<string>();
  const faults = createKernelFaults(
    "boot",
    roster,
    null,
    (name) => disks[name] ?? {},
    (name) => modules.has(name),
  );
  const evidence = { faults, from: "", problem: null, memoryProblem: null, linesRead: 0, linesLost: 0 };
  /** What the check reports once these lines were written. */
  const after = (at: number, ...messages: readonly string[]) => {
    for (const message of messages) faults.take({ position: `${at}`, bootId: "boot", at, message }, at);
    faults.settle(at);
    return judgeKernelLog(evidence, { logWanted: true }, at).faults.map(
      ({ severity, subject }) => `${severity} ${subject}`,
    );
  };
  const list = (busId: string, seenAt: number) =>
    roster.update({ busId, index: 0, uuid: "", recoveryAction: undefined, seenAt });
  return { after, list, modules };
}

const rbd = "rbd: rbd0: write at objno 12 0~4096 result -108";
const failing = (disk: string) => `Buffer I/O error on dev ${disk}, logical block 5, lost async page write`;

describe("the volume of a pod", () => {
  const ofPod = { isRemote: true, mountedBy: "pods" } as const;

  it.each([
    ["nvme nvme1: Disabling device after reset failure: -19", "disk:nvme1"],
    ["ata1.00: failed command: READ FPDMA QUEUED", "disk:ata1.00"],
    [failing("md0"), "disk:md0"],
    [failing("dm-0"), "disk:dm-0"],
    ["INFO: task python:123 blocked for more than 120 seconds.", "process:python"],
  ])("does not hide %s", (line, subject) => {
    const { after } = host({ rbd0: ofPod, "dm-0": { mountedBy: "host" } });
    expect(after(0, rbd, line)).toEqual(["info disk:rbd0", `warning ${subject}`]);
  });

  it("does not make a note of the node's volume", () => {
    const { after } = host({ rbd0: { isRemote: true, mountedBy: "host" }, "dm-3": ofPod });
    expect(after(0, rbd, failing("dm-3"))).toEqual(["warning disk:rbd0", "info disk:dm-3"]);
  });
});

describe("a fault ends with its repair", () => {
  it.each(["nvidia_uvm", "nvidia_peermem"])("once module %s is loaded", (name) => {
    const { after, modules } = host();
    modules.add("nvidia");
    expect(after(0, `${name}: Unknown symbol a_symbol (err -2)`)).toHaveLength(1);
    modules.add(name);
    expect(after(5)).toEqual([]);
  });

  it("with its cause that names no GPU, once the GPU that failed is listed", () => {
    const { after, list } = host();
    after(
      0,
      "NVRM: Can't find an IRQ for your NVIDIA card!",
      "nvidia: probe of 0000:3b:00.0 failed with error -1",
    );
    list("0000:1b:00.0", 100);
    expect(after(100)).toEqual(["critical gpu:0000:3b:00.0"]);
    list("0000:3b:00.0", 200);
    expect(after(200)).toEqual([]);
  });

  it("once nvidia-smi lists a GPU that did not answer on the bus", () => {
    const { after, list } = host();
    expect(after(0, "nvidia 0000:3b:00.0: not ready 65535ms after FLR; giving up")).toHaveLength(1);
    list("0000:3b:00.0", 100);
    expect(after(100)).toEqual([]);
  });
});

it("A lighter line of the same rule neither ends nor prolongs a heavy fault", () => {
  const { after } = host();
  const lighter = "nvidia-nvswitch: Version mismatch";
  after(0, "nvidia-nvswitch2: Failed to initialize device : -5");
  expect(after(80_000, lighter)).toEqual(["critical node"]);
  expect(after(90_000, lighter)).toEqual(["warning node"]);
});

it("No rule reads what stands behind the longest message of the kernel", () => {
  const card = "mlx5_core 0000:12:00.0: ";
  const lines = [`${card}Fatal error 1 detected`, `${card}${"x".repeat(1024)} health recovery succeeded`];
  expect(host().after(0, ...lines)).toEqual(["critical pci:0000:12:00"]);
});
