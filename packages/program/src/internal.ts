// For RingRift packages only. These names can change in any version.

export type { Logger } from "pino";
export { createClock } from "./clock.ts";
export { assertConfigFiles, type ConfigFile, type FileReport, inspectConfigFiles } from "./config-files.ts";
export { makeDataFolder } from "./data-folder.ts";
export { exitCodes } from "./exit-codes.ts";
export { guardOutput } from "./output.ts";
export { RegularWork } from "./regular-work.ts";
export { type ReloadedFiles, Reloads } from "./reloads.ts";
export { listOption, warnOnRepeatedOptions } from "./repeated-options.ts";
