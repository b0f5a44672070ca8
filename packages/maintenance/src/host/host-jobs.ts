import { basename } from "node:path";
import { pathExists } from "@ringrift/files";
import { processEntry } from "@ringrift/probe-kit/internal";
import { type InspectedHost, isGpuDaemon, readGpuHolders } from "./gpu-holders.ts";
import { commandLineOf, listProcesses, seesAllProcesses } from "./host-processes.ts";
import { type GpuSurvey, type GpuUsage, type GpuUser, gpuOccupant, occupancyDoubt } from "./occupancy.ts";

/** The limit of the response. */
const maxSlurmJobs = 1000;
/** A server is waiting for the list. */
const listReadMs = 1000;

/** Why the host is not known to be free of jobs, as a sentence. Null if it is. */
export async function readOccupancy(host: InspectedHost, survey: GpuSurvey): Promise<string | null> {
  const step = await findJobStep(host.procRoot);
  const usage = readGpuUsage(host, survey);
  return step ?? gpuOccupant(usage) ?? occupancyDoubt(usage);
}

/** Describes a Slurm job step that is or may be running. It need not use a GPU. */
export async function findJobStep(procRoot: string): Promise<string | null> {
  for await (const { pid, job } of jobSteps(procRoot))
    return job === undefined
      ? `It is unknown whether a Slurm job is running: process ${pid} (slurmstepd) could not be identified.`
      : `Slurm job ${job} is running.`;
  return null;
}

/** The IDs of the Slurm jobs that have a step on the host, also in a container. Null if that is unknown. */
export async function listSlurmJobs(procRoot: string): Promise<readonly string[] | null> {
  const ids = new Set<string>();
  let isComplete = seesAllProcesses(procRoot);
  for await (const { job } of jobSteps(procRoot, listReadMs))
    if (job === undefined) isComplete = false;
    else ids.add(job);
  return isComplete || ids.size > 0 ? [...ids].slice(0, maxSlurmJobs) : null;
}

async function* jobSteps(
  procRoot: string,
  timeoutMs?: number,
): AsyncGenerator<{ readonly pid: number; readonly job: string | undefined }> {
  for (const { pid } of listProcesses(procRoot).filter(({ name }) => name === "slurmstepd")) {
    const title = (await commandLineOf(procRoot, pid, timeoutMs)) ?? "";
    // With cgroup v2, an idle node keeps one slurmstepd to hold its systemd scope.
    if (!title.endsWith("slurmstepd infinity")) yield { pid, job: /\[(\d{1,20})[.+\]]/.exec(title)?.[1] };
  }
}

export function readGpuUsage(host: InspectedHost, survey: GpuSurvey): GpuUsage {
  const { smiProcRoot, sysRoot } = host;
  const seesAll = seesAllProcesses(smiProcRoot);
  const listed = survey.gpus
    .flatMap(({ processes }) => processes ?? [])
    .flatMap(({ pid, name }): GpuUser[] => {
      const entry = processEntry(pid, smiProcRoot);
      if (entry !== null) return isGpuDaemon(smiProcRoot, entry) ? [] : [entry];
      return [{ pid, name: basename(name) }];
    });
  const hasAmdGpus = pathExists(`${sysRoot}/class/kfd`);
  return { survey, listed, hasAmdGpus, seesAllProcesses: seesAll, ...readGpuHolders(host) };
}
