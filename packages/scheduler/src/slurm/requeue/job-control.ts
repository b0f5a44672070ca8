import { setTimeout as sleep } from "node:timers/promises";
import { errorText } from "@ringrift/protocol";
import { SchedulerError } from "@ringrift/protocol/internal";
import type { JobControl, QueuedJob, RequeueConflict } from "../../job-control.ts";
import { failedWith, runSlurm, type SlurmCall } from "../commands.ts";
import { hasAdminHold } from "./admin-hold.ts";
import { queueRows, readExclusions, readRow, unknownField } from "./queue-rows.ts";
import { jobFields, nodesOf, queuedJob } from "./queued-job.ts";
import { mayBeRelated, type RelationRow, relatedJob, relationFields } from "./related-jobs.ts";
import { hasSpareNode } from "./spare-node.ts";

/** Responses of slurmctld. scontrol prints transport errors in the same form, so any other text is no proof. */
const rejection =
  /invalid (?:job|user|node name|account|qos|partition|feature|generic resource)|access.* denied|already (?:finished|complet)|pending execution|operation (?:is presently disabled|not supported)|only batch jobs|configuration is not available|violates accounting/i;
const maxJobId = 2 ** 31 - 1;
/** An attempt that is launched in the second in which its node ended the previous one fails at once. */
const restartDelaySeconds = 2;

export function createJobControl(call: SlurmCall): JobControl {
  /** Slurm 22.05 prints exclusions only with `--format`, which has no restart count. */
  let hasExclusionField = true;

  async function readJob(id: string): Promise<QueuedJob | null> {
    if (!/^[1-9]\d*$/.test(id) || Number(id) > maxJobId) return null;
    if (hasExclusionField)
      try {
        const row = await readRow(call, [...jobFields, "ExcNodes"], id);
        return row && queuedJob(row, row.ExcNodes);
      } catch (error) {
        if (!failedWith(error, unknownField)) throw error;
        hasExclusionField = false;
      }
    const excluded = await readExclusions(call, id);
    const row = await readRow(call, jobFields, id);
    return row && queuedJob(row, excluded);
  }

  async function conflict(
    job: QueuedJob,
    exclude: string | null,
    since: number,
  ): Promise<RequeueConflict | null> {
    if (exclude !== null && !(await hasSpareNode(call, job, exclude))) return { kind: "no_spare_node" };
    const own = await readRow(call, relationFields, job.id);
    if (own === null) return null;
    const others: RelationRow[] = [];
    for await (const row of queueRows(call, relationFields)) if (mayBeRelated(own, row)) others.push(row);
    return relatedJob(own, others, since);
  }

  async function change(...args: string[]): Promise<void> {
    try {
      await runSlurm({ ...call, failsOn: rejection }, "scontrol", ...args);
    } catch (error) {
      if (!failedWith(error, rejection)) throw error;
      throw new SchedulerError(errorText(error), { code: "JOB_CHANGE_REJECTED", cause: error });
    }
  }

  /** The update replaces the list, which the owner may have changed since the job was read. */
  async function exclusion({ id }: QueuedJob, node: string): Promise<readonly string[]> {
    const list = await readExclusions(call, id);
    return nodesOf(list).includes(node) ? [] : [`ExcNodeList=${list === "" ? node : `${list},${node}`}`];
  }

  return {
    async read(id) {
      const job = await readJob(id);
      const isOverruled = job?.state === "held" && hasExclusionField && (await hasAdminHold(call, id));
      return isOverruled ? { ...job, state: "pending", hasRequeueHold: false, hasOtherHold: true } : job;
    },
    conflict,
    requeueHeld: async (job) => await change("requeuehold", targetOf(job)),
    async prepare(job, exclude, after) {
      const startMs = (job.submittedAt + restartDelaySeconds) * 1000;
      const update = [
        "update",
        `JobId=${targetOf(job)}`,
        `StartTime=${new Date(startMs).toISOString().slice(0, 19)}`,
        ...(after === undefined ? [] : [`Dependency=afterany:${after}`]),
      ];
      // A release triggers a scheduling pass. A job that is not eligible by then waits for the periodic one.
      await sleep(Math.max(0, Math.min(startMs - Date.now(), restartDelaySeconds * 1000)));
      await change(...update, ...(exclude === null ? [] : await exclusion(job, exclude)));
    },
    release: async (job) => await change("release", targetOf(job)),
  };
}

function targetOf({ id, target }: QueuedJob): string {
  if (target !== null) return target;
  throw new SchedulerError(`Slurm cannot change job ${id} without changing other jobs.`, {
    code: "JOB_CHANGE_REJECTED",
  });
}
