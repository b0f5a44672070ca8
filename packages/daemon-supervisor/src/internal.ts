// For RingRift packages only. These names can change in any version.

export { daemonFaults } from "./core/daemon-faults.ts";
export { parseDaemonsFile } from "./definition/definition-file.ts";
