import { jobKey } from "@ringrift/jobs";
import { causingFault, jobProblem, liveParts } from "@ringrift/jobs/internal";
import type { ServerMesh } from "@ringrift/mesh/internal";
import {
  type OwnerFailure,
  type OwnerProblem,
  ownerWindowSeconds,
  stepOwners,
} from "@ringrift/notify/internal";
import type { Overview } from "@ringrift/overview";
import type { Clock } from "@ringrift/program";
import { alertDelaySeconds, type JobOwner, type OpenFault } from "@ringrift/protocol";
import { firstVersionWithOwners, jobUser, ownerProblemKinds } from "@ringrift/protocol/internal";
import type { LeaderTerm, LeaderWork } from "../leader/leadership.ts";
import type { ServerRequeues } from "../requeue/server-requeues.ts";
import type { Task } from "../tasks/task-runner.ts";
import { ownerFailure, ownerProblem, ownerRequeue, type Recipient } from "./owner-events.ts";

/** Most scans cover only this period. At the same interval, one covers the whole day, for records that arrived late. */
const recentSeconds = 600;
const maxScannedAttempts = 50_000;

export interface OwnerParts {
  readonly overview: Overview;
  readonly mesh: Pick<ServerMesh, "protocolOf">;
  readonly clock: Pick<Clock, "nowSeconds" | "wallSeconds">;
  readonly requeues: Pick<ServerRequeues, "recordsSince" | "outcomeOf">;
  readonly tokenToRead: boolean;
  hasReceiver(): boolean;
  warn(text: string): void;
}

/** On the leader, queues each user's job problems and failures for the owner receiver. */
export class OwnerNotifications {
  readonly #parts: OwnerParts;
  #failures: readonly OwnerFailure[] = [];
  #fullScanAt = Number.NEGATIVE_INFINITY;
  #hasWarnedOfOldAgent = false;

  constructor(parts: OwnerParts) {
    this.#parts = parts;
  }

  /** A separate task, so that a slow disk does not delay the notification of a hang. */
  startScan(term: LeaderTerm, task: Task): LeaderWork {
    this.#failures = [];
    this.#fullScanAt = Number.NEGATIVE_INFINITY;
    return { tick: () => this.#scan().then(() => term.mayAct() && this.step(true), task.reportFailure) };
  }

  step(isAfterScan: boolean = false): void {
    const { overview, clock, hasReceiver } = this.#parts;
    const before = overview.ownerState();
    if (!hasReceiver()) {
      if (before?.since != null && overview.areDecisionsCurrent())
        overview.setOwnerState({ since: null, queues: [] });
      return;
    }
    const next = stepOwners(
      before,
      {
        problems: this.#problems(),
        failures: [...this.#failures, ...this.#requeues()],
        resolutionOf: ({ type, subject, since }) => {
          const outcome = overview.jobResolution({
            kind: ownerProblemKinds[type] ?? "job_stuck",
            subject,
            since,
          });
          // The attempt's failure reports the same restart, and the last scan may have missed it.
          return outcome?.resolution === "restarted" && !isAfterScan ? null : outcome;
        },
      },
      clock.wallSeconds(),
    );
    if (JSON.stringify(next) !== JSON.stringify(before)) overview.setOwnerState(next);
  }

  /** Unlike job alerts, they include those that a node fault explains. */
  #problems(): readonly OwnerProblem[] {
    const { overview, clock } = this.#parts;
    const { orchestrator } = overview;
    const now = clock.nowSeconds();
    const faultsOf = (node: string): readonly OpenFault[] => orchestrator.getNodeHealth(node)?.faults ?? [];
    return overview.jobsAtRisk().flatMap((job) => {
      const found = jobProblem(job, now);
      const fault = found && orchestrator.rules.changed(found);
      if (fault === null || fault.ageSeconds < (alertDelaySeconds(fault) ?? Number.POSITIVE_INFINITY))
        return [];
      const recipient = this.#isTrusted(job.owner, job.nodes) ? this.#recipient(job.owner) : null;
      const cause =
        fault.kind === "job_slow" ? null : causingFault(job, now - fault.ageSeconds, faultsOf, now);
      const nodeFault = cause ? `${cause.node}: ${cause.fault.summary}` : undefined;
      return recipient ? ownerProblem(job, fault, nodeFault, recipient, clock.wallSeconds()) : [];
    });
  }

  async #scan(): Promise<void> {
    const { overview, clock } = this.#parts;
    const addedAt = overview.ownerState()?.since;
    if (addedAt == null) {
      this.#failures = [];
      this.#fullScanAt = Number.NEGATIVE_INFINITY;
      return;
    }
    const [now, wallSeconds] = [clock.nowSeconds(), clock.wallSeconds()];
    const isFull = now - this.#fullScanAt >= recentSeconds;
    const since = Math.max(addedAt, wallSeconds - (isFull ? ownerWindowSeconds : recentSeconds));
    const attempts = await overview.endedAttempts({ since, failed: true }, maxScannedAttempts);
    if (isFull) this.#fullScanAt = now;
    const running = attempts.length === 0 ? [] : liveParts(overview.orchestrator.getNodes());
    const continued = new Set(running.map(({ owner }) => jobKey(owner, "")));
    this.#failures = attempts.flatMap((attempt) => {
      const { job, stoppedAs } = attempt;
      // One user's runs outside a scheduler need not be related.
      const hasLaterAttempt = job.kind !== "user" && continued.has(jobKey(job, ""));
      continued.add(jobKey(job, ""));
      const isOnlyCanceled =
        stoppedAs === "cancelled" &&
        (job.diagnosis?.verdict === "scheduler" ||
          job.hungSince !== undefined ||
          typeof job.loss === "string");
      const recipient = isOnlyCanceled ? null : this.#recipient(job);
      const isTrusted = this.#isTrusted(job, job.nodes);
      if (recipient === null || isTrusted === null) return [];
      const decision = overview.restartDecisions.ofEnded(job);
      const failure = ownerFailure(attempt, { hasLaterAttempt, decision }, recipient, wallSeconds);
      // The notification of an automatic restart replaces this one, whose advice is to resubmit the job.
      const requeue = this.#parts.requeues.outcomeOf(attempt);
      const isUndecided = requeue === "undecided" && !hasLaterAttempt;
      return {
        ...failure,
        isSettled: failure.isSettled && !isUndecided,
        isMuted: !isTrusted || requeue === "restarted",
      };
    });
  }

  #requeues(): readonly OwnerFailure[] {
    const { requeues, clock } = this.#parts;
    return requeues.recordsSince(clock.wallSeconds() - ownerWindowSeconds).flatMap((record) => {
      const recipient = this.#recipient(record.job);
      return recipient ? ownerRequeue(record, recipient) : [];
    });
  }

  /** A container outside Kubernetes has none, because it chooses its UID. */
  #recipient(job: JobOwner): Recipient | null {
    const user = job.kind === "container" || job.kind === "unknown" ? null : jobUser(job);
    return user === null ? null : { user, mayRead: !this.#parts.tokenToRead };
  }

  /** Older agents can take the user from the job's environment. Null while its agents may still be connecting. */
  #isTrusted({ kind }: JobOwner, nodes: readonly string[]): boolean | null {
    const { mesh, overview, warn } = this.#parts;
    if (kind === "kubernetes") return true;
    const old = nodes.find(
      (node) => (mesh.protocolOf(node) ?? firstVersionWithOwners) < firstVersionWithOwners,
    );
    if (old === undefined)
      return nodes.every((node) => mesh.protocolOf(node)) || overview.isSettled() ? true : null;
    if (!this.#hasWarnedOfOldAgent)
      warn(`Owners are not notified of jobs on nodes with an agent of 0.2.0 or earlier, such as ${old}.`);
    this.#hasWarnedOfOldAgent = true;
    return false;
  }
}
