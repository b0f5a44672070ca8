import type { JobQuery, JobReply } from "@ringrift/protocol/internal";
import { notConfigured } from "../slurm/access.ts";
import { failedWith, isOutage, runSlurm, type SlurmCall } from "../slurm/commands.ts";
import { areJobsHidden } from "../slurm/privacy.ts";
import type { JobEnd, UnknownEnd } from "./job-end.ts";
import { endColumns, parseSlurmEnd } from "./slurm-end.ts";
import { identityColumns, parseSlurmIdentity, type SlurmIdentity } from "./slurm-identity.ts";
import { parseRequeueTarget, type RequeueTarget, requeueColumns } from "./slurm-requeue.ts";

/** A throttled command retries with a growing delay. Killing it would waste its place. */
const timeoutMs = 30_000;
const privacyMaxAgeMs = 600_000;

/**
 * Slurm prints names and comments unescaped, so no column may contain user text. Agents and servers of different versions
 * share these rows: other columns need a new topic.
 */
const topics = { end: endColumns, identity: identityColumns, requeue: requeueColumns } as const;
type Topic = keyof typeof topics;

export function isTopic(name: string): name is Topic {
  return Object.hasOwn(topics, name);
}

let queryServer: ((query: JobQuery) => Promise<JobReply>) | undefined;

/** Sends this process's job queries to a server, which queries Slurm once for all nodes of a job. */
export function shareJobQueries(send: typeof queryServer): void {
  queryServer = send;
}

/** The reader never throws. */
export function createSlurmEndReader(
  env: NodeJS.ProcessEnv,
): (id: string, signal: AbortSignal, rankStartedAt?: number | null) => Promise<JobEnd | UnknownEnd> {
  let privacy: { readonly isHidden: boolean; readonly at: number } | undefined;

  async function read(
    call: SlurmCall,
    id: string,
    rankStartedAt: number | null,
  ): Promise<JobEnd | UnknownEnd> {
    try {
      return parseSlurmEnd(await readShared(call, id, "end"), rankStartedAt);
    } catch (error) {
      if (!failedWith(error, /invalid job id/i)) throw error;
    }
    // Slurm returns the same error for a purged job and a hidden one.
    if (privacy === undefined || performance.now() - privacy.at > privacyMaxAgeMs)
      privacy = { isHidden: await areJobsHidden(call), at: performance.now() };
    return privacy.isHidden ? "hidden" : "none";
  }

  return (id, signal, rankStartedAt = null) =>
    read({ env, signal, timeoutMs }, id, rankStartedAt).catch((error) =>
      isOutage(error) ? "ending" : "none",
    );
}

export async function readRequeueTarget(
  env: NodeJS.ProcessEnv,
  id: string,
  signal: AbortSignal,
): Promise<RequeueTarget> {
  return parseRequeueTarget(await readShared({ env, signal, timeoutMs }, id, "requeue").catch(() => []));
}

/** Never throws. */
export async function readSlurmIdentity(env: NodeJS.ProcessEnv, id: string): Promise<SlurmIdentity> {
  let shared: SlurmIdentity = "no_slurm";
  // A refusal is permanent, and a shared row can predate the job's start.
  const showsActiveJob = (row: readonly string[]): boolean => {
    const identity = parseSlurmIdentity(row);
    shared = identity === "unlisted" ? identity : "unavailable";
    return typeof identity === "object" && identity.isActive;
  };
  try {
    return parseSlurmIdentity(await readShared({ env, timeoutMs }, id, "identity", showsActiveJob));
  } catch (error) {
    if (failedWith(error, /invalid job id/i)) return "unlisted";
    // An agent in a container has no Slurm client, but its server may.
    return failedWith(error, notConfigured) ? shared : "unavailable";
  }
}

async function readShared(
  call: SlurmCall,
  id: string,
  topic: Topic,
  accepts: (row: readonly string[]) => boolean = () => true,
): Promise<readonly string[]> {
  const reply = (await queryServer?.({ job: id, topic })) ?? "unavailable";
  if (typeof reply === "object" && accepts(reply)) return reply;
  // Only root is certain not to use up the server's rate limit.
  if (reply === "busy" && process.getuid?.() !== 0) throw new Error("The server is busy.");
  return await readColumns(call, id, topic);
}

/** Empty if the job is not listed. */
export async function readColumns(call: SlurmCall, id: string, topic: Topic): Promise<readonly string[]> {
  // Slurm 26.05 names cgroups by this second kind of ID.
  const isSluid = /^s[0-9A-Z]{13}$/.test(id);
  // For anything but a single ID, squeue downloads the whole queue.
  if (!isSluid && !/^[1-9]\d{0,9}$/.test(id)) return [];
  const args = [
    "--noheader",
    `--jobs=${id}`,
    "--states=all",
    `--Format=${isSluid ? "Sluid" : "JobID"}:24,${topics[topic]}`,
    // Otherwise squeue first requests the federation.
    "--local",
  ];
  const output = await runSlurm({ ...call, timeFormat: "%s" }, "squeue", ...args);
  // The ID of an array's last task selects all tasks.
  const line = output.split("\n").find((each) => each.startsWith(`${id} `)) ?? "";
  return line.trim().split(/\s+/).slice(1);
}
