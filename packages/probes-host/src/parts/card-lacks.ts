// core: pure

import { type KnownPart, type Part, withEvidence } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, type Remedy, remedyOf, withRemedy } from "@ringrift/protocol/internal";
import { type Card, type CardKind, isLent, type Slots, slotOf } from "./cards.ts";

/** What a card lacks, and what to do. */
interface Lack {
  /** After "has no". */
  readonly what: string;
  readonly remedy: (address: string) => Remedy;
}

/** A card that should work; `lack` is null where it does. */
export interface JudgedCard {
  readonly card: Card;
  /** For people: "InfiniBand card". */
  readonly name: string;
  readonly lack: Lack | null;
}

/** The module that makes the RDMA device of a card, by the card's driver. */
const rdmaModules: Readonly<Record<string, string>> = {
  mlx5_core: "mlx5_ib",
  mlx4_core: "mlx4_ib",
  bnxt_en: "bnxt_re",
};
/** So many equal Ethernet cards beside GPUs are a fabric for RoCE. Fewer may well be plain Ethernet. */
export const leastFabricCards = 4;

const readLog = (address: string): string => `dmesg | grep ${address}`;

function noDriver(module?: string): Lack {
  return {
    what: module === undefined ? "driver" : `driver (${module})`,
    remedy: (address) => [
      module === undefined
        ? advise.task(`Identify the module with \`lspci -k -s ${address}\`.`, `lspci -k -s ${address}`)
        : advise.task(`Run: modprobe ${module}.`),
      advise.note(
        `If the module is already loaded, it failed to initialize the device (${readLog(address)}). If it is missing, install it for the running kernel.`,
      ),
    ],
  };
}

function has({ cards }: Slots, ...kinds: CardKind[]): boolean {
  return cards.some(({ kind }) => kinds.includes(kind));
}

function alike(card: Card, { cards }: Slots): readonly Card[] {
  return cards.filter(({ kind, model }) => kind === card.kind && model === card.model);
}

function doesRoce(card: Card, slots: Slots): boolean {
  if (card.kind !== "ethernet" || rdmaModules[card.driver ?? ""] === undefined) return false;
  return (
    has(slots, "nvidia-gpu", "amd-gpu") && new Set(alike(card, slots).map(slotOf)).size >= leastFabricCards
  );
}

/** The cards whose work is RDMA. */
export function judgeRdmaCards(slots: Slots): readonly JudgedCard[] {
  return slots.cards
    .filter((card) => !isLent(card) && (card.kind === "rdma" || doesRoce(card, slots)))
    .map((card) => {
      const link = card.kind === "ethernet" ? "RoCE" : card.model.startsWith("1d0f") ? "EFA" : "InfiniBand";
      return { card, name: `${link} card`, lack: rdmaLack(card, slots) };
    });
}

/** For a card whose RDMA module is loaded, as the other cards of its driver show. */
const noRdmaDevice: Lack = {
  what: "RDMA device",
  remedy: (address) => [
    advise.task(`Check for a firmware error (${readLog(address)}), and that RDMA is enabled on this card.`),
    advise.service("After a firmware error, reboot the node when it is idle."),
  ],
};

function rdmaLack(card: Card, slots: Slots): Lack | null {
  if (card.driver === null) return noDriver(card.model.startsWith("1d0f") ? "efa" : undefined);
  // The ports of a bond have one RDMA device together.
  const sharing =
    card.kind === "ethernet" ? alike(card, slots).filter((one) => slotOf(one) === slotOf(card)) : [card];
  if (!sharing.some(({ hasDevice }) => hasDevice)) {
    if (slots.cards.some(({ driver, hasDevice }) => driver === card.driver && hasDevice)) return noRdmaDevice;
    const module = rdmaModules[card.driver] ?? card.driver;
    return {
      what: `RDMA device: is ${module} loaded?`,
      remedy: (address) => [
        advise.task(
          `Run: modprobe ${module}; ${readLog(address)}. Until then NCCL falls back to TCP, or fails.`,
        ),
      ],
    };
  }
  if (sharing.some(({ hasVerbs }) => hasVerbs)) return null;
  if (slots.cards.some(({ hasVerbs }) => hasVerbs))
    return {
      what: "verbs device",
      remedy: (address) => [
        advise.note("Applications cannot see this adapter."),
        advise.service(`Find the cause (${readLog(address)}), then reboot the node when it is idle.`),
      ],
    };
  if (slots.hasVerbs) return null;
  return {
    what: "verbs device: is ib_uverbs loaded?",
    remedy: () => [
      advise.task(
        "Run: modprobe ib_uverbs. Install rdma-core, which loads it at boot. Until then, applications cannot use RDMA.",
      ),
    ],
  };
}

/** The other cards that jobs need. GPUs of NVIDIA have checks of their own. */
export function judgeOtherCards(slots: Slots): readonly JudgedCard[] {
  return slots.cards.flatMap((card) => {
    const judged = judgeCard(card, slots);
    if (judged === null) return [];
    return { card, name: judged.name, lack: isLent(card) ? null : judged.lack };
  });
}

function judgeCard(card: Card, slots: Slots): Omit<JudgedCard, "card"> | null {
  switch (card.kind) {
    case "nvme":
      return { name: "NVMe controller", lack: nvmeLack(card) };
    case "ethernet":
      return {
        name: "NIC",
        lack: card.driver !== null || isHelper(card, slots) ? null : noDriver(),
      };
    case "nvswitch": {
      // One module drives GPUs and switches. Where it is missing, the check of the GPUs says so.
      const isLoaded = slots.cards.some(({ driver }) => driver?.startsWith("nvidia"));
      return { name: "NVSwitch", lack: card.driver === null && isLoaded ? unboundSwitch : null };
    }
    case "amd-gpu":
    case "amd-display":
      return computes(card, slots) ? { name: "AMD GPU", lack: amdLack(card, slots) } : null;
    default:
      return null;
  }
}

const unboundSwitch: Lack = {
  what: "driver",
  remedy: (address) => [
    advise.note(`The GPU driver did not bind to the device (${readLog(address)}).`),
    advise.drain(),
    advise.service("Power-cycle the node."),
  ],
};

/** Some cards have further functions of another model, which need no driver. */
function isHelper(card: Card, { cards }: Slots): boolean {
  return cards.some((one) => slotOf(one) === slotOf(card) && one.model !== card.model && one.driver !== null);
}

function nvmeLack({ driver, hasDevice }: Card): Lack | null {
  const detached = (address: string): Remedy => [
    advise.note(
      `${driver === null ? "If `modprobe nvme` does not help: " : ""}The driver detaches unresponsive drives (${readLog(address)}).`,
    ),
    advise.service("Power-cycle the node."),
    advise.note("If the fault persists, replace the drive."),
  ];
  if (driver === null) return { what: "driver", remedy: detached };
  return driver === "nvme" && !hasDevice ? { what: "device", remedy: detached } : null;
}

/** A single one may be the graphics of the processor or of the BMC. */
function computes(card: Card, slots: Slots): boolean {
  return alike(card, slots).length > 1 || (card.kind === "amd-gpu" && !has(slots, "nvidia-gpu"));
}

function amdLack({ driver }: Card, { hasKfd }: Slots): Lack | null {
  if (driver === null) return noDriver("amdgpu");
  if (driver !== "amdgpu" || hasKfd) return null;
  return {
    what: "compute device (/dev/kfd)",
    remedy: () => [
      advise.task("Find the cause: dmesg | grep -i kfd. Install the amdgpu driver that ships with ROCm."),
    ],
  };
}

/** The card as a part of the host. One that lacks something does not work. */
export function partOfCard({ card, name, lack }: JudgedCard): Part {
  const { address, model } = card;
  return { id: address, place: address, name, model, size: lack === null ? 1 : 0 };
}

/** The cards that lack something, and that nobody has accepted so. */
export function lackingCards(
  cards: readonly JudgedCard[],
  known: readonly KnownPart[],
): readonly JudgedCard[] {
  const accepted = new Set(known.filter((part) => part.accepted && part.size === 0).map(({ id }) => id));
  return cards.filter(({ card, lack }) => lack !== null && !accepted.has(card.address));
}

/** One fault for all cards of a kind that lack the same: they have one cause. */
export function cardFaults(lacking: readonly JudgedCard[], isBooting: boolean): readonly Fault[] {
  const groups = Map.groupBy(lacking, ({ name, lack }) => `${name} ${lack?.what}`);
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined || first.lack === null) return [];
    const { card, name, lack } = first;
    const who =
      others.length === 0
        ? `${name} ${card.address} has`
        : `${others.length + 1} ${name}${name.endsWith("ch") ? "es" : "s"} have`;
    const all = [first, ...others].map((one) => one.card.address).join(", ");
    return createFault("card_unusable", `card:${card.address}`, `${who} no ${lack.what}`, {
      severity: isBooting ? "info" : "warning",
      remedy: [...lack.remedy(card.address), advise.accept("the device is unused")],
      evidence: `PCI ID ${card.model} at ${all}`,
    });
  });
}

/** The fault of a port or a drive that is missing, with what its card lacks: that is one cause, so it is one fault. */
export function withCause(fault: Fault, [cause]: readonly Fault[]): Fault {
  return cause === undefined ? fault : withEvidence(withRemedy(fault, remedyOf(cause)), cause.summary);
}
