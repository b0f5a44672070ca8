import { lstatSync, readdirSync, type Stats } from "node:fs";
import { join } from "node:path";
import type { ProcessState } from "@ringrift/files/internal";
import type { HostTrees } from "./host-root.ts";
import { readKernelRecord } from "./kernel-file.ts";
import { processEntry } from "./marked-process.ts";

// A process that validates the host announces itself with an empty file in a directory that only root can write to.
// The file's name identifies the process, so a claim expires with it and is never stale.

type Trees = Pick<HostTrees, "procRoot" | "runRoot" | "ownPid">;
type Claimant = Pick<ProcessState, "pid" | "startTicks">;

const maxAncestors = 64;

export function claimDirectory({ runRoot }: Trees): string {
  return join(runRoot, "ringrift/validation");
}

export function claimName({ pid, startTicks }: Claimant): string {
  return `${pid}.${startTicks}.${record("/proc/sys/kernel/random/boot_id").trim()}`;
}

/** Processes do not appear in the /proc of a simulated host. */
export function claimantOf({ procRoot, ownPid }: Trees, pid: number | "self"): ProcessState | null {
  return processEntry(pid, ownPid === null ? "/proc" : procRoot);
}

/** The live processes that are validating this host. Costs one system call on a host that was never validated. */
export function validationClaimants(trees: Trees): readonly Claimant[] {
  const directory = claimDirectory(trees);
  try {
    if (!isTrusted(lstatSync(directory, { throwIfNoEntry: false }))) return [];
    return readdirSync(directory).flatMap((name) => {
      const entry = claimantOf(trees, Number.parseInt(name, 10));
      return entry !== null && !entry.isOver && claimName(entry) === name ? [entry] : [];
    });
  } catch {
    return [];
  }
}

function isTrusted(stats: Stats | undefined): boolean {
  return (
    stats?.isDirectory() === true && [0, process.getuid?.()].includes(stats.uid) && (stats.mode & 0o022) === 0
  );
}

/** @param procRoot The PID namespace of `processes`. */
export function withoutTestProcesses<T extends { readonly pid: number }>(
  processes: readonly T[],
  trees: Trees,
  procRoot: string = trees.procRoot,
): readonly T[] {
  const claimants = processes.length === 0 ? [] : validationClaimants(trees);
  return processes.filter(({ pid }) => !isTestProcess(procRoot, pid, claimants));
}

/** Whether a process belongs to a validation. Ancestry decides, because any user can choose a name or an environment. */
export function isTestProcess(procRoot: string, pid: number, claimants: readonly Claimant[]): boolean {
  if (claimants.length === 0) return false;
  const lineage = lineageOf(procRoot, pid);
  // An orphan stays in the session of the test that started it.
  const all = [...lineage, ...lineageOf(procRoot, lineage[0]?.session ?? 0)];
  return (
    all.some((entry) =>
      claimants.some((one) => one.pid === entry.pid && one.startTicks === entry.startTicks),
    ) || lineage.some((entry) => isDcgmRunner(procRoot, entry))
  );
}

/** dcgmi only requests a diagnostic. DCGM's daemon runs it, in a child named nvvs. */
export function isDcgmRunner(procRoot: string, { name, parent }: ProcessState): boolean {
  return (
    name === "nvvs" &&
    processEntry(parent, procRoot)?.name === "nv-hostengine" &&
    realUid(procRoot, parent) === 0
  );
}

export function realUid(procRoot: string, pid: number): number | null {
  const uid = /\nUid:\s+(\d+)/.exec(record(`${procRoot}/${pid}/status`))?.[1];
  return uid === undefined ? null : Number(uid);
}

function lineageOf(procRoot: string, pid: number): readonly ProcessState[] {
  const lineage: ProcessState[] = [];
  let entry = processEntry(pid, procRoot);
  while (entry !== null && lineage.length < maxAncestors) {
    lineage.push(entry);
    entry = entry.pid === 1 ? null : processEntry(entry.parent, procRoot);
  }
  return lineage;
}

function record(path: string): string {
  try {
    return readKernelRecord(path) ?? "";
  } catch {
    return "";
  }
}
