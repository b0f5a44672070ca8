import { randomBytes } from "node:crypto";
import { SchedulerError } from "@ringrift/protocol/internal";
import { failedWith, runSlurm, type SlurmCall, slurmRecords } from "./commands.ts";
import { type GresByNode, JobDetails, parseJob, queueFormat, type SlurmJob } from "./job-records.ts";
import { parseNode, type SlurmNode, type SlurmNodes } from "./node.ts";

/** Includes hidden partitions, and excludes the other clusters of a federation. */
export const scope: readonly string[] = ["--all", "--local"];
const show = ["scontrol", ...scope, "--details", "--oneliner", "show"];
/** A suspended job releases its CPUs, but keeps its processes and GPUs. */
const activeStates = "--states=RUNNING,SUSPENDED,CONFIGURING,STOPPED,SIGNALING,RESIZING,COMPLETING";
/** Also for one job: the task that has the ID of its array selects the whole array. */
export const jobTimeoutMs = 30_000;
const unknownOption = /only-job-state/;
/** The job has been purged, or PrivateData hides it. */
export const unknownJob: RegExp = /Invalid job id|Job \S+ not found/i;

/** @throws SchedulerError also for unrecognized output, which would otherwise look like deleted nodes */
export async function readNodes(call: SlurmCall): Promise<SlurmNodes> {
  const [marked, marker] = withMarker(call);
  const nodes = new Map<string, SlurmNode>();
  for await (const line of slurmRecords(marked, [...show, "nodes"], "\n")) {
    if (nodes.size === 0 && line.startsWith("No nodes in the system")) return nodes;
    const node = parseNode(line, marker);
    if (node !== null) nodes.set(node.name, node);
  }
  if (nodes.size > 0) return nodes;
  throw new SchedulerError("Failed to list Slurm nodes: scontrol returned unrecognized output.", {
    code: "SCHEDULER_FAILED",
  });
}

/** Text that changes with a node's state or reason. Only sinfo can query one node without downloading all. */
export function readNodeSummary(call: SlurmCall, name: string): Promise<string> {
  return runSlurm(call, "sinfo", ...scope, "--Node", "--noheader", `--nodes=${name}`, "--format=%T|%H|%E");
}

/**
 * The state of each job in `states` by ID, including jobs that PrivateData hides. It transfers about 20 bytes per queued job.
 *
 * @returns null before Slurm 23.11
 */
export async function readJobStates(
  call: SlurmCall,
  states: string = activeStates,
): Promise<ReadonlyMap<string, string> | null> {
  try {
    const output = await runSlurm(call, "squeue", "--only-job-state", "--noheader", states, "--format=%A %T");
    return new Map(Array.from(output.matchAll(/^(\d+) (\S+)$/gm), ([, id = "", state = ""]) => [id, state]));
  } catch (error) {
    if (failedWith(error, unknownOption)) return null;
    throw error;
  }
}

export async function readMajorVersion(call: SlurmCall): Promise<number> {
  return Number(/(\d+)\.\d+/.exec(await runSlurm(call, "squeue", "--version"))?.[1] ?? 0);
}

/** One active job, or all. squeue downloads the whole queue unless it is given exactly one ID. */
export async function readJobs(call: SlurmCall, majorVersion: number, id?: string): Promise<SlurmJob[]> {
  const [marked, marker] = withMarker({ ...call, timeoutMs: jobTimeoutMs });
  const commandLine = ["squeue", ...scope, "--noheader", activeStates, queueFormat(majorVersion)];
  const jobs: SlurmJob[] = [];
  try {
    if (id !== undefined) commandLine.push(`--jobs=${id}`);
    for await (const record of slurmRecords(marked, commandLine, marker)) {
      const job = parseJob(record, majorVersion);
      // The ID of an array or a heterogeneous job also selects its other parts.
      if (job !== null && (id === undefined || job.owner.id === id)) jobs.push(job);
    }
  } catch (error) {
    if (id === undefined || !failedWith(error, unknownJob)) throw error;
  }
  return jobs;
}

/** The GRES of jobs, by ID. For more than one job, it downloads the whole queue. */
export async function readGres(call: SlurmCall, jobs: readonly SlurmJob[]): Promise<[string, GresByNode][]> {
  const ids = jobs.length === 1 ? jobs.map(({ owner }) => owner.id) : [];
  const [marked, marker] = withMarker({ ...call, timeoutMs: jobTimeoutMs });
  const details = new JobDetails(jobs);
  try {
    for await (const segment of slurmRecords(marked, [...show, "job", ...ids], ` SubmitTime=${marker}`))
      details.add(segment);
  } catch (error) {
    if (!failedWith(error, unknownJob)) throw error;
  }
  return details.byJob();
}

/** Slurm prints the marker in each timestamp, and user text cannot predict it. A timestamp is limited to 31 characters. */
export function withMarker(call: SlurmCall): readonly [SlurmCall, string] {
  const marker = randomBytes(8).toString("hex");
  return [{ ...call, timeFormat: `${marker}%s` }, marker];
}
