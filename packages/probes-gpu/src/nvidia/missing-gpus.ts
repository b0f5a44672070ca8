import { join } from "node:path";
import { listKernelFolder, readWaitingFile } from "@ringrift/probe-kit/internal";
import { busKey } from "./bus-id.ts";
import { type Absence, absenceOf, missingGpus, unlistedGpus } from "./gpu-absence.ts";
import type { GpuHardware } from "./pci-devices.ts";

export interface MissingGpuPlaces {
  readonly procRoot: string;
  /** Folder of the device nodes that nvidia-smi itself sees. */
  readonly devRoot: string;
}

/** Bus ids of the GPUs that are on the PCI bus and should answer, but are not among those that nvidia-smi lists. */
export async function readMissingGpus(
  { pciGpus }: GpuHardware,
  listed: ReadonlySet<string>,
  { procRoot, devRoot }: MissingGpuPlaces,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const unlisted = unlistedGpus(pciGpus, listed);
  if (unlisted.length === 0) return [];
  const folder = join(procRoot, "driver/nvidia/gpus");
  const entries = await listKernelFolder(folder, signal);
  // A container that was given none sees the GPUs of its host on the bus, and no folder of the driver.
  if (entries === null && listed.size === 0) return [];
  const deviceNodes = new Set(
    (await listKernelFolder(devRoot, signal))?.filter((name) => /^nvidia\d+$/.test(name)),
  );
  const readEntry = async (busId: string): Promise<string | null> => {
    if (entries === null) return "";
    const name = entries.find((entry) => busKey(entry) === busKey(busId));
    if (name === undefined) return null;
    // The driver answers, and it may be busy.
    const text = await readWaitingFile(join(folder, name, "information"), signal).catch(() => null);
    return text ?? "";
  };
  const absences = new Map<string, Absence>();
  // One after the other: where the driver hangs, no more than one thread waits for it.
  for (const { busId, driver } of unlisted)
    absences.set(busId, absenceOf(driver, await readEntry(busId), deviceNodes));
  return missingGpus(absences);
}
