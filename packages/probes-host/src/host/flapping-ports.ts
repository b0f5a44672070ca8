// core: pure

import { type CounterHistory, joinPartFaults, type ShortPart } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import type { InfinibandPort } from "./infiniband.ts";
import { shortName } from "./infiniband-counters.ts";
import { dropsKey } from "./port-history.ts";
import { fabricOf } from "./rdma-fabric.ts";

export const flapping = { drops: 3, withinSeconds: 3600 } as const;

/** How often a port went down, as in "3 times in an hour". Null if it is not flapping. */
function dropsOf(history: CounterHistory, port: InfinibandPort, now: number): string | null {
  const key = dropsKey(port);
  const drops = history.increase(key, flapping.withinSeconds, now);
  return drops >= flapping.drops ? `${drops} times in an hour` : history.recurring(key, "times", now);
}

/** The ports that flap. Their fault lasts while they are up for a while, and stands for each time that they are down. */
export function flappingPorts(
  history: CounterHistory,
  ports: readonly InfinibandPort[],
  short: readonly ShortPart[],
  atSeconds: number,
): { readonly names: ReadonlySet<string>; readonly faults: readonly Fault[] } {
  const found = ports.filter((port) => dropsOf(history, port, atSeconds) !== null);
  const faults = found.map((adapter) => {
    const { name } = adapter;
    const port = shortName(name);
    // Jobs do not miss a port that was never active, or that an operator has accepted as down.
    const isMissed = short.some(({ part, by, now }) => part.id === name && by === "before" && now === 0);
    const summary = `${fabricOf(adapter)} port ${port} went down ${dropsOf(history, adapter, atSeconds)}${isMissed ? " and is currently down" : ""}`;
    return createFault("port_flapping", `port:${port}`, summary, isMissed ? { severity: "critical" } : {});
  });
  return {
    names: new Set(found.map(({ name }) => name)),
    faults: joinPartFaults(faults, `${fabricOf(...found)} ports are flapping`),
  };
}
