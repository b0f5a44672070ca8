import { readlinkSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import {
  isStacked,
  listEntries,
  maxDeviceDepth,
  type Part,
  readAttribute,
} from "@ringrift/probe-kit/internal";
import { findBtrfs } from "../storage/btrfs.ts";

const pciAddress = /^[0-9a-f]{4,8}:[0-9a-f]{2}:[0-9a-f]{2}\.\d$/;
const maxDevices = 256;

/** The controller, and the block devices that cannot work without it. */
export function readDependentDevices(sysRoot: string, controller: string): readonly string[] {
  const block = join(sysRoot, "class/block");
  const namespaces = listEntries(sysRoot, "class/nvme", controller).filter((name) =>
    /^nvme\d+[cn]\d/.test(name),
  );
  // With native multipath, nvme2c0n1 is the path to nvme2n1 through controller nvme0.
  const devices = new Set(namespaces.map((name) => name.replace(/c\d+/, "")));
  for (const name of devices) {
    const partitions = listEntries(block, name).filter((entry) => entry.startsWith(`${name}p`));
    const holders = listEntries(block, name, "holders").filter((holder) => !isRedundant(block, holder));
    for (const each of [...partitions, ...holders]) devices.add(each);
  }
  return [...new Set([controller, ...namespaces, ...devices])].slice(0, maxDevices);
}

/** An md array with copies or parity, or a leg of an LVM mirror. */
function isRedundant(block: string, name: string): boolean {
  return name.startsWith("md")
    ? /^raid[1-9]/.test(readAttribute(block, name, "md/level"))
    : /_(?:[rm]image|rmeta)_\d+$/.test(readAttribute(block, name, "dm/name"));
}

/** Whether the device belongs to a Btrfs file system that can lose it. */
export function isBtrfsMirror(sysRoot: string, name: string): boolean {
  const directory = findBtrfs(sysRoot, name);
  return (
    directory !== undefined &&
    listEntries(directory, "allocation/data").some((entry) => /^raid[1-9]/.test(entry))
  );
}

/** The PCIe port that a device is attached to. */
export function readPciPort(sysRoot: string, address: string): string | undefined {
  try {
    return pciAddress.exec(basename(dirname(readlinkSync(join(sysRoot, "bus/pci/devices", address)))))?.[0];
  } catch {
    return undefined;
  }
}

/** The names that still refer to a lost drive. The kernel reuses names and addresses, especially after a reboot. */
export function readLostDevices(sysRoot: string, known: Part): readonly string[] {
  // Its controller is still listed while it is dead or being deleted.
  const failed = readAttribute(sysRoot, "class/nvme", known.name, "serial") === known.id ? known.name : null;
  const block = join(sysRoot, "class/block");
  const own = failed === null ? [] : readDependentDevices(sysRoot, failed);
  const remembered = known.use?.devices ?? [];
  function isLost(name: string, depth: number): boolean {
    if (own.includes(name)) return true;
    if (depth === 0 || !remembered.includes(name)) return false;
    if (!isPresent(join(block, name))) return !isPresent(join(sysRoot, "class/nvme", name));
    if (!isStacked(name)) return false;
    const below = listEntries(block, name.replace(/p\d+$/, ""), "slaves");
    return below.length === 0 || below.some((each) => isLost(each, depth - 1));
  }
  const gone = remembered.filter((name) => isLost(name, maxDeviceDepth));
  return [...new Set([...own, ...gone, ...readLostAddresses(sysRoot, known, failed)])];
}

function readLostAddresses(sysRoot: string, { place, use }: Part, failed: string | null): readonly string[] {
  const bus = join(sysRoot, "bus/pci/devices");
  const isReused =
    !/^(?:0x0108|$)/.test(readAttribute(bus, place, "class")) ||
    listEntries(bus, place, "nvme").some((name) => name !== failed);
  if (isReused || !pciAddress.test(place)) return [];
  if (use?.port === undefined) return [place];
  const isShared = listEntries(bus, use.port).some((name) => pciAddress.test(name) && name !== place);
  return isShared ? [place] : [place, use.port];
}
