import { notConfigured } from "../slurm/access.ts";
import { failedWith, isOutage, runSlurm, type SlurmCall } from "../slurm/commands.ts";
import { areJobsHidden } from "../slurm/privacy.ts";
import type { JobEnd, UnknownEnd } from "./job-end.ts";
import { endColumns, parseSlurmEnd } from "./slurm-end.ts";
import { identityColumns, parseSlurmIdentity, type SlurmIdentity } from "./slurm-identity.ts";
import { parseRequeueTarget, type RequeueTarget, requeueColumns } from "./slurm-requeue.ts";

const timeoutMs = 5000;
const privacyMaxAgeMs = 600_000;

/** The reader never throws. */
export function createSlurmEndReader(
  env: NodeJS.ProcessEnv,
): (id: string, signal: AbortSignal) => Promise<JobEnd | UnknownEnd> {
  let privacy: { readonly isHidden: boolean; readonly at: number } | undefined;

  async function read(call: SlurmCall, id: string): Promise<JobEnd | UnknownEnd> {
    try {
      return parseSlurmEnd(await readColumns(call, id, endColumns));
    } catch (error) {
      if (!failedWith(error, /invalid job id/i)) throw error;
    }
    // Slurm returns the same error for a purged job and a hidden one.
    if (privacy === undefined || performance.now() - privacy.at > privacyMaxAgeMs)
      privacy = { isHidden: await areJobsHidden(call), at: performance.now() };
    return privacy.isHidden ? "hidden" : "none";
  }

  return (id, signal) =>
    read({ env, signal, timeoutMs }, id).catch((error) => (isOutage(error) ? "ending" : "none"));
}

export async function readRequeueTarget(
  env: NodeJS.ProcessEnv,
  id: string,
  signal: AbortSignal,
): Promise<RequeueTarget> {
  return parseRequeueTarget(
    await readColumns({ env, signal, timeoutMs }, id, requeueColumns).catch(() => []),
  );
}

/** Never throws. */
export async function readSlurmIdentity(env: NodeJS.ProcessEnv, id: string): Promise<SlurmIdentity> {
  try {
    return parseSlurmIdentity(await readColumns({ env, timeoutMs }, id, identityColumns));
  } catch (error) {
    if (failedWith(error, /invalid job id/i)) return "unlisted";
    return failedWith(error, notConfigured) ? "no_slurm" : "unavailable";
  }
}

/**
 * Empty if the job is not listed.
 *
 * @param columns Must not contain user text. Slurm prints names and comments unescaped, so they can imitate any field.
 */
async function readColumns(call: SlurmCall, id: string, columns: string): Promise<readonly string[]> {
  // Slurm 26.05 names cgroups by this second kind of ID.
  const isSluid = /^s[0-9A-Z]{13}$/.test(id);
  // For anything but a single ID, squeue downloads the whole queue.
  if (!isSluid && !/^[1-9]\d{0,9}$/.test(id)) return [];
  const args = [
    "--noheader",
    `--jobs=${id}`,
    "--states=all",
    `--Format=${isSluid ? "Sluid" : "JobID"}:24,${columns}`,
  ];
  const output = await runSlurm({ ...call, timeFormat: "%s" }, "squeue", ...args);
  // The ID of an array's last task selects all tasks.
  const line = output.split("\n").find((each) => each.startsWith(`${id} `)) ?? "";
  return line.trim().split(/\s+/).slice(1);
}
