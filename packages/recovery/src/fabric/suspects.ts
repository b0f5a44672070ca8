// core: pure
import { minPeerRatio, type PortMeasurement } from "@ringrift/protocol/internal";
import {
  bestOf,
  type Direction,
  directions,
  type FabricNode,
  type Rail,
  type RailPort,
  speedsOf,
} from "./rails.ts";

/** A bad result counts only when a later round, which has little other test traffic, repeats it. */
export const confirmations = 2;
/** So many adjacent bad ports suggest a switch: with labels that agree, and without. */
const sharedCause = { labeled: 3, unlabeled: 8 };

/** A port that has not yet been fast in both directions. */
export interface Suspect {
  readonly port: RailPort;
  /** The directions without a fast result. */
  readonly unproven: readonly Direction[];
  /** The nearest good port on each side. If its switch has a good port, one of them is. Empty if it cannot be blamed. */
  readonly partners: readonly RailPort[];
  /** Why it cannot be blamed: most of the rail is bad, or so many ports around it are. */
  readonly company: "rail" | number | null;
}

export function isFast(rail: Rail, measurements: readonly PortMeasurement[] | undefined): boolean {
  const best = bestOf(measurements);
  return best > 0 && best >= minPeerRatio * rail.expectedBytesPerSecond;
}

export function isConfirmedBad(rail: Rail, measurements: readonly PortMeasurement[] | undefined): boolean {
  return !isFast(rail, measurements) && speedsOf(measurements).length >= confirmations;
}

/** The smallest known network domain, such as `switch=leaf3`. */
export function domainOf({ labels }: FabricNode): string | undefined {
  const name = ["switch", "rack"].find((label) => labels[label] !== undefined);
  return name && `${name}=${labels[name]}`;
}

/** One fast result with any partner clears a direction, because a bad port is slow with all of them. */
export function suspectsOf(rail: Rail): ReadonlyMap<RailPort, Suspect> {
  const unprovenOf = (port: RailPort): readonly Direction[] =>
    directions.filter((direction) => ![...port[direction].values()].some((each) => isFast(rail, each)));
  const good = rail.ports.filter((port) => unprovenOf(port).length === 0);
  const isMostlyBad = good.length < 2 || 2 * good.length < rail.ports.length;
  // The ports form a ring, so a gap between two good ones can wrap around.
  const gaps = good.map((): RailPort[] => []);
  const strays: RailPort[] = [];
  let passed = 0;
  for (const port of rail.ports)
    if (port === good[passed]) passed += 1;
    else (gaps[passed % good.length] ?? strays).push(port);
  const suspects = [...gaps, strays].flatMap((gap, index) => {
    const sides = [good.at(index - 1), good[index]].flatMap((side) => side ?? []);
    return gap.map((port): Suspect => {
      const company = isMostlyBad ? "rail" : hasSharedCause(port, gap, sides) ? gap.length : null;
      return { port, unproven: unprovenOf(port), partners: company === null ? sides : [], company };
    });
  });
  return new Map(suspects.map((suspect) => [suspect.port, suspect]));
}

function hasSharedCause({ node }: RailPort, gap: readonly RailPort[], sides: readonly RailPort[]): boolean {
  if (gap.length >= sharedCause.unlabeled) return true;
  const domain = domainOf(node);
  const isNear = (other: RailPort): boolean => domainOf(other.node) === domain;
  return domain !== undefined && !sides.some(isNear) && gap.filter(isNear).length >= sharedCause.labeled;
}
