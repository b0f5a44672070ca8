// core: pure

import type { HostParts } from "@ringrift/probe-kit";
import { joinPartFaults, type Part } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";

export interface Throughput {
  /** Of one lane, in GT/s. */
  readonly speed: number;
  readonly width: number;
}

/** The PCIe link from a card or a switch to the port above it. */
export interface PciLink {
  readonly address: string;
  /** For people: "InfiniBand card". */
  readonly name: string;
  readonly model: string;
  readonly now: Throughput;
  /** What both ends can do. */
  readonly best: Throughput;
  /** Its card is made to fill it, and its port tells what it can do. */
  readonly needsAll: boolean;
}

const sizeOf = ({ speed, width }: Throughput): number => speed * width;
const textOf = ({ speed, width }: Throughput): string => `x${width} at ${speed} GT/s`;

function partOf({ address, name, model, now, best }: PciLink): Part {
  return { id: address, place: address, name, model: `${model} ${textOf(best)}`, size: sizeOf(now) };
}

/**
 * Links that do less than both ends can. Many boards wire fewer lanes than their ports have, so that alone is a fault only of an RDMA
 * card. Others must also do less than before, or than their like.
 */
export function slowLinkFaults(links: readonly PciLink[], parts: HostParts): readonly Fault[] {
  const seen = links.map(partOf);
  const isReplaced = (known: Part): boolean =>
    seen.some(({ id, model }) => id === known.id && model !== known.model);
  const short = new Set(parts.update("pcie-link", seen, isReplaced).map(({ part }) => part.id));
  const accepted = new Set(parts.known("pcie-link").flatMap(({ id, accepted }) => (accepted ? [id] : [])));
  const faults = links
    .filter(({ now, best }) => sizeOf(now) < sizeOf(best))
    .filter(({ address, needsAll }) => short.has(address) || (needsAll && !accepted.has(address)))
    .map(({ address, name, now, best }) =>
      createFault(
        "pcie_link_slow",
        `card:${address}`,
        `${name} ${address} has PCIe ${textOf(now)}, expected ${textOf(best)}`,
      ),
    );
  return joinPartFaults(faults, "PCIe links are degraded");
}
