import type { ClusterStore } from "@ringrift/cluster-state/internal";
import {
  endedJobAdviceState,
  type PastJobQuery,
  pastAttempts,
  type StoredJob,
} from "@ringrift/job-tracker/internal";
import { drainTool, type JobAdviceState, planJobAdvice } from "@ringrift/presentation/internal";
import type { PastJob } from "@ringrift/protocol";

/** A failure can be the only sign of a node's fault. After this time, a node without faults is assumed to be fixed. */
const suspectSeconds = 3600;

/** Plans the advice of ended attempts from the current state of their jobs and nodes. */
export async function withPlannedAdvice(
  store: ClusterStore,
  records: readonly StoredJob[],
  query: PastJobQuery,
): Promise<readonly PastJob[]> {
  const attempts = await pastAttempts(store.jobs, records, query);
  return records.map((record) => {
    const { job } = record;
    const attempt = attempts.get(record);
    const diagnosis = attempt?.verdict ?? job.diagnosis;
    if (diagnosis === undefined) return job;
    const state = { ...endedJobAdviceState(record, attempt), drainOf: drainsAfter(job, store) };
    return { ...job, diagnosis: { ...diagnosis, advice: planJobAdvice(diagnosis.advice, state) } };
  });
}

function drainsAfter(
  { endedAt }: PastJob,
  { leaderState, orchestrator, wallSeconds }: ClusterStore,
): NonNullable<JobAdviceState["drainOf"]> {
  return (id) => {
    const { recovery } = leaderState;
    const node = orchestrator.getNodeHealth(id);
    const isOut =
      recovery.drains.some((drain) => drain.node === id) || leaderState.repairOf(id)?.state === "running";
    const isFixed = (node?.state ?? "healthy") === "healthy" && wallSeconds() - endedAt > suspectSeconds;
    if (isOut || isFixed || node?.retired) return "unneeded";
    return drainTool({ ...recovery, scheduler: null }, [id]) === "ringrift" ? "servers" : "manual";
  };
}
