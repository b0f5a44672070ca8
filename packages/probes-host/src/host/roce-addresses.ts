import { basename, dirname, join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import type { HostParts } from "@ringrift/probe-kit";
import { joinPartFaults, listKernelFolder, orProblem, readIfPossible } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import { type InfinibandPort, partOfPort } from "./infiniband.ts";
import { fabricOf } from "./rdma-fabric.ts";

/** The kernel fills the GID table from the start. All of it is read only to confirm that an address is lost. */
const gidsToRead = { usually: 8, toConfirm: 256 } as const;
/** An empty entry, or a link-local IPv6 or IPv4 address. */
const unroutable = /^(?:[0:]+$|fe80:|(?:0000:){5}ffff:a9fe:)/;

const remedy = [
  advise.note("The link is up, but RDMA traffic cannot be routed to this port."),
  advise.task("Restore the address of its network interface (rdma link, ip -br address)."),
  advise.accept("the address was removed intentionally"),
];

/** Whether the host has a routable address on a port. Null if that is unknown, or a pod has the interface or the only addresses. */
async function hasAddress(
  sysRoot: string,
  name: string,
  entries: number,
  signal: AbortSignal,
): Promise<boolean | null> {
  const device = join(sysRoot, "class/infiniband", dirname(name));
  const read = async (file: string): Promise<string | undefined> =>
    (await readIfPossible(join(device, "ports", basename(name), file), signal))?.trim();
  /** The table also lists the interfaces of pods, whose names may be those of unrelated host interfaces. */
  async function isOfHost(index: number): Promise<boolean> {
    const link = await read(`gid_attrs/ndevs/${index}`);
    if (!link) return false;
    if (isPresent(join(device, "device/net", link))) return true;
    // A VLAN or a bond.
    const files = await orProblem(listKernelFolder(join(sysRoot, "class/net", link), signal));
    return Array.isArray(files) && files.some((file) => file.startsWith("lower_"));
  }

  // The first entry is the default GID of the port's own interface.
  if (!(await isOfHost(0))) return null;
  let isLent = false;
  for (let index = 0; index < entries; index += 1) {
    const gid = await read(`gids/${index}`);
    if (gid === undefined && index === 0) return null;
    if (gid === undefined) break;
    if (unroutable.test(gid)) continue;
    if (await isOfHost(index)) return true;
    isLent = true;
  }
  return isLent ? null : false;
}

/** Faults for the active RoCE ports that have an address in the hardware baseline, and none now. */
export async function lostAddressFaults(
  ports: readonly InfinibandPort[],
  host: { readonly sysRoot: string; readonly parts: HostParts; readonly isBooting: boolean },
  signal: AbortSignal,
): Promise<readonly Fault[]> {
  const known = host.parts.known("roce-address");
  const seen = [];
  for (const port of ports.filter((one) => fabricOf(one) === "RoCE")) {
    const { place, name } = partOfPort(port);
    const hadAddress = known.some(({ id, size }) => id === place && size > 0);
    // An address that only exists during boot must not enter the baseline.
    const isJudged = port.state === "ACTIVE" && (hadAddress || !host.isBooting);
    const entries = hadAddress ? gidsToRead.toConfirm : gidsToRead.usually;
    const has = isJudged ? await hasAddress(host.sysRoot, port.name, entries, signal) : null;
    // Device names can change at a reboot. The unique model prevents comparisons with other ports.
    seen.push({ id: place, place, name, model: place, size: has === null ? null : Number(has) });
  }
  const lost = host.parts.update("roce-address", seen).filter(({ now }) => now === 0);
  const faults = lost.map(({ part: { name } }) =>
    createFault("port_down", `port:${name}`, `RoCE port ${name} lost its IP address`, {
      severity: "warning",
      remedy,
    }),
  );
  return joinPartFaults(faults, "RoCE ports lost their IP addresses");
}
