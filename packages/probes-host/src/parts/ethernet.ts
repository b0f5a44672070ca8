import { readdirSync, readlinkSync, realpathSync } from "node:fs";
import { basename, join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import { ProbeError } from "@ringrift/probe-kit";
import {
  listKernelFolder,
  orProblem,
  type Part,
  parseCount,
  readIfPossible,
  readKernelFile,
  readWaitingFile,
} from "@ringrift/probe-kit/internal";

const ethernetType = "1";
const maxPorts = 64;
/** Runs after which the rate is read again, though the link never went down. */
const maxRateAge = 10;
/** The size of a port that is up and does not tell its rate, as in virtual machines. */
export const unknownRate = 1;

export interface PortPlace {
  readonly name: string;
  readonly place: string;
  /** The check of InfiniBand and RoCE looks at it, unless it is in a bond. */
  readonly hasRdma: boolean;
}

export interface EthernetPorts {
  readonly plain: readonly Part[];
  /** Members of a bond that have an RDMA device. That stays active while one member is up, so it hides the loss of another. */
  readonly bonded: readonly Part[];
  /** Of all ports, also those that are left to the check of InfiniBand and RoCE. */
  readonly names: readonly string[];
}

/** Reads the Ethernet ports of the host, with their rate in Mb/s; null where the state of one could not be read. */
export function createEthernetReader(sysRoot: string): (signal: AbortSignal) => Promise<EthernetPorts> {
  const root = join(sysRoot, "class/net");
  let names = "";
  let places: readonly PortPlace[] = [];

  const rates = new Map<string, { readonly link: string; readonly rate: number; readonly age: number }>();

  /** The driver asks the adapter for the rate, which costs more than all else here. */
  async function readRate(name: string, signal: AbortSignal): Promise<number> {
    const link = (await readIfPossible(join(root, name, "carrier_changes"), signal)) ?? "";
    const before = rates.get(name);
    if (before?.link === link && link !== "" && before.age < maxRateAge) {
      rates.set(name, { ...before, age: before.age + 1 });
      return before.rate;
    }
    const text = await readWaitingFile(join(root, name, "speed"), signal).catch(() => null);
    const rate = parseCount(text?.trim()) || unknownRate;
    rates.set(name, { link, rate, age: 0 });
    return rate;
  }

  async function readPort({ name, place }: PortPlace, signal: AbortSignal): Promise<Part> {
    const port = { id: name, place, name, model: "" };
    const state = await orProblem(readKernelFile(join(root, name, "operstate"), signal));
    if (state instanceof ProbeError) return { ...port, size: null };
    const isUp = ["up", "unknown"].includes(state?.trim() ?? "");
    return { ...port, size: isUp ? await readRate(name, signal) : 0 };
  }

  return async (signal) => {
    const now = (await listKernelFolder(root, signal)) ?? [];
    // Which of them are ports changes only when they do.
    if (now.join(" ") !== names) {
      rates.clear();
      places = (await Promise.all(now.map((name) => placeOf(root, name, signal)))).filter(
        (port) => port !== null,
      );
    }
    names = now.join(" ");
    const plain: Part[] = [];
    const bonded: Part[] = [];
    for (const place of places.filter(({ hasRdma }) => !hasRdma).slice(0, maxPorts))
      plain.push(await readPort(place, signal));
    for (const place of places.filter(({ hasRdma }) => hasRdma).slice(0, maxPorts))
      if (isBondMember(sysRoot, place.name) && hasBondedRdma(join(root, place.name, "device")))
        bonded.push(await readPort(place, signal));
    return { plain, bonded, names: places.map(({ name }) => name) };
  };
}

/**
 * Where the port sits; null for what is no Ethernet port of this host: bridges and container ends, ports that are lent to virtual machines,
 * and wireless and USB adapters.
 */
export async function placeOf(root: string, name: string, signal: AbortSignal): Promise<PortPlace | null> {
  const folder = join(root, name);
  const device = linkName(join(folder, "device")) ?? deviceOf(linkTarget(folder) ?? "");
  if (device === null || linkName(join(folder, "device/subsystem")) === "usb") return null;
  if (["device/physfn", "wireless"].some((path) => isPresent(join(folder, path)))) return null;
  const read = async (file: string): Promise<string> =>
    (await readIfPossible(join(folder, file), signal))?.trim() ?? "";
  if (![ethernetType, ""].includes(await read("type"))) return null;
  const hasRdma = isPresent(join(folder, "device/infiniband"));
  return { name, place: `${device}/${await read("dev_port")}`, hasRdma };
}

export function isBondMember(sysRoot: string, port: string): boolean {
  return isPresent(join(sysRoot, "class/net", port, "bonding_slave"));
}

/** Whether the RDMA device of a card's first function stands for its second one, too. */
export function hasBondedRdma(device: string): boolean {
  try {
    if (readdirSync(join(device, "infiniband")).some((name) => name.includes("bond"))) return true;
    const second = realpathSync(device).replace(/\.0$/, ".1");
    const isMember = (port: string): boolean => isPresent(join(second, "net", port, "bonding_slave"));
    return !isPresent(join(second, "infiniband")) && readdirSync(join(second, "net")).some(isMember);
  } catch {
    return false;
  }
}

/** The device in `../../devices/pci0000:00/0000:03:00.0/net/eth0`; null for `../../devices/virtual/net/lo`. */
function deviceOf(target: string): string | null {
  return /\/([^/]+)\/net\/[^/]+\/?$/.exec(target)?.[1]?.replace(/^virtual$/, "") || null;
}

function linkName(path: string): string | null {
  const target = linkTarget(path);
  return target === null ? null : basename(target);
}

function linkTarget(path: string): string | null {
  try {
    return readlinkSync(path);
  } catch {
    return null;
  }
}

/** True when the adapter is there with its driver: then its port was given to a container. */
export function isLentPort(sysRoot: string, place: string): boolean {
  return isPresent(join(sysRoot, "bus/pci/devices", place.split("/", 1)[0] ?? "", "driver"));
}
