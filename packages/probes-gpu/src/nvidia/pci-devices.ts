import { readlink } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { listKernelFolder, parseCount, readIfPossible, readKernelFile } from "@ringrift/probe-kit/internal";

/** An NVIDIA display or 3D device on the PCI bus. */
export interface PciGpu {
  readonly busId: string;
  /** Lanes of the port above it; null when unknown. */
  readonly slotWidth: number | null;
  /** Name of the kernel driver that is bound to it; null where none is, as after a failed start of the GPU. */
  readonly driver: string | null;
}

/** What the kernel knows of GPUs without asking the driver. */
export interface GpuHardware {
  /** Null where sysfs has no PCI bus to look at. */
  readonly pciGpus: readonly PciGpu[] | null;
  /** Whether the NVIDIA kernel module is loaded. */
  readonly driverLoaded: boolean;
}

const maxDevices = 4096;

/** True when vendor and class files of a PCI device say: NVIDIA, display controller (0x03…). */
export function isNvidiaGpu(vendor: string | null, deviceClass: string | null): boolean {
  return vendor?.trim().toLowerCase() === "0x10de" && /^0x03[0-9a-f]{4}$/i.test(deviceClass?.trim() ?? "");
}

export async function readGpuHardware(
  procRoot: string,
  sysRoot: string,
  signal: AbortSignal,
): Promise<GpuHardware> {
  const pciGpus = await readPciGpus(join(sysRoot, "bus/pci/devices"), signal);
  const driver = await listKernelFolder(join(procRoot, "driver/nvidia"), signal);
  // A Jetson has this driver for its screen. Its GPU has another one, and is on no bus.
  const isJetson = async (): Promise<boolean> =>
    /tegra/.test((await readIfPossible(join(procRoot, "sys/kernel/osrelease"), signal)) ?? "");
  return { pciGpus, driverLoaded: driver !== null && (pciGpus?.length !== 0 || !(await isJetson())) };
}

async function readPciGpus(folder: string, signal: AbortSignal): Promise<PciGpu[] | null> {
  const names = (await listKernelFolder(folder, signal))?.sort() ?? null;
  if (names === null) return null;
  const gpus: PciGpu[] = [];
  for (const name of names.slice(0, maxDevices)) {
    const path = join(folder, name);
    const vendor = await readKernelFile(join(path, "vendor"), signal);
    if (vendor?.trim().toLowerCase() !== "0x10de") continue;
    if (!isNvidiaGpu(vendor, await readKernelFile(join(path, "class"), signal))) continue;
    // A slice of a GPU for a virtual machine is no GPU of this host.
    if ((await linkTarget(join(path, "physfn"))) !== null) continue;
    const driver = await linkTarget(join(path, "driver"));
    gpus.push({
      busId: name,
      slotWidth: await readSlotWidth(folder, name, signal),
      driver: driver === null ? null : basename(driver),
    });
  }
  return gpus;
}

/** The port above the device says how many lanes the slot has; a device right below the root has none above it. */
async function readSlotWidth(folder: string, name: string, signal: AbortSignal): Promise<number | null> {
  const target = await linkTarget(join(folder, name));
  if (target === null) return null;
  const port = dirname(resolve(folder, target));
  const width = parseCount((await readIfPossible(join(port, "max_link_width"), signal))?.trim());
  return width === null || width === 0 || width > 32 ? null : width;
}

function linkTarget(path: string): Promise<string | null> {
  return readlink(path).catch(() => null);
}
