export type { TrainerReport } from "@ringrift/jobs/internal";
export { type Breaker, createBreaker } from "./breaker.ts";
export { createGate, type Gate, type GateInput } from "./gate.ts";
export { loadStages } from "./load-stages.ts";
export type { CommandSource, FolderSource, StageDefinition } from "./stage-definition.ts";
export { parseStages } from "./stage-file.ts";
export type { PipelineMemory } from "./stage-memory.ts";
export { createStages, type Stages } from "./stages.ts";
