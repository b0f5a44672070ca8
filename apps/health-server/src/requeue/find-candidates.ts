import type { ClusterState } from "@ringrift/cluster-state/internal";
import { type EndedAttempt, faultRole, type JobSnapshot } from "@ringrift/job-tracker/internal";
import type { RunningJob } from "@ringrift/jobs";
import { type Candidate, failureAgeSeconds } from "@ringrift/recovery/internal";
import { failureCandidate, incidentNodes, runningCandidate, startCandidate } from "./candidates.ts";

/** By the lower age, the agents have queried Slurm and found the job's output. */
const startAgeSeconds = { least: 60, most: 1800 } as const;

/** The jobs whose consent is checked before anything interrupts them. */
export function findStarts(jobs: JobSnapshot): readonly Candidate[] {
  const { now, aheadSeconds } = jobs.sources;
  const isNew = (age: number): boolean => age >= startAgeSeconds.least && age <= startAgeSeconds.most;
  const found = jobs.running(({ kind, startedAt }) => kind === "slurm" && isNew(now - (startedAt ?? now)));
  // Without the ranks on its first node, a job's output mode may be unknown.
  return [...found.values()]
    .filter(({ run }) => run.ranks.every(({ isHeard, process }) => isHeard && process !== "ended"))
    .map((job) => startCandidate(job, aheadSeconds));
}

/** If the script has launched its ranks again, their outcome decides. */
export function findFailures(jobs: JobSnapshot): readonly EndedAttempt[] {
  const since = jobs.sources.now + jobs.sources.aheadSeconds - failureAgeSeconds;
  return jobs.failures(since).filter(({ record, isLatest }) => isLatest && record.job.kind === "slurm");
}

function findJobsOnFaultyHardware(jobs: JobSnapshot): Iterable<RunningJob> {
  const faulty = jobs.sources.nodes
    .all()
    .filter(({ faults }) => faults.some((fault) => faultRole(fault) === "hardware"));
  // The fault can end all ranks of its node, while those of other nodes wait.
  const ids = new Set(
    faulty.flatMap(({ runs, endedRuns = [] }) => [...runs, ...endedRuns].map(({ id }) => id)),
  );
  return ids.size === 0 ? [] : jobs.running(({ kind, id }) => kind === "slurm" && ids.has(id)).values();
}

/** The failed and the hung jobs, and those that a fatal fault has stopped. A later entry for a job takes precedence. */
export function findInterruptions(
  jobs: JobSnapshot,
  cluster: Pick<ClusterState, "hungJobs" | "alerts">,
): Candidate[] {
  const running = [...cluster.hungJobs(), ...findJobsOnFaultyHardware(jobs)].filter(
    ({ owner }) => owner.kind === "slurm",
  );
  const failures = findFailures(jobs);
  if (running.length + failures.length === 0) return [];
  const facts = {
    ...jobs.sources,
    inIncident: incidentNodes(cluster.alerts() ?? []),
    faultsOf: jobs.faultsOf,
  };
  return [
    ...failures.flatMap(({ record }) => failureCandidate(record, facts) ?? []),
    ...running.flatMap((job) => runningCandidate(job, jobs.job(job.owner).ended.at(-1)?.record, facts) ?? []),
  ];
}
