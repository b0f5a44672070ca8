// core: pure
import type { CounterHistory } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import type { InfinibandPort } from "./infiniband.ts";
import { type FaultCounter, isSaturated, shortName } from "./infiniband-counters.ts";
import { fabricOf } from "./rdma-fabric.ts";

/** Healthy links have occasional bit errors. This many within an hour count as much as one recovery. */
const portErrorsPerEvent = 120;

/** Transmit discards are omitted, because congestion causes them. */
const errorCounters: readonly (readonly [counter: FaultCounter, unit: string, perEvent: number])[] = [
  ["link_error_recovery", "link recoveries", 1],
  ["local_link_integrity_errors", "link integrity errors", 1],
  ["symbol_error", "symbol errors", portErrorsPerEvent],
  ["port_rcv_errors", "receive errors", portErrorsPerEvent],
];

function counterKey(port: string, counter: FaultCounter): string {
  return `${port}/${counter}`;
}

/** Where the drops of a port are counted. Once `link_downed` is saturated, only the sampled state shows them. */
export function dropsKey({ name, faults }: InfinibandPort): string {
  return isSaturated(faults, "link_downed") ? `${name}/state` : counterKey(name, "link_downed");
}

export function observePorts(history: CounterHistory, ports: readonly InfinibandPort[], now: number): void {
  for (const { name, faults, state } of ports.filter(({ isInternal }) => !isInternal)) {
    history.observe(counterKey(name, "link_downed"), faults.link_downed, now);
    if (state !== null) history.observeBurst(`${name}/state`, state === "DOWN", now);
    for (const [counter, , perEvent] of errorCounters)
      history.observe(counterKey(name, counter), faults[counter], now, perEvent);
  }
}

/** The ports whose errors recur over hours. */
export function recurringPortErrors(
  history: CounterHistory,
  ports: readonly InfinibandPort[],
  now: number,
): Fault[] {
  return ports.flatMap((port) =>
    errorCounters.flatMap(([counter, unit]) => {
      const text = history.recurring(counterKey(port.name, counter), unit, now);
      const name = shortName(port.name);
      return text === null
        ? []
        : createFault("port_errors", `port:${name}`, `${fabricOf(port)} port ${name} had ${text}`);
    }),
  );
}
