export { type JobRun, type JudgedRun, judgeRun, type PlacedRank } from "@ringrift/jobs";
export {
  gpusShowHang,
  jobAdvice,
  joinRuns,
  parseTrainerReport,
  placeIn,
  readReportText,
  type TrainerReport,
  trainerReportSchema,
} from "@ringrift/jobs/internal";
export { type Breaker, createBreaker } from "./breaker.ts";
export { Circuits } from "./circuits.ts";
export { createGate, type Gate, type GateInput, gateText } from "./gate.ts";
export { loadStages } from "./load-stages.ts";
export {
  type CommandSource,
  defaultStages,
  type FolderSource,
  type StageDefinition,
} from "./stage-definition.ts";
export { circuitFaults, stageFaults } from "./stage-faults.ts";
export { parseStages } from "./stage-file.ts";
export { type PipelineMemory, type StageMemory, stageMemorySchema, stageTimes } from "./stage-memory.ts";
export { createStages, type Stages } from "./stages.ts";
