// core: pure
import type { PciGpu } from "./pci-devices.ts";

/**
 * Why nvidia-smi does not list a GPU that is on the PCI bus: it does not answer, no driver is bound to it, this container was not
 * given it, or an operator excluded it.
 */
export type Absence = "silent" | "no_driver" | "withheld" | "excluded";

export function hasOtherDriver(driver: string | null): boolean {
  return driver !== null && driver !== "nvidia";
}

/** Drivers of the kernel for NVIDIA GPUs. They draw a screen, and keep NVIDIA's own driver away. */
const freeDrivers: ReadonlySet<string> = new Set(["nouveau", "nova", "nova_core", "nvidiafb"]);

export function hasFreeDriver(driver: string | null): boolean {
  return driver !== null && freeDrivers.has(driver);
}

/**
 * GPUs on the PCI bus that nvidia-smi does not list. One with another driver, such as vfio-pci, belongs to a virtual machine. The
 * answer is empty when nvidia-smi lists a GPU that the bus does not show: then the two do not describe the same host.
 */
export function unlistedGpus(
  pciGpus: readonly PciGpu[] | null,
  listed: ReadonlySet<string>,
): readonly PciGpu[] {
  const onBus = new Set(pciGpus?.map(({ busId }) => busId));
  if (pciGpus === null || [...listed].some((busId) => !onBus.has(busId))) return [];
  return pciGpus.filter(({ busId, driver }) => !listed.has(busId) && !hasOtherDriver(driver));
}

/**
 * A GPU that fails keeps its entry in /proc/driver/nvidia/gpus and its device node. A container that was not given a GPU lacks one of
 * the two, though sysfs shows it every GPU of the host: the NVIDIA runtime hides the entry, and with CDI the device node is not there.
 * @param entry Text of the GPU's entry, empty where it could not be read; null where there is no entry.
 * @param deviceNodes Names such as `nvidia0`. An empty set says nothing.
 */
export function absenceOf(
  driver: string | null,
  entry: string | null,
  deviceNodes: ReadonlySet<string>,
): Absence {
  if (driver === null) return "no_driver";
  if (entry === null) return "withheld";
  if (/^GPU Excluded:\s*Yes/m.test(entry)) return "excluded";
  const minor = /^Device Minor:\s*(\d+)/m.exec(entry)?.[1];
  const hasNode = minor === undefined || deviceNodes.size === 0 || deviceNodes.has(`nvidia${minor}`);
  return hasNode ? "silent" : "withheld";
}

/** Bus ids of the GPUs that should answer. A container with some of the host's GPUs does not know whose a GPU without a driver is. */
export function missingGpus(absences: ReadonlyMap<string, Absence>): readonly string[] {
  const hasAll = ![...absences.values()].includes("withheld");
  return [...absences]
    .filter(([, absence]) => absence === "silent" || (absence === "no_driver" && hasAll))
    .map(([busId]) => busId);
}
