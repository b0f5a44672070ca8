// core: pure
import type { JobOwner, NodeJob } from "@ringrift/protocol";
import type { JobProcess } from "@ringrift/protocol/internal";

/** A process on a GPU with its owner. */
export interface OwnedGpuProcess extends JobProcess {
  readonly owner: JobOwner;
  /** Seconds since 1970; null where unknown. */
  readonly startedAt: number | null;
}

/** Puts together what belongs to one owner; of unknown owners, what belongs to one user. */
export function groupByOwner(processes: readonly OwnedGpuProcess[], omitted: number): readonly NodeJob[] {
  const groups = new Map<string, OwnedGpuProcess[]>();
  for (const one of processes) {
    const { kind, id, user } = one.owner;
    const key = JSON.stringify([kind, id, kind === "unknown" ? user : null]);
    groups.set(key, [...(groups.get(key) ?? []), one]);
  }
  const jobs = [...groups.values()].map(jobOf);
  if (omitted === 0) return jobs;
  const rest: NodeJob = { ...unread, startedAt: null, processes: [], omittedProcesses: omitted };
  return [...jobs, rest];
}

const unread = { kind: "unknown", id: "", name: "", user: null } as const;

function jobOf(group: readonly OwnedGpuProcess[]): NodeJob {
  const owners = group.map(({ owner }) => owner);
  const starts = group.flatMap(({ startedAt }) => startedAt ?? []);
  return {
    // Not every process of a job lets its environment be read.
    ...(owners.find(({ name }) => name !== "") ?? owners[0] ?? unread),
    startedAt: starts.length === 0 ? null : Math.min(...starts),
    processes: group.map(({ pid, gpu, memoryBytes, command }) => ({ pid, gpu, memoryBytes, command })),
    omittedProcesses: 0,
  };
}
