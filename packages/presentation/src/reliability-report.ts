// core: pure

import {
  capitalized,
  durationText,
  minReliabilitySample,
  type Reliability,
  type ReliabilityBreakdown,
  type ReliabilityGrouping,
  type ReliabilityPeriod,
  type ReliabilityRow,
} from "@ringrift/protocol/internal";
import { amountText, countedAmount, shareText } from "./usage-report.ts";

/** One figure of a reliability report, ready for display. */
export interface ReliabilityFigure {
  readonly name: string;
  /** Null with too little data. */
  readonly value: string | null;
  readonly sample: string;
  /** With its sample size. */
  readonly previous: string;
  readonly definition: string;
}

interface FigureDefinition extends Pick<ReliabilityFigure, "name" | "definition"> {
  readonly value: (period: ReliabilityPeriod) => string | null;
  /** The sample size, followed by what else explains the value. */
  readonly sample: (period: ReliabilityPeriod) => readonly [size: string, ...more: (string | false)[]];
}

export const tooLittleData = "too little data";

export const reliabilityHints = {
  fault:
    "A fault is one unplanned outage of one node: it is down or unhealthy, has a critical GPU fault, or was drained for a fault.",
  planned:
    "Planned work is a drain or clean shutdown of a node without a fault. Planned and unmonitored time count neither as in service nor as down.",
  sample: `Averages, medians and shares need a sample of at least ${minReliabilitySample}, and rates also 1 node-day. Tables show a dash otherwise.`,
} as const;

export const reliabilityGroupNames: Readonly<Record<ReliabilityGrouping, string>> = {
  fault: "fault kind",
  rack: "rack",
  model: "GPU model",
  node: "node",
};

/** Rounded down, so that 100% means no downtime. */
export function availabilityText(ratio: number | null): string | null {
  return ratio === null
    ? null
    : ratio >= 1
      ? "100%"
      : `${(Math.floor(ratio * 10_000 + 1e-7) / 100).toFixed(2)}%`;
}

function timeText(seconds: number | null): string | null {
  if (seconds === null) return null;
  return seconds < 2 * 86_400 ? durationText(seconds) : `${amountText(Math.round(seconds / 8640) / 10)} days`;
}

const rateText = (rate: number | null): string | null => (rate === null ? null : amountText(rate));
const percentText = (ratio: number | null): string | null => (ratio === null ? null : shareText(ratio, 1));

const definitions: readonly FigureDefinition[] = [
  {
    name: "Availability",
    definition:
      "The share of GPU time in service. A fault counts as downtime while the node is drained or off, or for its faulty GPUs.",
    value: ({ availability }) => availabilityText(availability),
    sample: ({ gpuHours }) => [countedAmount(gpuHours.inService + gpuHours.down, "GPU-hour")],
  },
  {
    name: "Faults per 1,000 node-days",
    definition: "Faults that began in the period, per 1,000 node-days in service.",
    value: ({ faultsPer1000NodeDays }) => rateText(faultsPer1000NodeDays),
    sample: ({ faults, nodeDays, faultyNodes }) => [
      `${countedAmount(faults, "fault")} in ${countedAmount(nodeDays, "node-day")}`,
      faults > 0 && `${countedAmount(faultyNodes, "node")} affected`,
    ],
  },
  {
    name: "Mean time between failures",
    definition: "The time that one node is in service per fault (MTBF).",
    value: ({ mtbfSeconds }) => timeText(mtbfSeconds),
    sample: ({ faults }) => [countedAmount(faults, "fault"), "per node"],
  },
  {
    name: "Time to return to service",
    definition:
      "The median time from a fault until the node is healthy and undrained, for the outages that ended in the period.",
    value: ({ medianReturnSeconds }) => timeText(medianReturnSeconds),
    sample: ({ returns, meanReturnSeconds: mean }) => [
      countedAmount(returns, "return"),
      mean !== null && `mean ${timeText(mean)}`,
    ],
  },
  {
    name: "Faults resolved by automation",
    definition: "The share of those returns that an automatic repair completed without an operator.",
    value: ({ automaticShare }) => percentText(automaticShare),
    sample: ({ automaticReturns, returns }) => [
      `${amountText(automaticReturns)} of ${countedAmount(returns, "return")}`,
    ],
  },
  {
    name: "Job interruptions",
    definition: "Job attempts that failed because of a node, the network or storage.",
    value: ({ interruptions }) => amountText(interruptions),
    sample: ({ nodeDays, undiagnosedFailures }) => [
      `in ${countedAmount(nodeDays, "node-day")}`,
      undiagnosedFailures > 0 && `${countedAmount(undiagnosedFailures, "more failure")} had no known cause`,
    ],
  },
  {
    name: "Interruptions resolved by automation",
    definition: "The share of job interruptions that an automatic job restart followed.",
    value: ({ restartShare }) => percentText(restartShare),
    sample: ({ restarts, restartSample, otherRestarts }) => [
      `${amountText(restarts)} of ${countedAmount(restartSample, "interruption")}`,
      otherRestarts > 0 &&
        `${countedAmount(otherRestarts, "more restart")} after hangs or failures with other causes`,
    ],
  },
];

export function reliabilityFigures(
  current: ReliabilityPeriod,
  previous: ReliabilityPeriod | null,
): ReliabilityFigure[] {
  return definitions.map(({ name, definition, value, sample }) => ({
    name,
    definition,
    value: value(current),
    sample: sample(current).filter(Boolean).join("; "),
    previous:
      previous === null ? "no records" : `${value(previous) ?? tooLittleData} (${sample(previous)[0]})`,
  }));
}

/** Outages that have not ended are missing from the time to return to service. */
export function openOutagesText({ openOutages }: Reliability): string | null {
  return openOutages
    ? `${countedAmount(openOutages, "node")} with a fault ${openOutages === 1 ? "has" : "have"} not returned to service yet.`
    : null;
}

/** A heading and its rows. The first column holds the names. */
export interface TextTable {
  readonly heading: readonly string[];
  readonly rows: readonly (readonly string[])[];
  readonly remarks: readonly string[];
}

export function reliabilityTimeTable({ gpuHours, plannedOutages }: ReliabilityPeriod): TextTable {
  const total = Object.values(gpuHours).reduce((sum, hours) => sum + hours);
  const rows = [
    ["In service", gpuHours.inService],
    ["Down for faults", gpuHours.down],
    [`Planned work (${countedAmount(plannedOutages, "outage")})`, gpuHours.planned],
    ["Unmonitored", gpuHours.unmonitored],
  ] as const;
  return {
    heading: ["Time", "GPU-hours", "Share"],
    rows: rows.map(([name, hours]) => [name, amountText(hours), shareText(hours, total)]),
    remarks: [],
  };
}

type TableColumn = readonly [heading: string, cell: (row: ReliabilityRow) => string | null];

export function reliabilityTable(by: ReliabilityGrouping, breakdown: ReliabilityBreakdown): TextTable {
  const { rows, omittedRows, otherInterruptions } = breakdown;
  const time: readonly TableColumn[] =
    by === "fault"
      ? [
          ["Nodes", ({ faultyNodes }) => amountText(faultyNodes)],
          ["GPU-hours down", ({ gpuHours }) => amountText(gpuHours.down)],
        ]
      : [
          ["Node-days", ({ nodeDays }) => amountText(nodeDays)],
          ["Availability", ({ availability }) => availabilityText(availability)],
        ];
  const columns: readonly TableColumn[] = [
    ["Faults", ({ faults }) => amountText(faults)],
    ...time,
    ["Per 1,000 node-days", ({ faultsPer1000NodeDays }) => rateText(faultsPer1000NodeDays)],
    ["Returns", ({ returns }) => amountText(returns)],
    ["Median time", ({ medianReturnSeconds }) => timeText(medianReturnSeconds)],
    ["Automatic", ({ automaticReturns, returns }) => (returns === 0 ? null : amountText(automaticReturns))],
    ["Interruptions", ({ interruptions }) => amountText(interruptions)],
  ];
  const group = reliabilityGroupNames[by];
  return {
    heading: [capitalized(group), ...columns.map(([heading]) => heading)],
    rows: rows.map((row) => [row.name, ...columns.map(([, cell]) => cell(row) ?? "-")]),
    remarks: [
      ...(omittedRows > 0 ? [`${countedAmount(omittedRows, "more row")} omitted.`] : []),
      ...(otherInterruptions > 0
        ? [`${countedAmount(otherInterruptions, "more interruption")} could not be attributed to a ${group}.`]
        : []),
    ],
  };
}
