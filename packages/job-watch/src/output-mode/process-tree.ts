import { type ProcessState, parseProcessState } from "@ringrift/files/internal";
import { readRecord } from "../owners/process-owners.ts";
import { listProcesses } from "../ranks/status-files.ts";

export interface ProcessTree {
  readonly steps: readonly ProcessState[];
  /** A process and its ancestors below slurmstepd. Only itself outside a step, and empty if it has exited. */
  lineage(pid: number): readonly ProcessState[];
  descendants(root: ProcessState): readonly ProcessState[];
}

const stepName = "slurmstepd";

export function createProcessTreeReader(procRoot: string): () => ProcessTree {
  /** Most processes of a large host. */
  let kernelThreads = new Set<number>();

  return () => {
    const pids = [...listProcesses(procRoot)];
    const all = pids
      .filter((pid) => !kernelThreads.has(pid))
      .flatMap((pid) => parseProcessState(readRecord(`${procRoot}/${pid}/stat`)) ?? [])
      .filter(({ letter }) => letter !== "Z");
    const byPid = new Map(all.map((one) => [one.pid, one]));
    const byParent = Map.groupBy(all, ({ parent }) => parent);
    if (byPid.get(2)?.name === "kthreadd")
      kernelThreads = new Set(pids.filter((pid) => kernelThreads.has(pid) || byPid.get(pid)?.parent === 2));
    return {
      steps: all.filter(({ name }) => name === stepName),
      lineage(pid) {
        const found: ProcessState[] = [];
        for (let one = byPid.get(pid); one && !found.includes(one); one = byPid.get(one.parent)) {
          if (one.name === stepName) return found;
          found.push(one);
        }
        return found.slice(0, 1);
      },
      descendants(root) {
        const found = new Set(byParent.get(root.pid));
        for (const { pid } of found) for (const child of byParent.get(pid) ?? []) found.add(child);
        return [...found];
      },
    };
  };
}
