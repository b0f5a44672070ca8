import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Finding, finding } from "./finding.ts";

const check = "owners of GPU work";

/**
 * Whether an agent of this user could say whose work is on the GPUs.
 * @param procRoot Where the agent would look for the processes that nvidia-smi names.
 */
export function checkProcessOwners(procRoot: string): Finding {
  // The kernel's thread that starts its others has number 2 on a host, and shows in no container of its own numbers.
  if (readText(join(procRoot, "2/comm"))?.trim() !== "kthreadd")
    return finding(
      check,
      "warning",
      "Host processes are not visible, so the agent cannot attribute GPU usage to jobs.",
      "Run the agent in the host PID namespace (hostPID in Kubernetes, --pid=host in Docker) and without ProtectProc in its systemd unit.",
    );
  // The host's first process belongs to root.
  if (readText(join(procRoot, "1/environ")) === null)
    return finding(
      check,
      "ok",
      "Jobs are identified by cgroup. To read the names of other users' Slurm jobs, a non-root agent requires CAP_SYS_PTRACE and CAP_DAC_READ_SEARCH.",
    );
  return finding(check, "ok", "The agent can attribute GPU usage to jobs.");
}

function readText(path: string): string | null {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return null;
  }
}
