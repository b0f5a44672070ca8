import { readdir, readFile, realpath } from "node:fs/promises";
import { join } from "node:path";
import { naturalOrder } from "@ringrift/protocol/internal";
import type { PortContext, RdmaPort } from "./compute-ports.ts";

const fabrics: Readonly<Record<string, RdmaPort["fabric"]>> = { InfiniBand: "InfiniBand", Ethernet: "RoCE" };
/** iWARP, and the network functions that Azure removes during host maintenance. */
const otherDevices = /^(?:siw|mlx5_an\d|mana_)/;
/** A table has up to 1,024 entries, and fills from the start. */
const maxGidGap = 32;
const ipv4Gid = /^(?:0000:){5}ffff:(..)(..):(..)(..)$/;

/** The host's InfiniBand and RoCE ports in PCI order, without virtual functions. EFA has neither link layer. */
export async function readRdmaPorts(hostRoot: string): Promise<readonly RdmaPort[]> {
  const root = join(hostRoot, "sys/class/infiniband");
  const ports: RdmaPort[] = [];
  for (const device of await list(root)) {
    const directory = join(root, device);
    if (otherDevices.test(device) || (await list(join(directory, "device"))).includes("physfn")) continue;
    for (const number of await list(join(directory, "ports")))
      ports.push(...(await readPort(directory, number, `${device}/${number}`)));
  }
  const addressOf = ({ pciPath }: RdmaPort): string => pciPath.at(-1) ?? "";
  return ports.sort((a, b) => Number(addressOf(a) > addressOf(b)) - Number(addressOf(a) < addressOf(b)));
}

export async function readPortContext(hostRoot: string, gpuBusIds: readonly string[]): Promise<PortContext> {
  const paths = gpuBusIds.map((id) => pciPathOf(join(hostRoot, "sys/bus/pci/devices", id)));
  // Columns: interface, destination, gateway, flags, references, uses, metric, mask.
  const [preferred] = (await read(join(hostRoot, "proc/net/route")))
    .split("\n")
    .map((line) => line.split(/\s+/))
    .filter((columns) => columns[7] === "00000000")
    .sort((a, b) => Number(a[6]) - Number(b[6]));
  return {
    gpuRootPorts: (await Promise.all(paths)).flatMap((path) => path.slice(0, 1)),
    managementInterface: preferred?.[0],
  };
}

async function readPort(device: string, number: string, name: string): Promise<readonly RdmaPort[]> {
  const port = join(device, "ports", number);
  const fabric = fabrics[await read(join(port, "link_layer"))];
  if (typeof fabric !== "string") return [];
  const gids = fabric === "RoCE" ? await readGids(port) : [];
  const gid = gids.find(({ ipv4 }) => ipv4 !== undefined) ?? gids[0];
  return [
    {
      name,
      model: await read(join(device, "hca_type")),
      fabric,
      isActive: /\bACTIVE\b/.test(await read(join(port, "state"))),
      isSoftware: (await list(device)).includes("parent"),
      gigabitsPerSecond: Number.parseFloat(await read(join(port, "rate"))) || 0,
      pciPath: await pciPathOf(join(device, "device")),
      cpus: await read(join(device, "device/local_cpulist")),
      interfaces: [...(await list(join(device, "device/net"))), ...gids.map((each) => each.interface)],
      ...(gid && { gid }),
    },
  ];
}

/** Indexes move when addresses change, so the table is searched. */
async function readGids(
  port: string,
): Promise<readonly (NonNullable<RdmaPort["gid"]> & { interface: string })[]> {
  const gids = [];
  for (let index = 0, end = maxGidGap; index < end; index += 1) {
    const gid = await read(join(port, `gids/${index}`));
    if (!/[1-9a-f]/.test(gid)) continue;
    end = index + maxGidGap;
    const isLinkLocal = /^fe80:|:ffff:a9fe:/.test(gid);
    if (isLinkLocal || (await read(join(port, `gid_attrs/types/${index}`))) !== "RoCE v2") continue;
    const bytes = ipv4Gid.exec(gid)?.slice(1);
    gids.push({
      index,
      ipv4: bytes?.map((byte) => Number.parseInt(byte, 16)).join("."),
      interface: await read(join(port, `gid_attrs/ndevs/${index}`)),
    });
  }
  return gids;
}

async function pciPathOf(link: string): Promise<readonly string[]> {
  const path = await realpath(link).catch(() => "");
  return path.split("/").filter((name) => /^[\da-f]{4,}:[\da-f]{2}:[\da-f]{2}\.\d$/.test(name));
}

function read(path: string): Promise<string> {
  return readFile(path, "utf8").then(
    (text) => text.trim(),
    () => "",
  );
}

async function list(directory: string): Promise<readonly string[]> {
  return (await readdir(directory).catch(() => [])).sort(naturalOrder);
}
