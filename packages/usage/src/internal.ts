// For RingRift packages only. These names can change in any version.

export { profileOf } from "./ledger/node-profile.ts";
export { HourOutcomes } from "./ledger/outcomes.ts";
export { hourOf, hourSeconds } from "./ledger/periods.ts";
export { type BlockStore, UsageRecorder } from "./recorder.ts";
export { type ReliabilityQuery, reliabilityReport } from "./reliability/reliability-report.ts";
export type { UsageQuery } from "./report/selection.ts";
export { usageCsv } from "./report/usage-csv.ts";
export { offenderEvidence, usageReport } from "./report/usage-report.ts";
export type { NodeSample } from "./sample/sample.ts";
export { sampleNodes } from "./sample/sample-nodes.ts";
export { BufferedBlocks } from "./store/buffered-blocks.ts";
export { readCounters } from "./store/counters.ts";
export { UsageReplication } from "./store/replication.ts";
export { compact } from "./store/retention.ts";
export { type UsageSpace, usageSpace } from "./store/usage-space.ts";
export { UsageStore } from "./store/usage-store.ts";
