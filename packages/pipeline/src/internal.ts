// For RingRift packages only. These names can change in any version.

export { Circuits } from "./circuits.ts";
export type { DirectoryScan } from "./directory-freshness.ts";
export { gateText } from "./gate.ts";
export { circuitFaults, stageFaults } from "./stage-faults.ts";
export { stageMemorySchema, stageTimes } from "./stage-memory.ts";
