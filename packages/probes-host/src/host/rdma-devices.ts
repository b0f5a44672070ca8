import { readdirSync, readlinkSync, realpathSync } from "node:fs";
import { basename, join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import { readKernelRecord } from "@ringrift/probe-kit/internal";

/** RDMA that software makes on any network port, and the functions that Azure takes away while it serves a host. */
const passing = /^(?:rxe|siw|mlx5_an\d|mana_\d)/;
/** The flag of a network interface that somebody has switched on. */
export const upFlag = 1;
/** A device with more ports has them for planes or for its virtual functions, and most are switched off for good. */
export const portsOfCard = 2;

/** Soft-RoCE names its network port as its parent, whatever it is called itself. */
export function isPassing(device: string): boolean {
  return passing.test(basename(device)) || isPresent(join(device, "parent"));
}

/** Such devices come and go, as those do that are lent to virtual machines and containers. */
export function isVirtual(device: string): boolean {
  const link = join(device, "device");
  if (isPassing(device)) return true;
  // A virtual function, or a scalable one such as `mlx5_core.sf.4`.
  return isPresent(join(link, "physfn")) || (isPresent(link) && /\.sf\./.test(realpathSync(link)));
}

/** A RoCE port says `Disabled` also where it only lacks its link. Its one network interface tells the two apart. */
export function isSwitchedOn(device: string): boolean {
  try {
    const [name, other] = readdirSync(join(device, "device/net"));
    if (name === undefined || other !== undefined) return false;
    return (Number(readKernelRecord(join(device, "device/net", name, "flags"))) & upFlag) !== 0;
  } catch {
    return false;
  }
}

/** By its driver, or by its PCI ID. */
export function isEfa(device: string): boolean {
  const card = join(device, "device");
  try {
    const id = `${readKernelRecord(join(card, "vendor"))?.trim()}:${readKernelRecord(join(card, "device"))}`;
    return id.startsWith("0x1d0f:0xefa") || basename(readlinkSync(join(card, "driver"))) === "efa";
  } catch {
    return false;
  }
}
