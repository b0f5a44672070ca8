import { join } from "node:path";
import { type ProgramRun, readIfPossible } from "@ringrift/probe-kit/internal";
import type { Fault } from "@ringrift/protocol";
import { unsupportedFault } from "./driver-support.ts";
import type { GpuRoster } from "./gpu-roster.ts";
import type { GpuHardware } from "./pci-devices.ts";
import { faultsByReason } from "./smi-reasons.ts";
import { startCauses, startFault } from "./start-causes.ts";

interface Seen {
  readonly run: ProgramRun;
  readonly hardware: GpuHardware;
  /** Bus ids of GPUs that answer. */
  readonly listed: readonly string[];
  /** Bus ids of GPUs that nvidia-smi should list and does not. */
  readonly missing: readonly string[];
  /** GPUs that answered before, by bus id. */
  readonly seen: ReadonlyMap<string, unknown>;
  readonly isContainer: boolean;
}

interface Places {
  readonly procRoot: string;
  readonly sysRoot: string;
  readonly roster: GpuRoster;
}

/** Faults by bus id, for GPUs that do not answer for a known reason: from nvidia-smi, the kernel log, or their model. */
export async function explainGpus(
  { run, hardware, listed, missing, seen, isContainer }: Seen,
  { procRoot, sysRoot, roster }: Places,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Fault>> {
  const deviceOf = (busId: string) =>
    readIfPossible(join(sysRoot, "bus/pci/devices", busId, "device"), signal);
  const working = missing.length === 0 ? [] : await Promise.all(listed.map(deviceOf));
  const withWorkingTwin: string[] = [];
  for (const busId of missing) {
    const device = await deviceOf(busId);
    const known = roster.refusalOf(busId);
    if (device !== null && working.includes(device)) {
      withWorkingTwin.push(busId);
      if (known?.summary === startFault(startCauses.unsupported, busId).summary)
        roster.refuse(startFault(startCauses.unlikeItsTwin, busId));
    } else if (known === undefined) {
      const version = await readIfPossible(join(procRoot, "driver/nvidia/version"), signal);
      const fault = unsupportedFault(busId, device, version);
      if (fault !== null) roster.refuse(fault);
    }
  }
  roster.withWorkingTwin = withWorkingTwin;
  const onBus = (hardware.pciGpus ?? []).map(({ busId }) => busId);
  const mayBeWithheld = (busId: string): boolean =>
    !seen.has(busId) && !roster.hasFallen(busId) && (hardware.pciGpus === null || onBus.includes(busId));
  const output = run.kind === "exited" ? `${run.stdout}\n${run.stderr}` : "";
  const faults = new Map(faultsByReason(output, isContainer, mayBeWithheld));
  for (const busId of onBus) {
    const refusal = roster.refusalOf(busId);
    if (refusal !== undefined) faults.set(busId, refusal);
  }
  return faults;
}
