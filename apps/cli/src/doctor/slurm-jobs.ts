import { statSync } from "node:fs";
import { join } from "node:path";
import type { NodeAgentConfig } from "@ringrift/config";
import { listProcesses, schedulersAmong } from "@ringrift/maintenance/internal";
import { errorText } from "@ringrift/protocol/internal";
import { areJobsHidden } from "@ringrift/scheduler/internal/job-ends";
import { type Finding, finding } from "./finding.ts";

const check = "Slurm job states";

/** Warns on a Slurm node if the agent cannot read how jobs end. */
export async function checkSlurmJobs(
  { hostRoot, dataDir }: Pick<NodeAgentConfig, "hostRoot" | "dataDir">,
  env: NodeJS.ProcessEnv,
  timeoutMs: number,
): Promise<readonly Finding[]> {
  if (!runsSlurmd(hostRoot)) return [];
  try {
    // Root sees every job, so check the agent's user, who owns the data directory.
    const uid = process.getuid?.() || (statSync(dataDir, { throwIfNoEntry: false })?.uid ?? 0);
    if (!(await areJobsHidden({ env, timeoutMs }, uid))) return [];
    return [
      finding(
        check,
        "warning",
        `PrivateData=jobs hides jobs from the agent's user (UID ${uid}). Unless the servers can read them, verdicts lack Slurm's timeouts, OOM kills and exit codes.`,
        "Make that user a Slurm operator, or run the agent as root. See `ringrift manual job-failures`.",
      ),
    ];
  } catch (error) {
    return [
      finding(
        check,
        "warning",
        `Failed to check access to job states: ${errorText(error)}`,
        "Run `scontrol show config` as the agent's user.",
      ),
    ];
  }
}

function runsSlurmd(hostRoot: string): boolean {
  try {
    return schedulersAmong(listProcesses(join(hostRoot, "proc"))).includes("slurm");
  } catch {
    return false;
  }
}
