// core: pure
import { type Card, isLent, type Slots, slotOf } from "../parts/cards.ts";

export const fabricManager = "nvidia-fabricmanager.service";

/** B100, B200 and B300 on a board of eight. The superchips GB200 and GB300 have their fabric manager on the switches of the rack. */
const boardWithoutSwitches = /^10de:(?:29[0-3]|31[89ab])/;
/** The ConnectX-7 by which such a host reaches the switches of its board has so many functions. */
const bridgeFunctions = 4;

/** Whether the GPUs of the host run no program without the fabric manager; null where the bus does not tell. */
export function needsFabricManager({ cards, isKnown }: Slots): boolean | null {
  const switches = cards.filter(({ kind }) => kind === "nvswitch");
  if (switches.some(isDriven)) return true;
  const gpus = cards.filter(({ model }) => boardWithoutSwitches.test(model));
  if (bridgesOf(cards).length > 0) return true;
  // Without the driver, or in a virtual machine, another one may have to run it.
  return !isKnown || switches.length > 0 || gpus.length > 0 ? null : false;
}

function isDriven({ driver }: Card): boolean {
  return driver?.startsWith("nvidia") ?? false;
}

/** The functions by which the host reaches the switches of its board. They look like InfiniBand cards, and carry no data of jobs. */
export function bridgesOf(cards: readonly Card[]): readonly Card[] {
  if (!cards.some((card) => boardWithoutSwitches.test(card.model) && isDriven(card))) return [];
  const functions = cards.filter(
    (card) => card.kind === "rdma" && card.model === "15b3:1021" && !isLent(card),
  );
  return [...Map.groupBy(functions, slotOf).values()]
    .filter(({ length }) => length === bridgeFunctions)
    .flat();
}
