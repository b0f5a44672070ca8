import { readlinkSync } from "node:fs";
import { basename, join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import {
  createBootCheck,
  type HostTrees,
  listKernelFolder,
  readIfPossible,
} from "@ringrift/probe-kit/internal";
import { type Card, type CardKind, kindOfCard, type Slots } from "./cards.ts";

/** Reads what is in the slots of the host. */
export type ReadSlots = (signal: AbortSignal) => Promise<Slots>;

type Identity = Pick<Card, "address" | "kind" | "model">;

const maxCards = 256;

/** The folders that a driver makes in that of its card. They stay while their device is in the namespace of a pod. */
const deviceFolders: Readonly<Partial<Record<CardKind, readonly string[]>>> = {
  rdma: ["infiniband"],
  ethernet: ["infiniband"],
  // Kernels before 4.0 have no class of NVMe controllers.
  nvme: ["nvme", "block"],
};

/** One reader serves all checks. What a device is, it reads once; most devices are bridges and parts of the processor. */
export function createSlotReader({
  sysRoot,
  procRoot,
  hostRoot,
}: Pick<HostTrees, "sysRoot" | "procRoot" | "hostRoot">): ReadSlots {
  const root = join(sysRoot, "bus/pci/devices");
  let known: { readonly names: string; readonly cards: readonly Identity[] } = { names: "", cards: [] };
  const isBooting = createBootCheck(procRoot);

  async function readCard(card: Identity, signal: AbortSignal): Promise<Card> {
    const folder = `${root}/${card.address}`;
    const driver = linkName(`${folder}/driver`);
    const override = driver === null ? await readIfPossible(`${folder}/driver_override`, signal) : null;
    const has = (name: string): boolean => isPresent(`${folder}/${name}`);
    const hasDevice = deviceFolders[card.kind]?.some(has) ?? false;
    return {
      ...card,
      driver,
      isReserved: !["", "(null)"].includes(override?.trim() ?? ""),
      hasDevice,
      hasVerbs: hasDevice && card.kind !== "nvme" && has("infiniband_verbs"),
    };
  }

  return async (signal) => {
    const addresses = (await listKernelFolder(root, signal).catch(() => null)) ?? [];
    const names = addresses.join(" ");
    if (names !== known.names) known = { names, cards: await identify(root, addresses, signal) };
    const cards = await Promise.all(known.cards.map((card) => readCard(card, signal)));
    const hasAmd = cards.some(({ kind }) => kind === "amd-gpu" || kind === "amd-display");
    return {
      cards,
      isKnown: addresses.length > 0,
      isBooting: isBooting(),
      hasVerbs: cards.some(({ hasVerbs }) => hasVerbs) || isPresent(join(sysRoot, "class/infiniband_verbs")),
      hasKfd: hasAmd && [join(sysRoot, "class/kfd"), join(hostRoot, "dev/kfd")].some(isPresent),
    };
  };
}

async function identify(
  root: string,
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<Identity[]> {
  const cards: Identity[] = [];
  for (const address of addresses) {
    // The kernel answers these files from memory: they wake no card.
    const read = async (file: string): Promise<string> =>
      (await readIfPossible(join(root, address, file), signal))?.trim().replace(/^0x/, "") ?? "";
    const pciClass = await read("class");
    if (!/^(?:0108|02|03|0680|0c06|12)/.test(pciClass)) continue;
    const model = `${await read("vendor")}:${await read("device")}`;
    const kind = kindOfCard(pciClass, model);
    // Virtual functions are made to be lent, and often have no driver until then.
    if (kind !== null && !isPresent(join(root, address, "physfn"))) cards.push({ address, kind, model });
  }
  return cards.slice(0, maxCards);
}

function linkName(path: string): string | null {
  try {
    return basename(readlinkSync(path));
  } catch {
    return null;
  }
}
