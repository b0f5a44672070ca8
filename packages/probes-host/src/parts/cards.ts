// core: pure

/** `rdma` is good for nothing else; `ethernet` may do RoCE. `amd-display` may be the graphics of a processor or of a BMC. */
export type CardKind = "rdma" | "ethernet" | "nvme" | "nvidia-gpu" | "nvswitch" | "amd-gpu" | "amd-display";

/** One function of a card on the PCI bus. */
export interface Card {
  /** As `0000:3b:00.0`. */
  readonly address: string;
  readonly kind: CardKind;
  /** Vendor and device, as `15b3:1021`. */
  readonly model: string;
  readonly driver: string | null;
  /** Somebody has chosen another driver for it, as for a virtual machine that does not run now. */
  readonly isReserved: boolean;
  /** Its driver has made its NVMe or RDMA device. */
  readonly hasDevice: boolean;
  /** It has the device by which programs do RDMA. */
  readonly hasVerbs: boolean;
}

/** What is in the slots of a host. */
export interface Slots {
  readonly cards: readonly Card[];
  /** False where the bus shows nothing at all, as in a sandbox. */
  readonly isKnown: boolean;
  readonly isBooting: boolean;
  /** Whether the module ib_uverbs is loaded. */
  readonly hasVerbs: boolean;
  /** Whether programs can compute on AMD GPUs. */
  readonly hasKfd: boolean;
}

/** The first that fits `CLASS VENDOR:DEVICE` counts. */
const kinds: readonly (readonly [RegExp, CardKind | null])[] = [
  [/^010802 /, "nvme"],
  // InfiniBand in both its classes, Omni-Path, and EFA, which calls itself Ethernet.
  [/^(?:0207|0208|0c06)| 1d0f:efa/, "rdma"],
  // Functions of Intel's chips that are switched off. No driver takes them.
  [/ 8086:(?:10a6|37cc)$/, null],
  [/^0200|^0280.. 15b3/, "ethernet"],
  [/^030[02].. 10de/, "nvidia-gpu"],
  // The bridges with lower numbers are old chipsets.
  [/^0680.. 10de:(?!0)/, "nvswitch"],
  [/^(?:1200|0302|0380).. 1002/, "amd-gpu"],
  [/^0300.. 1002/, "amd-display"],
];

/** Null for what no job needs. */
export function kindOfCard(pciClass: string, model: string): CardKind | null {
  return kinds.find(([pattern]) => pattern.test(`${pciClass} ${model}`))?.[1] ?? null;
}

/** Whether a virtual machine, DPDK or SPDK has the card, or is to get it. */
export function isLent({ driver, isReserved }: Card): boolean {
  return isReserved || /vfio|uio|stub|pciback/.test(driver ?? "");
}

/** The card of a port or a drive, whose place begins with the card's address. */
export function cardAt(place: string, cards: readonly Card[]): Card | undefined {
  return cards.find(({ address }) => place.startsWith(address));
}

/** The address without its function: ports of one card have it in common. */
export function slotOf({ address }: Card): string {
  return address.replace(/\.\d+$/, "");
}
