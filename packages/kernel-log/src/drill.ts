// core: pure

import { createGpuRoster, type GpuRoster } from "@ringrift/probes-gpu/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import type { DrillName } from "@ringrift/protocol/internal";
import { createKernelFaults } from "./core/kernel-faults.ts";
import { reportedGpuFault } from "./core/reported-fault.ts";

/** The GPU of a drill. */
export interface DrillGpu {
  readonly busId: string;
  readonly index: number | null;
  readonly uuid: string;
}

/** For a host without a GPU. No host has a device at this place. */
const madeUpGpu: DrillGpu = { busId: "0000:ff:1f.0", index: 0, uuid: "" };

/** What the driver writes behind the bus id. */
const driverTexts: Readonly<Record<DrillName, string>> = {
  xid79: "79, pid='<unknown>', name=<unknown>, GPU has fallen off the bus.",
  xid48:
    "48, pid='<unknown>', name=<unknown>, An uncorrectable double bit error (DBE) has been detected on GPU.",
  xid74:
    "74, pid='<unknown>', name=<unknown>, NVLink: fatal error detected on link 0(0x0, 0x0, 0x10000, 0x0, 0x0, 0x0, 0x0)",
};

/** A test fault, and the line that it was read from. */
export interface Drill {
  readonly fault: Fault;
  readonly kernelLine: string;
}

/**
 * Reads a line of the NVIDIA driver as if the kernel had written it now, and marks the fault that follows from it as a drill.
 *
 * @param gpu Null for a host without one.
 * @param id Keeps this drill and its alert apart from earlier ones.
 */
export function createDrill(name: DrillName, gpu: DrillGpu | null, id: string, nowSeconds: number): Drill {
  const of = gpu ?? madeUpGpu;
  const kernelLine = `NVRM: Xid (PCI:${of.busId.replace(/\.\d$/, "")}): ${driverTexts[name]}`;
  const roster: GpuRoster = createGpuRoster();
  roster.update({ ...of, recoveryAction: undefined, seenAt: nowSeconds });
  const faults = createKernelFaults("drill", roster);
  faults.take({ position: id, bootId: "drill", at: nowSeconds, message: kernelLine }, nowSeconds);
  const [kept] = faults.gpuFaults(nowSeconds);
  if (kept === undefined) throw new Error(`the log line for drill ${name} produced no fault`);
  const real = reportedGpuFault(kept, roster);
  const fault = createFault("drill", `drill:${id}`, `DRILL: ${real.summary}`, {
    severity: real.severity,
    evidence: kernelLine,
  });
  return { fault, kernelLine };
}
