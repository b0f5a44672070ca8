import { readdirSync, readlinkSync } from "node:fs";
import { type ProcessEntry, processEntry, readWaitingFile, realUid } from "@ringrift/probe-kit/internal";
import type { Scheduler } from "@ringrift/protocol";
import { withDeadline } from "./deadline.ts";

const commandLineTimeoutMs = 1000;
const firstUserUid = 1000;
const gpuDevice = /\/dev\/nvidia(?:\d+|-uvm)(?: \(deleted\))?$/;
/** They keep GPUs open without running work on them. The kernel truncates names to 15 characters. */
const gpuDaemon =
  /^(?:nvidia-(?:persiste|smi$|device-p|gridd$|powerd$|imex$|mig-|dra-|debugdum)|nv-hostengine$|nv-fabricmanage|nvsm|dcgm-exporter$|gpu-feature-dis|gpu-kubelet-plu|slurmd$|kubelet$)/;
const schedulerDaemons: readonly (readonly [Scheduler, RegExp])[] = [
  ["slurm", /^slurmd$/],
  ["kubernetes", /^(?:kubelet|kubelite|k3s(?:-agent|-server)?)$/],
];

/** @throws if /proc cannot be listed */
export function listProcesses(procRoot: string): readonly ProcessEntry[] {
  return readdirSync(procRoot)
    .map(Number)
    .filter(Number.isInteger)
    .flatMap((pid) => processEntry(pid, procRoot) ?? [])
    .filter(({ isOver }) => !isOver);
}

/** False in a PID namespace and with `hidepid`, which both hide the kernel's threads. */
export function seesAllProcesses(procRoot: string): boolean {
  return processEntry(2, procRoot)?.name === "kthreadd";
}

export function schedulersAmong(processes: readonly ProcessEntry[]): readonly Scheduler[] {
  return schedulerDaemons
    .filter(([, daemon]) => processes.some(({ name }) => daemon.test(name)))
    .map(([scheduler]) => scheduler);
}

export function isGpuDaemon(procRoot: string, { pid, name }: ProcessEntry): boolean {
  return gpuDaemon.test(name) && (realUid(procRoot, pid) ?? firstUserUid) < firstUserUid;
}

/** Does not involve the driver, so it works while nvidia-smi hangs. Null if the open files are not readable. */
export function holdsGpu(procRoot: string, pid: number): boolean | null {
  const directory = `${procRoot}/${pid}/fd`;
  try {
    return unlessGone(() => readdirSync(directory), []).some((fd) =>
      gpuDevice.test(unlessGone(() => readlinkSync(`${directory}/${fd}`), "")),
    );
  } catch {
    return null;
  }
}

/** Empty if the process has exited, and null if the read fails or hangs. */
export async function commandLineOf(procRoot: string, pid: number): Promise<string | null> {
  try {
    const text = await withDeadline(commandLineTimeoutMs, (signal) =>
      readWaitingFile(`${procRoot}/${pid}/cmdline`, signal),
    );
    return (text ?? "").replaceAll("\0", " ").trim();
  } catch {
    return processEntry(pid, procRoot) === null ? "" : null;
  }
}

function unlessGone<T>(read: () => T, otherwise: T): T {
  try {
    return read();
  } catch (error) {
    if (["ENOENT", "ESRCH"].includes((error as NodeJS.ErrnoException).code ?? "")) return otherwise;
    throw error;
  }
}
