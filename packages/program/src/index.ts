export type { Logger } from "pino";
export { type Clock, createClock } from "./clock.ts";
export { makeDataFolder } from "./data-folder.ts";
export { exitCodes } from "./exit-codes.ts";
export { nodeVersionProblem, requireNode } from "./node-version.ts";
export { guardOutput } from "./output.ts";
export { RegularWork } from "./regular-work.ts";
export {
  type ProgramContext,
  type ProgramDefinition,
  type Running,
  runProgram,
  type ServiceId,
} from "./run-program.ts";
export type { StopCause } from "./shutdown.ts";
export { createStateFile, type StateFile } from "./state-file.ts";
export { WatchedFiles } from "./watched-files.ts";
