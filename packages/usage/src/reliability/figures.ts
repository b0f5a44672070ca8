// core: pure
import { minReliabilitySample, type ReliabilityFigures } from "@ringrift/protocol/internal";
import { daySeconds } from "../ledger/periods.ts";
import { toHours } from "../report/amounts.ts";

/** GPU-seconds. `nodeSeconds` is `inService` in node time, and `monitoredSeconds` adds `down` to that. */
export type Times = Readonly<
  Record<keyof ReliabilityFigures["gpuHours"] | "nodeSeconds" | "monitoredSeconds", number>
>;

/** What happened on one node under one fault name. */
export interface NodeFault {
  readonly node: string;
  readonly name: string;
  readonly faults: number;
  readonly downSeconds: number;
  readonly interruptions: number;
}

/** Outages of one node and fault that lasted equally long. */
export interface Return extends Pick<NodeFault, "node" | "name"> {
  readonly seconds: number;
  readonly count: number;
  readonly isAutomatic: boolean;
}

const minMonitoredSeconds = daySeconds;
/** With this much time in service, even a rate of 0 is informative. */
const ampleNodeDays = 1000;

export function sum<Item>(items: readonly Item[], value: (item: Item) => number): number {
  return items.reduce((total, item) => total + value(item), 0);
}

/** Null if the sample is too small. */
export function perSample(total: number, sample: number): number | null {
  return sample < minReliabilitySample ? null : total / sample;
}

export function figuresOf(
  times: Times,
  nodeFaults: readonly NodeFault[],
  returned: readonly Return[],
): ReliabilityFigures {
  const { inService, down, planned, unmonitored, nodeSeconds, monitoredSeconds } = times;
  const nodeDays = nodeSeconds / daySeconds;
  const faults = sum(nodeFaults, (each) => each.faults);
  const returns = sum(returned, ({ count }) => count);
  const automaticReturns = sum(returned, ({ count, isAutomatic }) => (isAutomatic ? count : 0));
  const hasTime = nodeSeconds >= minMonitoredSeconds;
  const hasRate = hasTime && (faults >= minReliabilitySample || nodeDays >= ampleNodeDays);
  return {
    gpuHours: {
      inService: toHours(inService),
      down: toHours(down),
      planned: toHours(planned),
      unmonitored: toHours(unmonitored),
    },
    nodeDays,
    availability: monitoredSeconds < minMonitoredSeconds ? null : inService / (inService + down),
    faults,
    faultyNodes: new Set(nodeFaults.filter((each) => each.faults > 0).map(({ node }) => node)).size,
    faultsPer1000NodeDays: hasRate ? (1000 * faults) / nodeDays : null,
    mtbfSeconds: hasTime ? perSample(nodeSeconds, faults) : null,
    returns,
    medianReturnSeconds: returns < minReliabilitySample ? null : median(returned, returns),
    meanReturnSeconds: perSample(
      sum(returned, ({ seconds, count }) => seconds * count),
      returns,
    ),
    automaticReturns,
    automaticShare: perSample(automaticReturns, returns),
    interruptions: sum(nodeFaults, (each) => each.interruptions),
  };
}

function median(returned: readonly Return[], total: number): number {
  const sorted = returned.toSorted((a, b) => a.seconds - b.seconds);
  const atRank = (rank: number): number => {
    let seen = 0;
    for (const { seconds, count } of sorted) {
      seen += count;
      if (seen > rank) return seconds;
    }
    return 0;
  };
  return (atRank(Math.floor((total - 1) / 2)) + atRank(Math.floor(total / 2))) / 2;
}
