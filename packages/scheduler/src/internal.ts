// For RingRift packages only. These names can change in any version.

export { runSlurm, slurmRecords } from "./slurm/commands.ts";
export { hasSlurm } from "./slurm/installation.ts";
