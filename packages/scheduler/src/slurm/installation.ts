import { spawnSync } from "node:child_process";
import { slurmPath } from "@ringrift/protocol";

/** The search runs in a subshell, so that the shell can be killed even if the search cannot. */
const searchScript = '(for path; do [ -e "$path/scontrol" ] && exit 0; done; exit 1) & wait $!';
const searchTimeoutMs = 3000;
let hungPath: string | null = null;

/** Also true if a searched directory hangs, because Slurm may be in it. That delays only the first call. */
export function hasSlurm(env: NodeJS.ProcessEnv): boolean {
  const path = slurmPath(env.PATH);
  if (path === hungPath) return true;
  const { status, signal } = spawnSync("/bin/sh", ["-c", searchScript, "sh", ...path.split(":")], {
    stdio: "ignore",
    timeout: searchTimeoutMs,
    killSignal: "SIGKILL",
  });
  if (signal === "SIGKILL") hungPath = path;
  return status === 0 || path === hungPath;
}
