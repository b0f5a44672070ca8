// For RingRift packages only. These names can change in any version.

export { assertConfigFiles, type ConfigFile, type FileReport, inspectConfigFiles } from "./config-files.ts";
export { type ReloadedFiles, Reloads } from "./reloads.ts";
export { listOption, warnOnRepeatedOptions } from "./repeated-options.ts";
