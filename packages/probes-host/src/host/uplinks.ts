// core: pure

import type { HostParts } from "@ringrift/probe-kit";
import { joinPartFaults, type Part } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import type { Card } from "../parts/cards.ts";

/** The physical port of one PCI function of a multi-plane or switchdev card. */
export interface Uplink {
  /** Its network interface. */
  readonly name: string;
  /** The RDMA device that it belongs to. */
  readonly device: string;
  readonly card: Pick<Card, "address" | "model">;
  readonly isEnabled: boolean;
  readonly isUp: boolean;
}

const remedy = [
  advise.note("Jobs lose bandwidth or fail on this rail."),
  advise.task("Check the cable, transceiver and switch port (ethtool, mlxlink)."),
  advise.accept("the uplink is unused"),
];

/** One warning per card for uplinks that never had a link. One that fails later is reported through its RDMA port. */
export function uplinkFaults(uplinks: readonly Uplink[], parts: HostParts): readonly Fault[] {
  parts.update("uplink", uplinks.map(partOf));
  const workedOrAccepted = new Set(parts.known("uplink").map(({ id }) => id));
  const dead = uplinks.filter(
    (one) =>
      one.isEnabled && !one.isUp && !workedOrAccepted.has(one.card.address) && isUpElsewhere(one, uplinks),
  );
  const faults = [...Map.groupBy(dead, ({ device }) => device)].map(([device, own]) => {
    const summary = `RoCE card ${device} has no link on ${own.length} ${own.length === 1 ? "uplink" : "uplinks"}`;
    const names = own.map(({ name, card }) => `${name} (${card.address})`).join(", ");
    const evidence = `Enabled but down on this card, and up on its peers: ${names}`;
    return createFault("port_down", `card:${device}`, summary, {
      severity: "warning",
      remedy,
      evidence,
    });
  });
  return joinPartFaults(faults, "RoCE cards have dead uplinks");
}

function partOf({ name, card: { address }, isUp }: Uplink): Part {
  return { id: address, place: address, name, model: address, size: Number(isUp) };
}

/** A plane that is down on most of the other cards is probably not cabled. */
function isUpElsewhere({ card }: Uplink, uplinks: readonly Uplink[]): boolean {
  const peers = uplinks.filter(
    ({ card: other }) =>
      other !== card && other.model === card.model && other.address.at(-1) === card.address.at(-1),
  );
  return peers.length > 0 && peers.filter(({ isUp }) => isUp).length * 2 >= peers.length;
}
