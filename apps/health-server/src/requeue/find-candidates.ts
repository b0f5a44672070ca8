import type { EndedAttempt, JobSnapshot } from "@ringrift/job-tracker/internal";
import { isObservedHang } from "@ringrift/jobs/internal";
import type { Overview } from "@ringrift/overview";
import type { Candidate } from "@ringrift/recovery/internal";
import { failureCandidate, hangCandidate, incidentNodes, startCandidate } from "./candidates.ts";

/** A batch script and an epilog can run for this long after the ranks have failed. */
const failureAgeSeconds = 600;
/** By the lower age, the agents have queried Slurm and found the job's output. */
const startAgeSeconds = { least: 60, most: 1800 } as const;

/** The jobs whose consent is checked before anything interrupts them. */
export function findStarts(jobs: JobSnapshot): readonly Candidate[] {
  const { now, aheadSeconds } = jobs.sources;
  const isNew = (age: number): boolean => age >= startAgeSeconds.least && age <= startAgeSeconds.most;
  const found = jobs.running(({ kind, startedAt }) => kind === "slurm" && isNew(now - (startedAt ?? now)));
  return [...found.values()].map((job) => startCandidate(job, aheadSeconds));
}

/** If the script has launched its ranks again, their outcome decides. */
export function findFailures(jobs: JobSnapshot): readonly EndedAttempt[] {
  const since = jobs.sources.now + jobs.sources.aheadSeconds - failureAgeSeconds;
  return jobs.failures(since).filter(({ record, isLatest }) => isLatest && record.interruption);
}

/** The failed and the hung jobs. */
export function findInterruptions(
  jobs: JobSnapshot,
  overview: Pick<Overview, "hungJobs" | "alerts">,
): Candidate[] {
  const hung = overview.hungJobs().filter((job) => job.owner.kind === "slurm" && isObservedHang(job));
  const failures = findFailures(jobs);
  if (hung.length + failures.length === 0) return [];
  const faults = new Map(jobs.sources.nodes.map((node) => [node.id, node.faults]));
  const inIncident = incidentNodes(overview.alerts() ?? []);
  const cluster = { ...jobs.sources, inIncident, faultsOf: (node: string) => faults.get(node) ?? [] };
  return [
    ...failures.flatMap(({ record }) => failureCandidate(record, cluster) ?? []),
    ...hung.map((job) => hangCandidate(job, cluster)),
  ];
}
