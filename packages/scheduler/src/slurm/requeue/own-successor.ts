// Slurm does not record which job submitted another, so that is inferred from the submission's origin and the script.
import type { RequeueConflict } from "../../job-control.ts";
import { isOutage, runSlurm, type SlurmCall } from "../commands.ts";
import { finalStates, nodesOf } from "./queued-job.ts";
import { arrayOf, dependsOn, displayId, isSameWork, type RelationRow } from "./related-jobs.ts";

const sbatchCall = /^(?![ \t]*#).*(?<![\w.])sbatch\b/m;

/**
 * Finds a successor or dependent that the job submitted itself.
 *
 * @param since For a job that is already requeued, earlier submissions are ignored.
 */
export async function ownSuccessor(
  call: SlurmCall,
  own: RelationRow,
  others: readonly RelationRow[],
  since: number,
): Promise<RequeueConflict | null> {
  const isRequeued = own.State !== "RUNNING" && own.State !== "FAILED";
  const from = isRequeued ? Math.floor(since) : Number(own.StartTime);
  const suspects = others.filter((other) => mayBeOwnSuccessor(own, other, from));
  let found = suspects.find((other) => runsOwnScript(own, other) || cameFromOwnNode(own, other));
  if (found === undefined && suspects.length > 0 && (await callsSbatch(call, own.JobID))) [found] = suspects;
  if (found === undefined) return null;
  return { kind: isRequeued && found.Dependency === "" ? "successor" : "chain", job: displayId(found) };
}

function mayBeOwnSuccessor(own: RelationRow, other: RelationRow, from: number): boolean {
  if (other.UserID !== own.UserID || arrayOf(other) === arrayOf(own) || finalStates.test(other.State))
    return false;
  if (Number(other.SubmitTime) < from) return false;
  if (runsOwnScript(own, other)) return true;
  // A requeue resets the submit time, and a pipeline is submitted from one shell.
  if (other.RestartCnt !== "0" || (other.AllocNodes === own.AllocNodes && other.AllocSID === own.AllocSID))
    return false;
  // Slurm erases `after:ID` at once, so a successor need not have a dependency.
  return dependsOn(own, other) || isSameWork(own, other);
}

/** `sbatch $0` submits the copy in slurmd's spool directory. */
function runsOwnScript(own: RelationRow, other: RelationRow): boolean {
  return /\/job0*(\d+)\/slurm_script\b/.exec(other.Command)?.[1] === own.JobID;
}

/** The controller names the submit host by its address, which can resolve to an interface such as `n1-ib0`, or to nothing. */
function cameFromOwnNode(own: RelationRow, { AllocNodes: host }: RelationRow): boolean {
  if (/^[\d.]+$|:/.test(host)) return host !== own.AllocNodes;
  const padded = (name: string): string => `-${name.replace(/\..*/, "")}-`;
  return ["localhost", ...nodesOf(own.NodeList)].some((node) => padded(host).includes(padded(node)));
}

/** True if Slurm withholds the script. */
async function callsSbatch(call: SlurmCall, id: string): Promise<boolean> {
  try {
    const script = await runSlurm(call, "scontrol", "write", "batch_script", id, "-");
    return script === "" || sbatchCall.test(script);
  } catch (error) {
    if (isOutage(error)) throw error;
    return true;
  }
}
