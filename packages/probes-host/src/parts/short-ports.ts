import type { HostParts } from "@ringrift/probe-kit";
import type { Part, ShortPart } from "@ringrift/probe-kit/internal";
import { type EthernetPorts, isBondMember, isLentPort, unknownRate } from "./ethernet.ts";

/** Ethernet ports that do less than before, and members of a bond that were never seen up: somebody meant these to work. */
export function findShortPorts(
  sysRoot: string,
  parts: HostParts,
  { plain, bonded, names }: EthernetPorts,
  isBooting: boolean,
): readonly ShortPart[] {
  const update = (kind: "ethernet" | "bond-member", seen: readonly Part[]): readonly ShortPart[] =>
    parts
      // A port that is there, but of another kind now, is not missing.
      .update(kind, seen, ({ id }) => names.includes(id) && !seen.some((port) => port.id === id))
      .filter(({ part, now }) => now !== unknownRate && (now !== null || !isLentPort(sysRoot, part.place)));
  const short = update("ethernet", plain);
  // A bond gets its members one by one.
  if (isBooting) return short;
  // Older agents do not see these ports, and would miss them among the others.
  const shortBonded = update("bond-member", bonded);
  const known = new Set([...parts.known("ethernet"), ...parts.known("bond-member")].map(({ id }) => id));
  const neverUp = [...plain, ...bonded]
    .filter(({ id, size }) => size === 0 && !known.has(id) && isBondMember(sysRoot, id))
    .map((part) => ({ part, wanted: 1, by: "others" as const, now: 0 }));
  return [...short, ...shortBonded, ...neverUp];
}

/** Whether a bond member of the baseline is not up yet. */
export function awaitsBondMember(parts: HostParts, { bonded }: EthernetPorts): boolean {
  return parts
    .known("bond-member")
    .some(({ id, size }) => size !== 0 && !bonded.some((port) => port.id === id && port.size !== 0));
}
