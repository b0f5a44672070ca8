import { setTimeout as sleep } from "node:timers/promises";
import { errorText, SchedulerError } from "@ringrift/protocol/internal";
import type { ExclusionChange, JobControl, QueuedJob, RequeueConflict } from "../../job-control.ts";
import { failedWith, runSlurm, type SlurmCall } from "../commands.ts";
import { findDeletedNode } from "./deleted-node.ts";
import { ownSuccessor } from "./own-successor.ts";
import { queueRows, readExclusions, readRow, unknownField } from "./queue-rows.ts";
import { jobFields, nodesOf, queuedJob } from "./queued-job.ts";
import { readPlacement } from "./read-placement.ts";
import { mayBeRelated, type RelationRow, relatedJob, relationFields } from "./related-jobs.ts";
import { createReservations } from "./reservations.ts";
import { type Placement, spareNodes } from "./spare-node.ts";

/** Responses of slurmctld. scontrol prints transport errors in the same form, so any other text is no proof. */
const rejection =
  /invalid (?:job|user|node name|account|qos|partition|feature|generic resource)|requested reservation|access.* denied|already (?:finished|complet)|pending execution|operation (?:is presently disabled|not supported)|only batch jobs|configuration is not available|violates accounting/i;
const maxJobId = 2 ** 31 - 1;
/** An attempt that is launched in the second in which its node ended the previous one fails at once. */
const restartDelaySeconds = 2;
/** Long enough for a failover. If no leader returns, the job starts by itself. */
const postponeSeconds = 600;
const clockSkewSeconds = 60;

export function createJobControl(call: SlurmCall): JobControl {
  /** Slurm 22.05 prints exclusions only with `--format`, which has no restart count. */
  let hasExclusionField = true;
  /** A reservation follows the search for a spare node at once, and both cost 4 requests of a rate limit. */
  const placements = new WeakMap<QueuedJob, Promise<Placement | null>>();
  function placementOf(job: QueuedJob): Promise<Placement | null> {
    const placement = placements.get(job) ?? readPlacement(call, job);
    placements.set(job, placement);
    return placement;
  }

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
    const placement = exclude === null ? null : await placementOf(job);
    if (placement !== null && spareNodes(placement, job, exclude ?? "").length === 0) {
      const excludedSpares = spareNodes(placement, { ...job, excludedNodes: [] }, exclude ?? "");
      return { kind: "no_spare_node", ...(excludedSpares.length > 0 && { excludedSpares }) };
    }
    const own = await readRow(call, relationFields, job.id);
    if (own === null) return null;
    const others: RelationRow[] = [];
    for await (const row of queueRows(call, relationFields)) if (mayBeRelated(own, row)) others.push(row);
    return relatedJob(own, others, since) ?? (await ownSuccessor(call, own, others, since));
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
  async function exclusions(id: string, { exclude, readmit = [] }: ExclusionChange): Promise<string[]> {
    if (exclude === null && readmit.length === 0) return [];
    const list = await readExclusions(call, id);
    // Only the affected ranges are expanded, because the owner's can be huge.
    const terms = (list.match(/(?:\[[^[\]]*\]|[^,])+/g) ?? []).flatMap((term) => {
      const nodes = nodesOf(term);
      const kept = nodes.filter((node) => !readmit.includes(node));
      return kept.length === nodes.length ? term : kept;
    });
    if (exclude !== null && !nodesOf(list).includes(exclude)) terms.push(exclude);
    return terms.join() === list ? [] : [`ExcNodeList=${terms.join()}`];
  }

  /** Without `startMs`, the start time is kept. */
  async function update(job: QueuedJob, startMs: number | null, fields: readonly string[]): Promise<void> {
    // Since 23.02, Slurm would reject the update, and then ignore all of the job's exclusions.
    const deleted = hasExclusionField ? await findDeletedNode(call, job) : undefined;
    if (deleted !== undefined)
      throw new SchedulerError(
        `Slurm cannot update job ${job.id}, which names the deleted node ${deleted}.`,
        {
          code: "JOB_CHANGE_REJECTED",
        },
      );
    // Only a user can have chosen a later start than ours.
    const isDeferred = (job.eligibleAt ?? 0) > Date.now() / 1000 + postponeSeconds + clockSkewSeconds;
    const start =
      isDeferred || startMs === null ? [] : [`StartTime=${new Date(startMs).toISOString().slice(0, 19)}`];
    if (start.length + fields.length > 0)
      await change("update", `JobId=${targetOf(job)}`, ...start, ...fields);
  }

  return {
    read: readJob,
    conflict,
    async queuedSuccessor(job) {
      const found = await conflict(job, null, Date.now() / 1000);
      return found?.kind === "chain" ? found.job : null;
    },
    requeue: async (job) =>
      await change("requeue", ...(job.state === "failed" ? [] : ["Incomplete"]), targetOf(job)),
    postpone: async (job, nodes = { exclude: null }) =>
      await update(job, Date.now() + postponeSeconds * 1000, await exclusions(job.id, nodes)),
    async resume(job, after) {
      const startMs = (job.submittedAt + restartDelaySeconds) * 1000;
      // An update triggers a scheduling pass. A job that is not eligible by then waits for the periodic one.
      await sleep(Math.max(0, Math.min(startMs - Date.now(), restartDelaySeconds * 1000)));
      await update(job, startMs, after === undefined ? [] : [`Dependency=afterany:${after}`]);
    },
    ...createReservations(call, placementOf),
    attach: async (job, name) => await update(job, null, [`ReservationName=${name ?? ""}`]),
  };
}

function targetOf({ id, target }: QueuedJob): string {
  if (target !== null) return target;
  throw new SchedulerError(`Slurm cannot change job ${id} without changing other jobs.`, {
    code: "JOB_CHANGE_REJECTED",
  });
}
