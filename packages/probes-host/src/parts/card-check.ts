import type { HostParts } from "@ringrift/probe-kit";
import { joinPartFaults, type ShortPart } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import {
  cardFaults,
  type JudgedCard,
  judgeOtherCards,
  lackingCards,
  partOfCard,
  withCause,
} from "./card-lacks.ts";
import type { Slots } from "./cards.ts";

interface CheckedCards {
  readonly faults: readonly Fault[];
  /** The fault of a port or a drive, with what its card lacks. */
  explain(short: ShortPart, fault: Fault): Fault;
}

/** Of other cards, the ports and drives are missed. */
const missedCards = ["NVSwitch", "AMD GPU"];

/** @param short Ports and drives that have a fault of their own. */
export function checkCards(
  slots: Slots,
  parts: HostParts,
  short: readonly ShortPart[],
  isOnBus: (address: string) => boolean,
): CheckedCards {
  const cards = judgeOtherCards(slots);
  const gone = (slots.isKnown ? parts.update("card", cards.map(partOfCard)) : [])
    .filter(({ part, now }) => now === null && missedCards.includes(part.name))
    // A GPU that is left alone is no longer judged, and a card may not tell what it is. But they are there.
    .filter(({ part }) => !isOnBus(part.id));
  const lacking = lackingCards(cards, parts.known("card"));
  const isOn = ({ part }: ShortPart, { card }: JudgedCard): boolean => part.place.startsWith(card.address);
  const unexplained = lacking.filter((card) => !short.some((part) => isOn(part, card)));
  return {
    faults: [
      ...cardFaults(unexplained, slots.isBooting),
      ...joinPartFaults(gone.map(goneFault), "devices are missing from the PCI bus"),
    ],
    explain: (part, fault) =>
      withCause(
        fault,
        cardFaults(
          lacking.filter((card) => isOn(part, card)),
          slots.isBooting,
        ),
      ),
  };
}

function goneFault({ part: { id, name } }: ShortPart): Fault {
  return createFault("card_unusable", `card:${id}`, `${name} ${id} is missing from the PCI bus`, {
    severity: "critical",
    remedy: [
      advise.drain(),
      advise.service("Power-cycle the node."),
      advise.note("If the device is still missing, replace it."),
      advise.accept(),
    ],
  });
}
