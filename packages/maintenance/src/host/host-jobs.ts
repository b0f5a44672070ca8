import { basename } from "node:path";
import { type HostTrees, type ProcessEntry, processEntry } from "@ringrift/probe-kit/internal";
import { commandLineOf, holdsGpu, isGpuDaemon, listProcesses, seesAllProcesses } from "./host-processes.ts";
import { type GpuSurvey, type GpuUsage, type GpuUser, gpuOccupant, occupancyDoubt } from "./occupancy.ts";

/** The limit of the response. */
const maxSlurmJobs = 1000;

/** Why the host is not known to be free of jobs, as a sentence. Null if it is. */
export async function readOccupancy(trees: HostTrees, survey: GpuSurvey): Promise<string | null> {
  const usage = readGpuUsage(trees, survey);
  return (await findJobStep(trees.procRoot)) ?? gpuOccupant(usage) ?? occupancyDoubt(usage);
}

/** Describes a running Slurm job step, which need not use a GPU. */
export async function findJobStep(procRoot: string): Promise<string | null> {
  for await (const { pid, job } of jobSteps(procRoot))
    return job === undefined
      ? `A Slurm job step (process ${pid}) is running.`
      : `Slurm job ${job} is running.`;
  return null;
}

/** The IDs of the Slurm jobs that have a step on the host, also in a container. Null if that is unknown. */
export async function listSlurmJobs(procRoot: string): Promise<readonly string[] | null> {
  const ids = new Set<string>();
  let isComplete = seesAllProcesses(procRoot);
  for await (const { job } of jobSteps(procRoot))
    if (job === undefined) isComplete = false;
    else ids.add(job);
  return isComplete || ids.size > 0 ? [...ids].slice(0, maxSlurmJobs) : null;
}

async function* jobSteps(
  procRoot: string,
): AsyncGenerator<{ readonly pid: number; readonly job: string | undefined }> {
  for (const { pid } of listProcesses(procRoot).filter(({ name }) => name === "slurmstepd")) {
    const title = (await commandLineOf(procRoot, pid)) ?? "";
    // With cgroup v2, an idle node keeps one slurmstepd to hold its systemd scope.
    if (!title.endsWith("slurmstepd infinity")) yield { pid, job: /\[(\d{1,20})[.+\]]/.exec(title)?.[1] };
  }
}

export function readGpuUsage({ procRoot, smiProcRoot }: HostTrees, survey: GpuSurvey): GpuUsage {
  const seesAll = seesAllProcesses(smiProcRoot);
  const listed = survey.gpus
    .flatMap(({ processes }) => processes ?? [])
    .flatMap(({ pid, name }): GpuUser[] => {
      const entry = processEntry(pid, smiProcRoot);
      if (entry !== null) return isGpuDaemon(smiProcRoot, entry) ? [] : [entry];
      return [{ pid, name: basename(name) }];
    });
  return { survey, listed, seesAllProcesses: seesAll, ...readGpuHolders(procRoot) };
}

export function readGpuHolders(procRoot: string): {
  readonly holders: readonly ProcessEntry[];
  readonly seesAllFiles: boolean;
} {
  const all = listProcesses(procRoot)
    .filter((entry) => !isGpuDaemon(procRoot, entry))
    .map((entry) => ({ entry, holds: holdsGpu(procRoot, entry.pid) }));
  return {
    holders: all.filter(({ holds }) => holds).map(({ entry }) => entry),
    seesAllFiles: all.every(({ holds }) => holds !== null),
  };
}
