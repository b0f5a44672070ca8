// core: pure

import { joinPartFaults, type ShortPart } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import type { InfinibandPort } from "./infiniband.ts";
import { shortName } from "./infiniband-counters.ts";
import { fabricOf } from "./rdma-fabric.ts";

export const flapping = { drops: 3, withinSeconds: 3600 } as const;

/** When each port lost its link within the last hour, by its name. */
export type LinkDrops = ReadonlyMap<string, readonly number[]>;

/** By the port's own counter, which also sees what happened between two runs. */
export function countDrops(
  drops: LinkDrops,
  ports: readonly InfinibandPort[],
  before: readonly InfinibandPort[],
  now: number,
): LinkDrops {
  const counted = ports.map(({ name, faults: { link_downed: total = 0 }, isInternal }) => {
    const more = total - (before.find((port) => port.name === name)?.faults.link_downed ?? total);
    const recent = (drops.get(name) ?? []).filter((at) => now - at < flapping.withinSeconds);
    const times = isInternal ? [] : [...recent, ...Array<number>(Math.min(Math.max(0, more), 255)).fill(now)];
    return [name, times.slice(-255)] as const;
  });
  return new Map(counted);
}

/** The ports that flap. Their fault lasts while they are up for a while, and stands for each time that they are down. */
export function flappingPorts(
  drops: LinkDrops,
  ports: readonly InfinibandPort[],
  short: readonly ShortPart[],
): { readonly names: ReadonlySet<string>; readonly faults: readonly Fault[] } {
  const found = ports.filter(({ name }) => (drops.get(name)?.length ?? 0) >= flapping.drops);
  const faults = found.map(({ name, ...adapter }) => {
    const port = shortName(name);
    // Jobs do not miss a port that was never active, or that an operator has accepted as down.
    const isMissed = short.some(({ part, by, now }) => part.id === name && by === "before" && now === 0);
    const summary = `${fabricOf(adapter)} port ${port} went down ${drops.get(name)?.length} times in an hour${isMissed ? " and is currently down" : ""}`;
    return createFault("port_flapping", `port:${port}`, summary, isMissed ? { severity: "critical" } : {});
  });
  return {
    names: new Set(found.map(({ name }) => name)),
    faults: joinPartFaults(faults, `${fabricOf(...found)} ports are flapping`),
  };
}
