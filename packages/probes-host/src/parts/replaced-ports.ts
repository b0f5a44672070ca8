// core: pure
import type { Part } from "@ringrift/probe-kit/internal";

/** The driver calls the one RDMA device of two bonded ports `mlx5_bond_0`. */
function linksOf({ id }: Part): number {
  return id.includes("bond") ? 2 : 1;
}

/** `rocep59s0` of `rocep59s0f1/1`; null for a name that udev did not make from the card's place. */
function cardOf({ id }: Part): string | null {
  return /^(roce.+)f\d+\//.exec(id)?.[1] ?? null;
}

/**
 * The known RDMA ports whose place others have taken: a bond that of two ports, two ports that of a bond, or the same port under another
 * name. Drivers count their devices in the order in which they come, so one bond can change the names of all others.
 * @param isBond Whether a port that is seen stands for all ports of its card.
 */
export function replacedPorts(
  known: readonly Part[],
  seen: readonly Part[],
  isBond: (port: Part) => boolean,
): ReadonlySet<string> {
  const isAmong = (ports: readonly Part[], { id, model }: Part): boolean =>
    ports.some((port) => port.id === id && (port.model === model || port.model === "" || model === ""));
  const gone = known.filter((port) => !isAmong(seen, port));
  const newLinks = seen
    .filter((port) => !isAmong(known, port))
    .flatMap((port) => Array.from({ length: linksOf(port) }, () => port));
  const replaced = new Set<string>();
  for (const port of gone) {
    const links = linksOf(port);
    // Some kernels give a bond the rate of one member, others that of all.
    const fitting = newLinks
      .filter(({ model, size }) => model === port.model && (size ?? 0) * links >= (port.size || 1))
      .slice(0, links);
    const card = cardOf(port);
    if (fitting.length === links) for (const link of fitting) newLinks.splice(newLinks.indexOf(link), 1);
    // With the names of udev, a bond is called as its first port.
    else if (card === null || !seen.some((one) => cardOf(one) === card && isBond(one))) continue;
    replaced.add(port.id);
  }
  return replaced;
}
