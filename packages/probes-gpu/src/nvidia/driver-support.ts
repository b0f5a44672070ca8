// core: pure
import type { Fault } from "@ringrift/protocol";
import { startCauses, startFault } from "./start-causes.ts";

/** PCI device ids grow from one generation of GPUs to the next. These are the first of each. */
const firstIds = { maxwell: 0x1340, turing: 0x1e00, blackwell: 0x2900 } as const;
const lastDriverOf = { kepler: 475, volta: 589 } as const;

/**
 * The fault of a GPU that the loaded driver cannot run; null where it can, or where that is not known. The driver says it only
 * once, in a line of the kernel log that may be gone.
 *
 * @param device Text of the GPU's file `device` in sysfs.
 * @param version Text of /proc/driver/nvidia/version.
 */
export function unsupportedFault(busId: string, device: string | null, version: string | null): Fault | null {
  const id = Number.parseInt(device ?? "", 16);
  const [, flavour = "", branch] = /^NVRM version: (.*?)\s(\d{3})\.\d+/.exec(version ?? "") ?? [];
  if (Number.isNaN(id) || branch === undefined) return null;
  const isOpen = flavour.includes("Open");
  if (id >= firstIds.blackwell) return isOpen ? null : startFault(startCauses.needsOpenModules, busId);
  const isTooOld =
    (id < firstIds.turing && (isOpen || Number(branch) > lastDriverOf.volta)) ||
    (id < firstIds.maxwell && Number(branch) > lastDriverOf.kepler);
  return isTooOld ? { ...startFault(startCauses.unsupported, busId), severity: "warning" } : null;
}
