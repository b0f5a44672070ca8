export type { Clock } from "./clock.ts";
export {
  type ProgramContext,
  type ProgramDefinition,
  type Running,
  runProgram,
  type ServiceId,
} from "./run-program.ts";
export type { StopCause } from "./shutdown.ts";
export {
  createStateFile,
  type RetriedStateFile,
  type StateFile,
  type StateFileOptions,
} from "./state-file.ts";
export { WatchedFiles } from "./watched-files.ts";
