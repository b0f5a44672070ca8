// For RingRift packages only. These names can change in any version.

export { withSamplesAsText } from "./exposition.ts";
export { counter, gauge, perLabelValue, sample } from "./metric-family.ts";
export { LagRecord, ProcessMetrics } from "./process-metrics.ts";
export { encodeBlocks, forEachInTurns, takeTurn } from "./turns.ts";
