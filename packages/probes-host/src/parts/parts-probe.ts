import { readFileSync, readlinkSync } from "node:fs";
import { basename, join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import type { HostParts } from "@ringrift/probe-kit";
import {
  byteText,
  type Check,
  counted,
  joinPartFaults,
  noResult,
  type Part,
  type ShortPart,
  type Started,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";
import { type MountPlaces, readMountTable } from "../host/mount-table.ts";
import { acsFaults } from "./acs.ts";
import { readRedirectingPorts } from "./acs-reader.ts";
import { checkCards } from "./card-check.ts";
import { cardAt, isLent, type Slots } from "./cards.ts";
import { createDriveReader } from "./drives.ts";
import { createEthernetReader, isBondMember } from "./ethernet.ts";
import { type LastingMounts, lastingMounts } from "./lasting-mounts.ts";
import { createMemoryCheck } from "./memory-size.ts";
import { createSlotReader, type ReadSlots } from "./pci-cards.ts";
import { readPciLinks } from "./pci-links.ts";
import { checkProcessors } from "./processors.ts";
import { awaitsBondMember, findShortPorts } from "./short-ports.ts";
import { type PciLink, slowLinkFaults } from "./slow-links.ts";

/** Links rarely change, and each card is asked for its own. */
export const linksEverySeconds = 600;

export interface PartsProbeOptions extends MountPlaces {
  readonly sysRoot: string;
  readonly parts: HostParts;
  readonly readSlots?: ReadSlots;
  readonly nowSeconds: () => number;
}

/** Parts that no other check looks after: a host that comes back with less of them is told. */
export const partsCheck: Check<PartsProbeOptions> = {
  name: "parts",
  title: "Hardware inventory",
  reads:
    "/sys/class/net, /sys/class/nvme, /sys/bus/pci and /proc: Ethernet ports, NVMe drives, mounts, memory size and CPUs, compared with the hardware baseline; PCI device drivers, PCIe link speed and width, and ACS redirection",
  intervalSeconds: 30,
  timeoutSeconds: 10,
  cost: "under 1 ms",
  notes:
    "A missing or degraded component remains a fault until it recovers, is replaced (in the same slot or by the same model), or is accepted as the new baseline. The baseline excludes removable devices, cloud network disks, virtual functions, loop devices, bind mounts, automounts and container-owned resources. PCIe links and ACS settings are read every 10 minutes.",
  comparesParts: true,
  faults: [
    "port_down",
    "port_slow",
    "drive_missing",
    "mount_missing",
    "memory_missing",
    "cpus_missing",
    "card_unusable",
    "pcie_link_slow",
    "pcie_acs_enabled",
  ],
  readings: [],
  start,
};

function start(options: PartsProbeOptions): Started {
  const { sysRoot, parts, nowSeconds, readSlots = createSlotReader(options) } = options;
  const checkMemory = createMemoryCheck(options, parts);
  const readPorts = createEthernetReader(sysRoot);
  const readDrives = createDriveReader(sysRoot);
  let mountText = "";
  let mounts: LastingMounts = { parts: [], all: new Set() };
  let links: readonly PciLink[] = [];
  let acsPorts: readonly string[] = [];
  let linksDueAt = Number.NEGATIVE_INFINITY;

  async function checkLinks(slots: Slots, signal: AbortSignal): Promise<readonly Fault[]> {
    if (nowSeconds() >= linksDueAt) {
      links = await readPciLinks(sysRoot, slots, signal);
      // Many hosts disable ACS in a service during boot.
      acsPorts = slots.isBooting ? [] : await readRedirectingPorts(options, slots, signal);
      linksDueAt = slots.isBooting ? linksDueAt : nowSeconds() + linksEverySeconds;
    }
    const faults = slowLinkFaults(links, parts);
    // A second look needs a second read.
    if (faults.length > 0) linksDueAt = Number.NEGATIVE_INFINITY;
    return [...faults, ...acsFaults(acsPorts, parts)];
  }

  return {
    async check(signal) {
      const text = await readMountTable(options, signal);
      if (text !== mountText) mounts = lastingMounts(text, (device) => isRemovable(sysRoot, device));
      mountText = text;
      const memory = await checkMemory(signal);
      const [ethernet, drives] = [await readPorts(signal), await readDrives(signal)];
      const ports = [...ethernet.plain, ...ethernet.bonded];
      const slots = await readSlots(signal);
      const shortPorts = findShortPorts(sysRoot, parts, ethernet, slots.isBooting);
      const lent = slots.cards.filter(isLent);
      const shortDrives = parts
        .update("drive", drives)
        .filter(({ part }) => cardAt(part.place, lent) === undefined);
      const shortMounts = parts.update("mount", mounts.parts).filter(({ part }) => !mounts.all.has(part.id));
      const cards = checkCards(slots, parts, [...shortPorts, ...shortDrives], (address) =>
        isPresent(join(sysRoot, "bus/pci/devices", address)),
      );
      const portFaults = shortPorts.map((port) =>
        cards.explain(port, portFault(port, isBondMember(sysRoot, port.part.name))),
      );
      const driveFaults = shortDrives.map((drive) => cards.explain(drive, driveFault(drive)));
      const found = [
        counted(ports.length, "Ethernet port"),
        counted(drives.length, "NVMe drive"),
        counted(mounts.parts.length, "mount"),
      ].join(", ");
      const isSkipped = ({ kind, subject }: Fault): boolean =>
        kind === "pcie_acs_enabled" ||
        (kind === "port_down" && !ports.some(({ name, size }) => subject === `port:${name}` && size !== 0));
      return {
        ...(slots.isBooting && {
          isPending: cards.faults.length > 0 || awaitsBondMember(parts, ethernet),
          isUndecided: isSkipped,
        }),
        judgement: {
          faults: [
            ...joinPartFaults(portFaults, "Ethernet ports are down or slow"),
            ...joinPartFaults(driveFaults, "NVMe drives are missing or have lost capacity"),
            ...joinPartFaults(shortMounts.map(mountFault), "file systems are not mounted"),
            ...memory.faults,
            ...(await checkProcessors(sysRoot, parts, signal)),
            ...cards.faults,
            ...(await checkLinks(slots, signal)),
            ...ports.filter(isUnread).map(({ name }) => unread(`port:${name}`, `Ethernet port ${name}`)),
            ...drives.filter(isUnread).map(({ id, name }) => unread(`drive:${id}`, `NVMe drive ${name}`)),
          ],
          reason: `${found} and ${memory.size === null ? "unknown" : byteText(memory.size)} of memory, matching the baseline`,
        },
      };
    },
  };
}

function isUnread({ size }: Part): boolean {
  return size === null;
}

function unread(subject: string, what: string): Fault {
  return noResult(subject, `Failed to read the state of ${what}`, "Check the driver messages (dmesg).");
}

const accept = "If the change is intentional, run `ringrift accept NODE`.";

function portFault({ part: { name }, wanted, now }: ShortPart, isInBond: boolean): Fault {
  const what = `${now === null ? "is missing" : "is down"}${isInBond ? ": its bond is degraded" : " (previously up)"}`;
  const action = `Check the cable, transceiver and switch port (ethtool ${shellWord(name)}). ${accept}`;
  const more = { severity: "warning", action, drainAdvice: "keep_drained" } as const;
  return now === null || now === 0
    ? createFault("port_down", `port:${name}`, `Ethernet port ${name} ${what}`, more)
    : createFault(
        "port_slow",
        `port:${name}`,
        `Ethernet port ${name} is running at ${now} Mb/s, previously ${wanted} Mb/s`,
        more,
      );
}

function driveFault({ part: { id, name, place, model }, wanted, now }: ShortPart): Fault {
  const summary =
    now === null
      ? `NVMe drive ${name} is missing (${byteText(wanted)})`
      : `NVMe drive ${name} ${now === 0 ? "has failed" : `shrank from ${byteText(wanted)} to ${byteText(now)}`}`;
  return createFault("drive_missing", `drive:${id}`, summary, {
    evidence: `${model}, serial number ${id}, at ${place}`,
  });
}

function mountFault({ part: { name } }: ShortPart): Fault {
  return createFault("mount_missing", `mount:${name}`, `${name} is not mounted`);
}

/** A disk that can be pulled out, or that hangs on USB. */
function isRemovable(sysRoot: string, device: string): boolean {
  const block = join(sysRoot, "class/block", basename(device));
  try {
    if (/\/usb\d/.test(readlinkSync(block))) return true;
    // A partition is a folder in that of its disk.
    const disk = isPresent(join(block, "partition")) ? `${block}/..` : block;
    return readFileSync(`${disk}/removable`, "utf8").trim() === "1";
  } catch {
    return false;
  }
}
