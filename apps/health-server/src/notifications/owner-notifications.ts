import type { ClusterState } from "@ringrift/cluster-state/internal";
import type { JobSnapshot, StoredJob } from "@ringrift/job-tracker/internal";
import { causingFault, jobProblem } from "@ringrift/jobs/internal";
import {
  type OwnerFailure,
  type OwnerProblem,
  ownerWindowSeconds,
  stepOwners,
} from "@ringrift/notify/internal";
import type { JobOwner, OpenFault } from "@ringrift/protocol";
import { alertDelaySeconds, jobUser, ownerProblemKinds } from "@ringrift/protocol/internal";
import { ownerFailure, ownerProblem, ownerRequeue, type Recipient } from "./owner-events.ts";

/** An agent records an exit only after Slurm has ended the job, which can include an epilog. */
const lastRecordSeconds = 120;

interface OwnerParts {
  readonly cluster: Pick<
    ClusterState,
    | "jobTracker"
    | "ownerState"
    | "setOwnerState"
    | "areDecisionsCurrent"
    | "isSettled"
    | "orchestrator"
    | "wallSeconds"
  >;
  readonly tokenToRead: boolean;
  hasReceiver(): boolean;
}

/** On the leader, queues each user's job problems and failures for the owner receiver. */
export class OwnerNotifications {
  readonly #parts: OwnerParts;
  /** When each attempt with missing records was first seen as ended. Its recorded ranks can have exited long before. */
  readonly #partialSince = new Map<string, number>();

  constructor(parts: OwnerParts) {
    this.#parts = parts;
  }

  tick(): void {
    const { cluster, hasReceiver } = this.#parts;
    const before = cluster.ownerState();
    if (!hasReceiver()) {
      if (before?.since != null && cluster.areDecisionsCurrent())
        cluster.setOwnerState({ since: null, queues: [] });
      return;
    }
    const { jobTracker } = cluster;
    const [jobs, wallSeconds] = [jobTracker.snapshot(), cluster.wallSeconds()];
    const since = Math.max(before?.since ?? wallSeconds, wallSeconds - ownerWindowSeconds);
    const facts: Parameters<typeof stepOwners>[1] = {
      problems: this.#problems(jobs),
      failures: [...this.#failures(jobs, since), ...this.#requeues()],
      resolutionOf: ({ type, subject, since }) =>
        cluster.isSettled()
          ? jobTracker.resolutionOf({ kind: ownerProblemKinds[type] ?? "job_stuck", subject, since }, jobs)
          : null,
    };
    const next = stepOwners(before, facts, wallSeconds);
    if (JSON.stringify(next) !== JSON.stringify(before)) cluster.setOwnerState(next);
  }

  /** Unlike job alerts, they include those that a node fault explains. */
  #problems(jobs: JobSnapshot): readonly OwnerProblem[] {
    const { orchestrator, wallSeconds } = this.#parts.cluster;
    const { now } = jobs.sources;
    const faultsOf = (node: string): readonly OpenFault[] => orchestrator.getNodeHealth(node)?.faults ?? [];
    return jobs.atRisk().flatMap((job) => {
      const found = jobProblem(job, now);
      const fault = found && orchestrator.rules.changed(found);
      if (fault === null || fault.ageSeconds < (alertDelaySeconds(fault) ?? Number.POSITIVE_INFINITY))
        return [];
      const recipient = this.#recipient(job.owner);
      const cause =
        fault.kind === "job_slow" ? null : causingFault(job, now - fault.ageSeconds, faultsOf, now);
      const nodeFault = cause ? `${cause.node}: ${cause.fault.summary}` : undefined;
      return recipient ? ownerProblem(job, fault, nodeFault, recipient, wallSeconds()) : [];
    });
  }

  #failures(jobs: JobSnapshot, since: number): readonly OwnerFailure[] {
    const now = this.#parts.cluster.wallSeconds();
    for (const [key, at] of this.#partialSince) {
      if (now - at <= ownerWindowSeconds) break;
      this.#partialSince.delete(key);
    }
    return jobs.failures(since).flatMap((attempt) => {
      const { job, stoppedAs } = attempt.record;
      const isOnlyCanceled =
        stoppedAs === "cancelled" &&
        (attempt.verdict?.verdict === "scheduler" ||
          job.hungSince !== undefined ||
          typeof job.loss === "string");
      const recipient = isOnlyCanceled ? null : this.#recipient(job);
      if (recipient === null) return [];
      const failure = ownerFailure(attempt, recipient, now);
      const isSettled = !this.#awaitsRecord(attempt.record, now) && failure.isSettled;
      return { ...failure, isSettled };
    });
  }

  #awaitsRecord({ job, isPartial }: StoredJob, now: number): boolean {
    if (!isPartial) return false;
    // The tracker can drop an old attempt between two scans, and then gives it another ID.
    const key = `${job.kind} ${job.id} ${job.startedAt}`;
    const since = Math.min(now, this.#partialSince.get(key) ?? now);
    this.#partialSince.set(key, since);
    return now - since < lastRecordSeconds;
  }

  #requeues(): readonly OwnerFailure[] {
    const { jobTracker, wallSeconds } = this.#parts.cluster;
    return jobTracker.requeues.since(wallSeconds() - ownerWindowSeconds).flatMap((record) => {
      const recipient = this.#recipient(record.job);
      return recipient ? ownerRequeue(record, recipient) : [];
    });
  }

  /** A container outside Kubernetes has none, because it chooses its UID. */
  #recipient(job: JobOwner): Recipient | null {
    const user = job.kind === "container" || job.kind === "unknown" ? null : jobUser(job);
    return user === null ? null : { user, mayRead: !this.#parts.tokenToRead };
  }
}
