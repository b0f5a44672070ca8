import { describe, expect, it } from "vitest";
import { createFault, type OpenFault } from "./fault.ts";
import type { FaultKind } from "./fault-catalog.ts";
import { isSameFault, joinGpuFaults } from "./joined-faults.ts";
import { advise } from "./remedy-step.ts";

const of = (kind: FaultKind, gpu: number, says: string, fields: Partial<OpenFault> = {}): OpenFault => ({
  ...createFault(kind, `gpu:0000:${gpu}b:00.0`, `GPU ${gpu} ${says}`),
  ageSeconds: 0,
  ...fields,
});
const lost = [0, 1, 2, 3, 4, 5, 6, 7].map((gpu) =>
  of("gpu_lost", gpu, `${gpu === 3 ? "(0000:3b:00.0) " : ""}fell off the bus (Xid 79)`),
);

describe("the faults of one node", () => {
  it("are merged if all GPUs fell off the bus, and their consequences are informational", () => {
    const resets = [0, 3].map((gpu) => of("gpu_needs_reset", gpu, "needs a reset (Xid 154)"));
    const missing = {
      ...createFault("gpus_missing", "node", "0 of 8 expected GPUs detected"),
      ageSeconds: 0,
    };
    const full = { ...createFault("disk_full", "mount:/", "/ is full"), ageSeconds: 0 };
    const found = joinGpuFaults([...resets, missing, ...lost, full], 8);
    expect(found.map(({ severity, summary }) => `${severity}: ${summary}`)).toEqual([
      "info: 2 of 8 GPUs need a reset or a reboot (Xid 154)",
      "info: 0 of 8 expected GPUs detected",
      "critical: 8 of 8 GPUs are lost (Xid 79)",
      "critical: / is full",
    ]);
  });

  it("are merged if the driver requests a reboot for the other GPUs after one is lost", () => {
    const reboot = of("gpu_needs_reset", 1, "", {
      remedy: [advise.drain(), advise.reboot()],
    });
    const severities = (...faults: OpenFault[]) => joinGpuFaults(faults, 8).map(({ severity }) => severity);
    expect(severities(reboot, ...lost.slice(0, 1))).toEqual(["info", "critical"]);
    expect(severities({ ...reboot, xid: 119 }, ...lost.slice(0, 1))).toEqual(["critical", "critical"]);
    expect(severities(reboot)).toEqual(["critical"]);
  });

  it("keep an Xid only if all GPUs have it, and no GPU index", () => {
    const joined = (...xids: number[]) =>
      joinGpuFaults(
        xids.map((xid, gpuIndex) => of("gpu_broken", gpuIndex, "failed", { xid, gpuIndex })),
        8,
      ).map(({ xid, gpuIndex, evidence }) => [xid, gpuIndex, evidence]);
    expect(joined(64, 64)).toEqual([[64, undefined, "GPU 0, GPU 1"]]);
    expect(joined(64, 92)).toEqual([[undefined, undefined, "GPU 0 failed; GPU 1 failed"]]);
  });

  it("downgrade processes that are blocked on a file server, once that fault is known", () => {
    const fault = (kind: FaultKind, subject: string) => ({
      ...createFault(kind, subject, ""),
      ageSeconds: 0,
    });
    const stuck = fault("process_stuck", "node");
    const down = fault("network_mount_down", "mount:/home");
    expect(joinGpuFaults([stuck, down], 0).map(({ severity }) => severity)).toEqual(["info", "critical"]);
    expect(joinGpuFaults([stuck, { ...down, severity: "info" }], 0)[0]?.severity).toBe("warning");
  });

  it("have a common summary for several GPUs, and list each in the evidence", () => {
    const hot = [
      of("gpu_overheating", 1, "is at 91 °C", { severity: "warning", ageSeconds: 90 }),
      of("gpu_overheating", 0, "shuts down at 2 °C more", { severity: "critical" }),
    ];
    expect(joinGpuFaults(hot, null)).toEqual([
      {
        ...hot[1],
        summary: "2 GPUs are overheating",
        evidence: "GPU 0 shuts down at 2 °C more; GPU 1 is at 91 °C",
        ageSeconds: 90,
        parts: 2,
      },
    ]);
  });

  it("stay as they are where only one GPU has each, and another GPU is lost", () => {
    const own = [2, 3].map((gpu) => ({ ...of("gpu_lost", gpu, "is slow"), kind: "custom:slow" }));
    const faults = [of("gpu_lost", 1, "is lost"), of("gpu_needs_reset", 2, "needs a reset"), ...own];
    expect(joinGpuFaults(faults, 8)).toEqual(faults);
  });

  it("are informational if a lost GPU causes them, and use the text of the worst", () => {
    const missing = {
      ...createFault("gpus_missing", "node", "7 of 8 expected GPUs detected"),
      ageSeconds: 0,
    };
    expect(joinGpuFaults([of("gpu_lost", 1, "is lost"), missing], 8)[1]?.severity).toBe("info");
    const hot = [1, 2].map((gpu) => of("gpu_overheating", gpu, "is hot", { severity: "warning" }));
    const worst = of("gpu_overheating", 3, "is about to shut down", {
      severity: "critical",
      action: "Hurry.",
    });
    expect(joinGpuFaults([...hot, worst], 8)).toMatchObject([
      { severity: "critical", action: "Hurry.", parts: 3 },
    ]);
  });
});

describe("the identity of a fault", () => {
  const [one, other] = lost as [OpenFault, OpenFault];
  const [all] = joinGpuFaults(lost, 8) as [OpenFault];

  it("is its kind and subject, and that of several GPUs their kind", () => {
    expect(isSameFault(one, { kind: "gpu_lost", subject: one.subject })).toBe(true);
    expect(isSameFault(one, other)).toBe(false);
    expect(isSameFault(other, all)).toBe(true);
    expect(isSameFault(all, { ...other, kind: "gpu_broken" })).toBe(false);
    expect(isSameFault(all, { ...all, subject: "node", parts: undefined })).toBe(false);
  });
});
