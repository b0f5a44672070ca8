import { lstatSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { pathExists } from "@ringrift/files";
import { followLinks, type HostTrees, hostTrees } from "@ringrift/probe-kit/internal";
import type { Scheduler } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { loadMaintenanceConfig } from "../config/maintenance-config.ts";
import type { MaintenanceOptions } from "../config/maintenance-options.ts";
import type { HostInspection } from "../host-actions.ts";
import { type InspectedHost, readGpuHolders } from "./gpu-holders.ts";
import { createGpuSurvey, patientSurveyMs } from "./gpu-survey.ts";
import { readOccupancy } from "./host-jobs.ts";
import { commandLineOf, listProcesses, schedulersAmong, seesAllProcesses } from "./host-processes.ts";
import { createValidationCheck } from "./validation-lock.ts";

/** When no process has a GPU open, nvidia-smi only confirms that, so a hung driver need not delay a repair. */
const confirmingSurveyMs = 10_000;
const nodeProcess = /^(?:node(?![_-](?:exporter|problem))|MainThread|ringrift)/;
const serverCommand =
  /ringrift-health-server|health-server\/(?:src|dist)\/main|ringrift(?:\.js)? server(?: |$)/;
const serverPod = /_[^_]*ringrift[^_]*-server-\d+_/;

/**
 * Finds out whether the host may be tested or rebooted. A read that hangs gives an unknown result.
 *
 * @throws RingRiftError `MAINTENANCE_CONFIG_INVALID`
 */
export async function inspectHost(options: MaintenanceOptions): Promise<HostInspection> {
  const { rebootCommand, monitoringProcesses } = loadMaintenanceConfig(options);
  const host = { ...hostTrees(options.hostRoot), monitoringProcesses };
  const hostsServer = await findServer(host, options.dataDir);
  // Last, because it becomes outdated first.
  const occupant = await findOccupant(host, options).catch(
    (error: unknown) => `GPU usage is unknown: ${errorText(error)}.`,
  );
  return {
    occupied: createValidationCheck(options)() ? "A validation is running." : occupant,
    scheduler: hostSchedulers(options)[0] ?? null,
    hostsServer,
    hasRebootCommand: rebootCommand !== null,
  };
}

/** The schedulers whose node daemons are running, Slurm first. */
export function hostSchedulers({ hostRoot }: Pick<MaintenanceOptions, "hostRoot">): readonly Scheduler[] {
  return schedulersAmong(listProcesses(join(hostRoot, "proc")));
}

async function findOccupant(host: InspectedHost, options: MaintenanceOptions): Promise<string | null> {
  const { holders, seesAllFiles } = readGpuHolders(host);
  const isUnused = holders.length === 0 && seesAllFiles && seesAllProcesses(host.smiProcRoot);
  const survey = await createGpuSurvey(options)(isUnused ? confirmingSurveyMs : patientSurveyMs);
  const occupant = await readOccupancy(host, survey);
  // A slow nvidia-smi may have listed a GPU's processes long before it exits.
  const late = readGpuHolders(host).holders.find(({ pid }) => !holders.some((known) => known.pid === pid));
  return (
    occupant ?? (late ? `GPU usage is unknown: process ${late.pid} opened a GPU during the check.` : null)
  );
}

async function findServer(trees: HostTrees, dataDir: string): Promise<boolean | null> {
  const isInstalled = hasServerFiles(trees, dataDir);
  return isInstalled === false ? await runsServer(trees.procRoot) : isInstalled;
}

function hasServerFiles({ hostRoot, podLogsRoot }: HostTrees, dataDir: string): boolean | null {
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
    return null;
  }
}

async function runsServer(procRoot: string): Promise<boolean | null> {
  for (const { pid } of listProcesses(procRoot).filter(({ name }) => nodeProcess.test(name))) {
    const command = await commandLineOf(procRoot, pid);
    if (command === null) return null;
    if (serverCommand.test(command)) return true;
  }
  return false;
}
