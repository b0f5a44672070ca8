// core: pure
// Slurm opens its files with O_APPEND even when it truncates them, so their mode has to be inferred.
import { parseSlurmEnvironment } from "../owners/slurm-environment.ts";

/** sbatch sets `SLURM_OPEN_MODE`, but passes an inherited value on without obeying it. */
export function batchOpenMode(environment: string): "append" | "truncate" | "inherited" {
  if (!parseSlurmEnvironment(environment).appendsOutput) return "truncate";
  // A variable that sbatch has added comes after those of the shell, and before those of slurmstepd.
  const [before = "", after = ""] = `\0${environment}`.split("\0SLURM_OPEN_MODE=");
  const isMisplaced =
    /\0(?:_|PATH|PWD|SHLVL)=/.test(after) || /\0SLURM_(?:TASK_PID|PROCID|NODEID|GTIDS)=/.test(before);
  return isMisplaced ? "inherited" : "append";
}

/** sbatch ignores the directives after the first command. */
export function hasAppendDirective(script: string): boolean {
  for (const line of script.split("\n")) {
    if (/^#SBATCH[^#]*\s--open-mode[=\s]+["']?a/.test(line)) return true;
    if (/^\s*[^#\s]/.test(line)) break;
  }
  return false;
}

/** The option does not change the environment of srun's tasks. */
export function hasTruncateOption(commandLine: string): boolean {
  return /\0--op(?:en(?:-mode)?)?[=\0]t/i.test(commandLine);
}
