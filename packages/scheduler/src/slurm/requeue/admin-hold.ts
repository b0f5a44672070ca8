import { isOutage, type SlurmCall, slurmRecords } from "../commands.ts";
import { scope } from "../queries.ts";

/**
 * Whether an administrator has held a job on top of `requeuehold`. Only JSON output shows that, so it is false
 * without Slurm's JSON plugin. Before Slurm 23.02, the query would download the whole queue.
 */
export async function hasAdminHold(call: SlurmCall, id: string): Promise<boolean> {
  let isHeld = false;
  try {
    // An array can print hundreds of megabytes. Quotes in user text are escaped, so it cannot imitate a key.
    for await (const job of slurmRecords(call, ["squeue", ...scope, "--json", `--jobs=${id}`], '"job_id":'))
      isHeld ||= Number.parseInt(job, 10) === Number(id) && /"state_reason":\s*"JobHeldAdmin"/.test(job);
  } catch (error) {
    if (isOutage(error)) throw error;
  }
  return isHeld;
}
