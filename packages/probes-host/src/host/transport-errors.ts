// core: pure

import { type Held, hold, nothingHeld } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise } from "@ringrift/protocol/internal";
import type { InfinibandPort } from "./infiniband.ts";
import { shortName } from "./infiniband-counters.ts";
import { fabricOf } from "./rdma-fabric.ts";
import { type TransportCounts, transportLimits } from "./transport-limits.ts";

/** Just under the check's interval, so that extra runs do not make a burst look sustained. */
const minWindowSeconds = 25;
/** Consecutive windows that raise or clear the warning: 2 minutes. */
const windows = 4;

interface PortTrend {
  /** The start of the current window. */
  readonly at: number;
  readonly counts: TransportCounts;
  readonly completedWindows: number;
  readonly held: Held;
  /** The most recent rates above their limits. */
  readonly evidence: string;
}
export type TransportTrends = ReadonlyMap<string, PortTrend>;
type Port = Pick<InfinibandPort, "name" | "model" | "isEfa" | "isInternal" | "transport">;

export function nextTrends(trends: TransportTrends, ports: readonly Port[], now: number): TransportTrends {
  return new Map(
    ports
      .filter(({ isInternal }) => !isInternal)
      .map(({ name, transport = {} }) => [name, nextTrend(trends.get(name), transport, now)]),
  );
}

function nextTrend(before: PortTrend | undefined, counts: TransportCounts, at: number): PortTrend {
  if (before === undefined)
    return { at, counts, completedWindows: 0, held: { ...nothingHeld, confirmed: "healthy" }, evidence: "" };
  const seconds = at - before.at;
  if (seconds < 0) return { ...before, at, counts };
  if (seconds < minWindowSeconds) return before;
  const excessive = [...transportLimits].flatMap(([counter, limit]) => {
    const [from, to] = [before.counts[counter], counts[counter]];
    if (limit === null || from == null || to == null) return [];
    // A reset or a 32-bit wraparound gives a negative rate, and becomes the new baseline.
    return (to - from) / seconds > limit ? `${counter} +${to - from} in ${Math.round(seconds)} s` : [];
  });
  return {
    at,
    counts,
    completedWindows: before.completedWindows + 1,
    held: hold(before.held, excessive.length > 0 ? "degraded" : "healthy", {
      raise: windows,
      clear: windows,
    }),
    evidence: excessive.join(", ") || before.evidence,
  };
}

/** It must not suggest `ringrift accept` or draining: servers keep a node drained for either. */
const remedy = [
  advise.note(
    "Retransmissions slow down jobs, and NCCL may time out. The cause may be a peer or a switch, because the sender counts these errors.",
  ),
  advise.task("Check the job's other nodes first."),
  advise.note("If only this node is affected, check its link (rdma statistic show)."),
];

/** One warning for the node, since one dead peer affects all of its ports. */
export function transportFaults(trends: TransportTrends, ports: readonly Port[]): Fault[] {
  const affected = ports.filter(({ name }) => trends.get(name)?.held.confirmed === "degraded");
  const [first] = affected;
  if (first === undefined) return [];
  const fabric = fabricOf(...affected);
  const who =
    affected.length === 1
      ? `${fabric} port ${shortName(first.name)} has`
      : `${affected.length} ${fabric} ports have`;
  const evidence = affected.map(({ name }) => `${shortName(name)}: ${trends.get(name)?.evidence}`).join("; ");
  return [createFault("port_errors", "node", `${who} sustained transport errors`, { remedy, evidence })];
}

/** True for the warning of an earlier agent, until this one has enough samples to confirm or clear it. */
export function awaitsSamples(trends: TransportTrends, { kind, subject }: Fault): boolean {
  if (kind !== "port_errors" || subject !== "node" || trends.size === 0) return false;
  return [...trends.values()].every(({ completedWindows }) => completedWindows < windows);
}
