import { lstatSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { pathExists } from "@ringrift/files";
import { followLinks, type HostTrees, hostTrees } from "@ringrift/probe-kit/internal";
import { errorText, type Scheduler } from "@ringrift/protocol";
import { loadMaintenanceConfig } from "../config/maintenance-config.ts";
import type { MaintenanceOptions } from "../config/maintenance-options.ts";
import type { HostInspection } from "../host-actions.ts";
import { createGpuSurvey, quickSurveyMs } from "./gpu-survey.ts";
import { readOccupancy } from "./host-jobs.ts";
import { commandLineOf, listProcesses, schedulersAmong } from "./host-processes.ts";
import { createValidationCheck } from "./validation-lock.ts";

const nodeProcess = /^(?:node|MainThread|ringrift)/;
const serverCommand =
  /ringrift-health-server|health-server\/(?:src|dist)\/main|ringrift(?:\.js)? server(?: |$)/;
const serverPod = /_[^_]*ringrift[^_]*-server-\d+_/;

/**
 * Finds out whether the host may be tested or rebooted. Settles within 7 s, even if the GPU driver hangs.
 *
 * @throws RingRiftError `MAINTENANCE_CONFIG_INVALID`
 */
export async function inspectHost(options: MaintenanceOptions): Promise<HostInspection> {
  const hasRebootCommand = loadMaintenanceConfig(options).rebootCommand !== null;
  const trees = hostTrees(options.hostRoot);
  const [occupant, hostsServer] = await Promise.all([
    createGpuSurvey(options)(quickSurveyMs)
      .then((survey) => readOccupancy(trees, survey))
      .catch((error: unknown) => `GPU usage is unknown: ${errorText(error)}.`),
    hasServerFiles(trees, options.dataDir) || runsServer(trees.procRoot),
  ]);
  return {
    occupied: createValidationCheck(options)() ? "A validation is running." : occupant,
    scheduler: hostSchedulers(options)[0] ?? null,
    hostsServer,
    hasRebootCommand,
  };
}

/** The schedulers whose node daemons are running, Slurm first. */
export function hostSchedulers({ hostRoot }: Pick<MaintenanceOptions, "hostRoot">): readonly Scheduler[] {
  return schedulersAmong(listProcesses(join(hostRoot, "proc")));
}

function hasServerFiles({ hostRoot, podLogsRoot }: HostTrees, dataDir: string): boolean {
  const has = (directory: string, name: string): boolean =>
    lstatSync(join(followLinks(hostRoot, join(hostRoot, directory)), name), { throwIfNoEntry: false }) !==
    undefined;
  try {
    return (
      ["var/lib/ringrift", dataDir].some((directory) => has(directory, "health-server")) ||
      // Packages install the unit on every node, so only an enabled one counts.
      has("etc/systemd/system/multi-user.target.wants", "ringrift-server.service") ||
      (pathExists(podLogsRoot) && readdirSync(podLogsRoot).some((pod) => serverPod.test(pod)))
    );
  } catch {
    // A server that cannot be ruled out must not be rebooted.
    return true;
  }
}

async function runsServer(procRoot: string): Promise<boolean> {
  for (const { pid } of listProcesses(procRoot).filter(({ name }) => nodeProcess.test(name))) {
    const command = await commandLineOf(procRoot, pid);
    if (command === null || serverCommand.test(command)) return true;
  }
  return false;
}
