export { explainScore } from "./explain.ts";
export { SystemHealthLevel } from "./level.ts";
export {
  getSystemHealthLevel,
  getSystemHealthScore,
  type SystemHealth,
  UnifiedHealthManager,
  type UnifiedHealthManagerOptions,
} from "./manager.ts";
export { type Cap, type SystemInputs, type SystemScore, scoreSystem } from "./score.ts";
export { setSystemHealthSource } from "./source.ts";
