import { readFile, realpath } from "node:fs/promises";
import { join } from "node:path";
import {
  type HostTrees,
  listKernelFolder,
  readIfPossible,
  readWaitingFile,
} from "@ringrift/probe-kit/internal";
import { isBypassed, redirects, switchPortsBetween } from "./acs.ts";
import { type Card, isLent, type Slots } from "./cards.ts";

type Roots = Pick<HostTrees, "sysRoot" | "procRoot">;

const pciAddress = /^[\da-f]{4,}:..:..\.\d$/;
/** Arm guests have no CPU flag that shows the hypervisor. */
const guestFirmware =
  /QEMU|KVM|VMware|Virtual Machine|Xen|OpenStack|Amazon EC2|Google Compute|Cloud Hypervisor/i;
/** GH200, GB200, GB300 and Vera Rubin, and the Data Direct function of ConnectX-8: these platforms have their own ACS requirements. */
const needsAcs = /^(?:10de:(?:234[28]|2941|31c[23]|3041)|15b3:2100)$/;

/**
 * The switch ports between GPUs and RDMA cards that redirect peer traffic on a host that does not need them to.
 * Without CAP_SYS_ADMIN the kernel returns only 64 bytes of each configuration space, so none are found.
 */
export async function readRedirectingPorts(
  roots: Roots,
  { cards }: Slots,
  signal: AbortSignal,
): Promise<string[]> {
  const devices = join(roots.sysRoot, "bus/pci/devices");
  const gpus = cards.filter(({ kind }) => kind === "nvidia-gpu" || kind === "amd-gpu");
  // Passthrough relies on ACS for isolation.
  if (gpus.length === 0 || [...gpus, ...cards.filter(({ kind }) => kind === "rdma")].some(isLent)) return [];
  const pathOf = async ({ address }: Card): Promise<string[]> =>
    (await realpath(join(devices, address)).catch(() => ""))
      .split("/")
      .filter((name) => pciAddress.test(name));
  const configs = new Map<string, Uint8Array>();
  const configOf = async (address: string): Promise<Uint8Array> => {
    const config = configs.get(address) ?? (await readConfig(join(devices, address), signal));
    configs.set(address, config);
    return config;
  };
  const gpuPaths = await Promise.all(gpus.map(pathOf));
  const found = new Set<string>();
  for (const card of cards.filter(({ kind, hasDevice }) => hasDevice && kind !== "nvme")) {
    const path = await pathOf(card);
    for (const port of gpuPaths.flatMap((gpu) => switchPortsBetween(gpu, path))) {
      const config = await configOf(port);
      if (redirects(config) && !isBypassed(config, await configOf(card.address))) found.add(port);
    }
  }
  return found.size === 0 || (await isAcsExpected(roots, signal)) ? [] : [...found].sort();
}

async function readConfig(device: string, signal: AbortSignal): Promise<Uint8Array> {
  const power = await readIfPossible(join(device, "power/runtime_status"), signal);
  // A read would wake a suspended device.
  if (power?.trim() === "suspended") return new Uint8Array();
  return await readFile(join(device, "config")).catch(() => new Uint8Array());
}

async function isAcsExpected({ sysRoot, procRoot }: Roots, signal: AbortSignal): Promise<boolean> {
  const read = async (...path: string[]): Promise<string> =>
    (await readIfPossible(join(...path), signal))?.trim() ?? "";
  const dmi = `${await read(sysRoot, "class/dmi/id/sys_vendor")} ${await read(sysRoot, "class/dmi/id/product_name")}`;
  if (guestFirmware.test(dmi) || /\bconfig_acs=/.test(await read(procRoot, "cmdline"))) return true;
  // Slow on hosts with hundreds of CPUs, so it is read in a thread.
  const cpus = await readWaitingFile(join(procRoot, "cpuinfo"), signal).catch(() => null);
  if (/^flags\b.* hypervisor\b/m.test(cpus ?? "")) return true;
  const devices = join(sysRoot, "bus/pci/devices");
  for (const address of (await listKernelFolder(devices, signal)) ?? []) {
    const id = `${await read(devices, address, "vendor")}:${await read(devices, address, "device")}`;
    if (needsAcs.test(id.replaceAll("0x", ""))) return true;
  }
  return false;
}
