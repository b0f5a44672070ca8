// core: pure
import type { PastJob } from "@ringrift/protocol";
import type { Block } from "./block.ts";
import { jobRowKey, nodeOfFault, outcomeColumns, type Row, type Rows } from "./rows.ts";

/** Concurrent jobs that fail on one node within this time share a cause. */
const incidentSeconds = 120;
/** An agent can notice the end of a job this long after the next one has started. */
const detectionSeconds = 15;

/**
 * Replaces the lost work and failure counts of an hour with those of the attempts that ended in it. Their
 * records change as nodes report late.
 *
 * @returns Whether anything changed.
 */
export function setOutcomes(block: Block, ended: readonly PastJob[]): boolean {
  const { rows } = block;
  const before = outcomesOf(rows);
  for (const [, row] of rows.entries()) for (const column of outcomeColumns) row[column] = 0;
  const faults = Map.groupBy(rows.of("fault").values(), nodeOfFault);
  const failures = new Map<string, PastJob[]>();
  for (const job of ended.filter(({ gpus }) => gpus > 0).sort((a, b) => a.endedAt - b.endedAt)) {
    if (job.failed === true) addLostWork(block, job, faults);
    const { verdict, node = null } = job.diagnosis ?? {};
    if (verdict === "job" || verdict === "scheduler") continue;
    if (job.failed === true && node !== null) {
      const earlier = failures.get(node) ?? [];
      if (earlier.some((other) => isSameIncident(other, job))) continue;
      failures.set(node, [...earlier, job]);
      rows.row("node", node).failures += 1;
    }
    for (const id of job.nodes) {
      const row = rows.row("node", id);
      row.jobs += 1;
      row.jobSeconds += Math.max(0, Math.round(job.endedAt - (job.startedAt ?? job.endedAt)));
      row.jobShares += 1 / job.nodes.length;
    }
  }
  return outcomesOf(rows) !== before;
}

function outcomesOf(rows: Rows): string {
  return (
    Array.from(rows.entries())
      .filter(([, row]) => row.failed > 0 || row.jobs > 0)
      // SQLite prints 15 digits.
      .map(([section, row]) =>
        [section, row.key, ...outcomeColumns.map((column) => row[column].toFixed(6))].join(),
      )
      .join()
  );
}

function addLostWork(
  { rows, state }: Block,
  job: PastJob,
  faults: ReadonlyMap<string, readonly Row[]>,
): void {
  const { verdict = "unknown", node = null } = job.diagnosis ?? {};
  const add = (row: Row, excluded: number = 0): void => {
    row.failed += 1;
    if (job.lostGpuHours === null) row.unmarked += 1;
    else row.lost += Math.max(0, Math.round(job.lostGpuHours * 3600 - excluded));
  };
  for (const row of [rows.cluster(), rows.row("verdict", verdict), ...rows.ofOwner(job)]) add(row);
  if (verdict !== "node" || node === null) return;
  add(rows.row("node", node));
  const [outage] = (faults.get(node) ?? [])
    .filter((row) => row.unavailable + row.hung > 0)
    .sort((a, b) => b.unavailable - a.unavailable);
  // The fault's cost already includes the time for which the job hung before it failed.
  const stalled = state.stalledSince.find(
    ([key, since]) => key === jobRowKey(job) && since >= (job.checkpoint?.at ?? 0),
  );
  add(
    outage ?? rows.fault(node, "Job failure"),
    job.gpus * Math.max(0, job.endedAt - (stalled?.[1] ?? job.endedAt)),
  );
}

function isSameIncident(earlier: PastJob, later: PastJob): boolean {
  const wasConcurrent = later.startedAt !== null && later.startedAt < earlier.endedAt - detectionSeconds;
  if (wasConcurrent && later.endedAt - earlier.endedAt <= incidentSeconds) return true;
  // A broken job that is retried, or its array, tends to land on the node that it has just freed.
  return later.diagnosis?.verdict !== "node" && submissionOf(earlier) === submissionOf(later);
}

function submissionOf(job: PastJob): string {
  return job.arrayId?.split("_")[0] ?? jobRowKey(job);
}
