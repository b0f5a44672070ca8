import { jobKey } from "@ringrift/jobs";
import { liveParts, restartedAttempt } from "@ringrift/jobs/internal";
import { type JobAdviceState, planJobAdvice } from "@ringrift/presentation/internal";
import type { PastJob } from "@ringrift/protocol";
import { drainTool } from "@ringrift/protocol/internal";
import { findPrecedingAttempts, type PastJobQuery } from "../job-history/job-history.ts";
import type { ClusterStore } from "../state/cluster-store.ts";

/** A failure can be the only sign of a node's fault. After this time, a node without faults is assumed to be fixed. */
const suspectSeconds = 3600;

/** Plans the advice of ended attempts from the current state of their jobs and nodes. */
export async function withPlannedAdvice(
  store: ClusterStore,
  jobs: readonly PastJob[],
  { failed, nodes, until }: PastJobQuery,
): Promise<readonly PastJob[]> {
  const keys = new Set(jobs.filter(({ diagnosis }) => diagnosis).map(keyOf));
  if (keys.size === 0) return jobs;
  // The response reports an unreadable history.
  await store.restartDecisions.records.update().catch(() => {});
  const hidesAttempts = [failed, nodes, until].some((filter) => filter !== undefined);
  const moments = [...keys].map((key) => [key, Number.MAX_SAFE_INTEGER] as const);
  const hidden = hidesAttempts ? (await findPrecedingAttempts(store.jobHistory, moments)).flat() : [];
  const ended = Map.groupBy([...jobs, ...hidden.map(({ job }) => job)], keyOf);
  const running = Map.groupBy(liveParts(store.ownNodes()), ({ owner, node }) => jobKey(owner, node));
  const aheadSeconds = store.wallSeconds() - store.nowSeconds();
  // One user's runs outside a scheduler need not be related.
  const hasLaterAttempt = (job: PastJob): boolean =>
    job.kind !== "user" &&
    ((ended.get(keyOf(job)) ?? []).some(({ endedAt }) => endedAt > job.endedAt) ||
      (running.get(keyOf(job)) ?? []).some(({ startedAt }) =>
        restartedAttempt([{ job, isLost: false }], {
          startedAt: startedAt && startedAt + aheadSeconds,
          nodes: [],
        }),
      ));
  return jobs.map((job) => {
    if (job.diagnosis === undefined) return job;
    const advice = planJobAdvice(job.diagnosis.advice, {
      isRunning: false,
      decision: store.restartDecisions.ofEnded(job),
      hasLaterAttempt: job.isRequeued === true || hasLaterAttempt(job),
      drainOf: drainsAfter(job, store),
    });
    return { ...job, diagnosis: { ...job.diagnosis, advice } };
  });
}

function keyOf(job: PastJob): string {
  return jobKey(job, job.nodes[0] ?? "");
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
