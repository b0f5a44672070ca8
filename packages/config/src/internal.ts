// For RingRift packages only. These names can change in any version.

export type { LogLevel } from "./config.ts";
export { learntServers, learntServersWriter, serverEntries } from "./learnt-servers.ts";
export { thisMachine } from "./machine.ts";
export { isLoopback } from "./parse-value.ts";
export { acceptedText } from "./setting.ts";
export { settingsOf } from "./settings.ts";
