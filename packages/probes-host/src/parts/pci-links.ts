import { realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { readIfPossible } from "@ringrift/probe-kit/internal";
import { bridgesOf } from "../host/fabric-manager.ts";
import { judgeRdmaCards } from "./card-lacks.ts";
import { type Card, isLent, type Slots } from "./cards.ts";
import type { PciLink, Throughput } from "./slow-links.ts";

const address = /^[\da-f]{4,}:..:..\.\d$/;
const maxLinks = 256;
/** No real port has so many lanes. Those of virtual machines say so. */
const madeUpWidth = 32;

/**
 * The PCIe links between the processor and the cards that move the data of jobs. The last link to a GPU of NVIDIA is left to the check of
 * the GPUs, which knows their load.
 */
export async function readPciLinks(sysRoot: string, slots: Slots, signal: AbortSignal): Promise<PciLink[]> {
  const bridges = bridgesOf(slots.cards);
  const rdma = new Map(judgeRdmaCards(slots).map(({ card, name }) => [card, name]));
  const links = new Map<string, PciLink | null>();
  const cards = slots.cards.filter(
    (card) => card.driver !== null && !isLent(card) && !bridges.includes(card),
  );
  for (const card of cards) {
    const own = rdma.get(card) ?? names[card.kind];
    if (own === undefined) continue;
    const ends = lowerEnds(join(sysRoot, "bus/pci/devices", card.address));
    for (const [index, folder] of ends.entries()) {
      const key = folder.replace(/\.\d$/, "");
      if (links.has(key) || links.size >= maxLinks || (index === 0 && card.kind === "nvidia-gpu")) continue;
      const role = { name: index === 0 ? own : "PCIe switch", needsAll: index === 0 && rdma.has(card) };
      links.set(key, await readLink(folder, card, role, signal));
    }
  }
  return [...links.values()].filter((link) => link !== null);
}

const names: Readonly<Partial<Record<Card["kind"], string>>> = {
  nvme: "NVMe controller",
  ethernet: "NIC",
  "amd-gpu": "AMD GPU",
  "nvidia-gpu": "GPU",
};

/** The card and the switches above it. Each hangs on a port, which is the folder above its own. */
function lowerEnds(card: string): readonly string[] {
  const ends: string[] = [];
  try {
    for (let end = realpathSync(card); address.test(basename(end)); end = dirname(dirname(end))) {
      ends.push(end);
      if (!address.test(basename(dirname(end)))) break;
    }
  } catch {
    // The card has left the bus, which is another fault.
  }
  return ends;
}

async function readLink(
  folder: string,
  { kind }: Card,
  { name, needsAll }: Pick<PciLink, "name" | "needsAll">,
  signal: AbortSignal,
): Promise<PciLink | null> {
  const read = async (from: string, file: string): Promise<string> =>
    (await readIfPossible(join(from, file), signal))?.trim() ?? "";
  const throughput = async (from: string, which: string): Promise<Throughput | null> => {
    const speed = Number.parseFloat(await read(from, `${which}_link_speed`));
    const width = Number(await read(from, `${which}_link_width`));
    return speed > 0 && width > 0 && width < madeUpWidth ? { speed, width } : null;
  };
  // A read would wake a device that sleeps.
  if ((await read(folder, "power/runtime_status")) === "suspended") return null;
  const [now, own] = [await throughput(folder, "current"), await throughput(folder, "max")];
  if (now === null || own === null) return null;
  const port = await throughput(dirname(folder), "max");
  const best = {
    speed: Math.min(own.speed, (port ?? own).speed),
    width: Math.min(own.width, (port ?? own).width),
  };
  return {
    address: basename(folder),
    name,
    model: `${await read(folder, "vendor")}:${await read(folder, "device")}`,
    // An idle GPU lowers the speed, also that of a switch on its own board.
    now: kind.endsWith("gpu") ? { ...now, speed: best.speed } : now,
    best,
    needsAll: needsAll && port !== null,
  };
}
