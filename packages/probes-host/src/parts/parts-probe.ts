import { readFileSync, readlinkSync } from "node:fs";
import { basename, join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import type { HostParts } from "@ringrift/probe-kit";
import {
  asLostDriveNote,
  byteText,
  type Check,
  createSharedStorage,
  joinPartFaults,
  type MountPlaces,
  noResult,
  type Part,
  readMountTable,
  type SharedStorage,
  type ShortPart,
  type Started,
} from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, counted, shellWord } from "@ringrift/protocol/internal";
import { acsFaults } from "./acs.ts";
import { readRedirectingPorts } from "./acs-reader.ts";
import { checkCards } from "./card-check.ts";
import type { Slots } from "./cards.ts";
import { createDriveCheck, driveFault, listControllers } from "./drive-check.ts";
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
  readonly storage?: SharedStorage;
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
  cost: "about 3 ms with 8 NVMe drives",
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

const controllerPollSeconds = 2;

function start(options: PartsProbeOptions): Started {
  const { sysRoot, parts, nowSeconds, readSlots = createSlotReader(options) } = options;
  const checkMemory = createMemoryCheck(options, parts);
  const readPorts = createEthernetReader(sysRoot);
  const { lostDevices } = options.storage ?? createSharedStorage();
  const checkDrives = createDriveCheck(sysRoot, parts, lostDevices);
  let controllers = listControllers(sysRoot);
  let judgedLoss = lostDevices.current;
  let sawLoss = false;
  let lastSlots: Slots | undefined;
  let mountText = "";
  let mounts: LastingMounts = { parts: [], all: new Set() };
  let links: readonly PciLink[] = [];
  let acsPorts: readonly string[] = [];
  let linksDueAt = Number.NEGATIVE_INFINITY;
  let listedAt = Number.NEGATIVE_INFINITY;

  function haveControllersChanged(): boolean {
    if (controllers === "" || nowSeconds() - listedAt < controllerPollSeconds) return false;
    if (controllers !== listControllers(sysRoot)) return true;
    listedAt = nowSeconds();
    return false;
  }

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

  lostDevices.refresh = async () => {
    const { signal } = new AbortController();
    try {
      const slots = lastSlots ?? (await readSlots(signal));
      await checkDrives(await readMountTable(options, signal), slots, signal);
    } catch {
      // The next run reports the error.
    }
  };

  return {
    isOutdated: () => judgedLoss !== lostDevices.current || haveControllersChanged(),
    isSaidOutright: ({ kind, severity }) => sawLoss && kind === "drive_missing" && severity === "critical",
    async check(signal) {
      // Set first, so that a failing run is not repeated at once.
      [controllers, judgedLoss] = [listControllers(sysRoot), lostDevices.current];
      const text = await readMountTable(options, signal);
      if (text !== mountText) mounts = lastingMounts(text, (device) => isRemovable(sysRoot, device));
      mountText = text;
      const memory = await checkMemory(signal);
      const ethernet = await readPorts(signal);
      const ports = [...ethernet.plain, ...ethernet.bonded];
      const slots = await readSlots(signal);
      const shortPorts = findShortPorts(sysRoot, parts, ethernet, slots.isBooting);
      const checked = await checkDrives(text, slots, signal);
      const { drives, short: shortDrives } = checked;
      [sawLoss, judgedLoss, lastSlots] = [checked.sawLoss, lostDevices.current, slots];
      const lostMounts = shortDrives.flatMap(({ part: { use } }) =>
        use ? [...use.mounts, ...use.unmounted] : [],
      );
      const isOnLostDrive = ({ part }: ShortPart): boolean => lostMounts.includes(part.id);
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
            ...joinPartFaults(
              shortMounts.filter((mount) => !isOnLostDrive(mount)).map(mountFault),
              "file systems are not mounted",
            ),
            ...shortMounts.filter(isOnLostDrive).map(mountFault).map(asLostDriveNote),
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
  return noResult(subject, `Failed to read the state of ${what}`, [
    advise.task("Check the driver messages (dmesg)."),
  ]);
}

function portFault({ part: { name }, wanted, now }: ShortPart, isInBond: boolean): Fault {
  const what = `${now === null ? "is missing" : "is down"}${isInBond ? ": its bond is degraded" : " (previously up)"}`;
  const remedy = [
    advise.task(`Check the cable, transceiver and switch port (ethtool ${shellWord(name)}).`),
    advise.accept(),
  ];
  const more = { severity: "warning", remedy } as const;
  return now === null || now === 0
    ? createFault("port_down", `port:${name}`, `Ethernet port ${name} ${what}`, more)
    : createFault(
        "port_slow",
        `port:${name}`,
        `Ethernet port ${name} is running at ${now} Mb/s, previously ${wanted} Mb/s`,
        more,
      );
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
