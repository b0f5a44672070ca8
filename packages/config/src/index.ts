export type {
  CliConfig,
  Config,
  ConfigByProgram,
  ConfigEntry,
  HealthServerConfig,
  NodeAgentConfig,
} from "./config.ts";
export { ConfigError, type ConfigProblem } from "./config-error.ts";
export { type ConfigInput, loadConfig } from "./load-config.ts";
export type { Machine } from "./machine.ts";
export { type PrintableConfig, printConfig, printConfigJson } from "./print-config.ts";
export type { ProgramId, Setting } from "./setting.ts";
export { settings } from "./settings.ts";
