import { readdirSync, readlinkSync } from "node:fs";
import { isAbsolute } from "node:path";
import type { ProcessState } from "@ringrift/files/internal";
import { type HostTrees, readKernelRecord, realUid } from "@ringrift/probe-kit/internal";
import { listProcesses } from "./host-processes.ts";
import type { GpuHolder, GpuUsage } from "./occupancy.ts";

export interface InspectedHost extends HostTrees {
  /** The site's process names and executable paths. */
  readonly monitoringProcesses: readonly string[];
}

const firstUserUid = 1000;
/** The kernel truncates process names. */
const maxNameLength = 15;
const amdVendor = "0x1002";
const nvidiaDevice = /\/dev\/nvidia(?:\d+|-uvm)$/;
/** They keep GPUs open without running work on them. */
const gpuDaemons = [
  /^nvidia-(?:persiste|smi$|device-p|gridd$|powerd$|imex$|mig-|dra-|debugdum)/,
  /^(?:nv-hostengine$|nv-fabricmanage|nvsm|dcgm-exporter$|gpu-feature-dis|gpu-kubelet-plu)/,
  /^(?:amd-smi|rocm-smi|rdcd|gpuagent|amd-metrics-exp|k8s-device-plug)$/,
  /^(?:slurmd|kubelet)$/,
];

/** The processes that have a GPU device open. It does not involve the driver, so it works while nvidia-smi hangs. */
export function readGpuHolders(host: InspectedHost): Pick<GpuUsage, "holders" | "seesAllFiles"> {
  const holders: GpuHolder[] = [];
  let seesAllFiles = true;
  for (const entry of listProcesses(host.procRoot).filter((each) => !isGpuDaemon(host.procRoot, each)))
    try {
      const files = openFiles(host.procRoot, entry.pid);
      const isAmd = files.some((file) => isAmdDevice(host.sysRoot, file));
      if ((isAmd || files.some((file) => nvidiaDevice.test(file))) && !isSiteMonitor(host, entry))
        holders.push({ ...entry, isAmd });
    } catch {
      seesAllFiles = false;
    }
  return { holders, seesAllFiles };
}

export function isGpuDaemon(procRoot: string, { pid, name }: ProcessState): boolean {
  return gpuDaemons.some((daemon) => daemon.test(name)) && isOfSystemUser(procRoot, pid);
}

/** A user's job can have any name, so a name alone is not enough. */
function isSiteMonitor(
  { procRoot, monitoringProcesses }: InspectedHost,
  { pid, name }: ProcessState,
): boolean {
  return monitoringProcesses.some((monitor) =>
    isAbsolute(monitor)
      ? linkTarget(`${procRoot}/${pid}/exe`) === monitor
      : name.slice(0, maxNameLength) === monitor.slice(0, maxNameLength) && isOfSystemUser(procRoot, pid),
  );
}

function isOfSystemUser(procRoot: string, pid: number): boolean {
  return (realUid(procRoot, pid) ?? firstUserUid) < firstUserUid;
}

/** A render node whose GPU has left the bus has no vendor, and counts. */
function isAmdDevice(sysRoot: string, file: string): boolean {
  const renderNode = /\/dev\/dri\/(renderD\d+)$/.exec(file)?.[1];
  if (renderNode === undefined) return file.endsWith("/dev/kfd");
  const vendor = readKernelRecord(`${sysRoot}/class/drm/${renderNode}/device/vendor`);
  return vendor === null || vendor.trim() === amdVendor;
}

function openFiles(procRoot: string, pid: number): readonly string[] {
  const directory = `${procRoot}/${pid}/fd`;
  return unlessGone(() => readdirSync(directory), []).map((fd) => linkTarget(`${directory}/${fd}`));
}

function linkTarget(path: string): string {
  return unlessGone(() => readlinkSync(path), "").replace(/ \(deleted\)$/, "");
}

function unlessGone<T>(read: () => T, otherwise: T): T {
  try {
    return read();
  } catch (error) {
    if (["ENOENT", "ESRCH"].includes((error as NodeJS.ErrnoException).code ?? "")) return otherwise;
    throw error;
  }
}
