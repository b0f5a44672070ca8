import type { Reliability, ReliabilityFigures } from "./reliability.ts";

const from = 1_793_577_600;
const day = 86_400;
const enough: ReliabilityFigures = {
  gpuHours: { inService: 9600, down: 96, planned: 24, unmonitored: 8 },
  ...{
    nodeDays: 50,
    availability: 0.990099,
    faults: 5,
    faultyNodes: 2,
    faultsPer1000NodeDays: 100,
    mtbfSeconds: 10 * day,
  },
  ...{
    returns: 5,
    medianReturnSeconds: 1800,
    meanReturnSeconds: 7200,
    automaticReturns: 3,
    automaticShare: 0.6,
    interruptions: 3,
  },
};
const scarce: ReliabilityFigures = {
  ...enough,
  ...{ faults: 1, faultyNodes: 1, faultsPer1000NodeDays: null, mtbfSeconds: null },
  ...{
    returns: 1,
    medianReturnSeconds: null,
    meanReturnSeconds: null,
    automaticReturns: 0,
    automaticShare: null,
  },
};
const jobs = {
  plannedOutages: 1,
  undiagnosedFailures: 0,
  restartSample: 3,
  restarts: 1,
  otherRestarts: 0,
  restartShare: null,
};
const table = (name: string, figures: ReliabilityFigures): Reliability["by"]["rack"] => ({
  rows: [{ name, ...figures }],
  omittedRows: 2,
  otherInterruptions: 0,
});

export const clusterReliability: Reliability = {
  schema: "ringrift.reliability/1",
  current: { from, to: from + 3 * day, ...enough, ...jobs },
  previous: { from: from - 3 * day, to: from, ...scarce, ...jobs },
  openOutages: 1,
  by: {
    fault: table("Xid 79", enough),
    rack: table("<b>r1</b>", scarce),
    model: table("H100", enough),
    node: table("gpu-1", enough),
  },
  stepSeconds: day,
  series: [
    { at: from, availability: 0.98, faults: 5 },
    { at: from + day, availability: null, faults: null },
    { at: from + 2 * day, availability: 1, faults: 0 },
  ],
  notes: [],
  timestamp: from + 3 * day,
};
