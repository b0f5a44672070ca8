export { type Breaker, createBreaker } from "./breaker.ts";
export { Circuits } from "./circuits.ts";
export type { DirectoryScan } from "./directory-freshness.ts";
export { createGate, type Gate, type GateInput, gateText } from "./gate.ts";
export { loadStages } from "./load-stages.ts";
export { jobAdvice } from "./runs/job-advice.ts";
export { joinRuns } from "./runs/join-runs.ts";
export { type JudgedRun, judgeRun } from "./runs/judge-run.ts";
export { gpusShowHang } from "./runs/motion-by-gpus.ts";
export type { JobRun, PlacedRank } from "./runs/placed-rank.ts";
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
export {
  parseTrainerReport,
  placeIn,
  readReportText,
  type TrainerReport,
  trainerReportSchema,
} from "./trainer-report.ts";
