import { isRequeued } from "@ringrift/presentation/internal";
import { RingRiftError } from "@ringrift/protocol";
import type { RequeueIntent, RequeueRecord } from "@ringrift/protocol/internal";
import { isSameTime } from "@ringrift/protocol/internal";
import { allowedRestarts } from "./consent.ts";
import {
  advisedNotice,
  type Candidate,
  clusterObstacle,
  conflictNotice,
  type Decision,
  decideRequeue,
  excludedNode,
  isActive,
  type Notice,
  notice,
  purgedNotice,
} from "./decide-requeue.ts";
import { ownExclusions, type RequeueFacts, usedRestarts } from "./eligibility.ts";
import { isOpen, nextStep } from "./intent-steps.ts";
import type { Obstacle } from "./obstacles.ts";
import { auditSummary } from "./open-requeues.ts";
import { planReservation } from "./plan-reservation.ts";
import { isRejected, type RequeueLinks } from "./requeue-links.ts";
import { reserve, withdraw } from "./reservations.ts";
import {
  dueJobs,
  isInformational,
  isPending,
  isScheduled,
  type WatchedJob,
  watchJob,
  withDecision,
} from "./watched-jobs.ts";

const jobsPerTick = 3;
const retrySeconds = 10;
/** A slower read would widen the race with a cancellation. */
const freshSeconds = 5;
/** Slurm resends a failed step's signals for a minute after a node has returned. They would kill the next attempt's step. */
const crashDelaySeconds = 120;

/** Decides which jobs to restart, and requeues them. Create one per term, so that a grace period is observed throughout. */
export class LeaderRequeues {
  readonly #links: RequeueLinks;
  #watched = new Map<string, WatchedJob>();
  #conditions = "";

  constructor(links: RequeueLinks) {
    this.#links = links;
  }

  async tick(): Promise<void> {
    const links = this.#links;
    this.#observe();
    if (links.automation() === "unknown") return;
    const due = dueJobs(this.#watched.values(), links.nowSeconds()).filter(
      ({ candidate }) => !this.#isHandled(candidate),
    );
    for (const watched of due.slice(0, jobsPerTick)) {
      const { job } = watched.candidate;
      try {
        this.#watched.set(job.id, await this.#examine(watched));
      } catch (error) {
        this.#watched.set(job.id, { ...watched, readAt: links.nowSeconds() + retrySeconds });
        return links.onError(job.id, error);
      }
      if (isInformational(watched.candidate)) return;
    }
  }

  /** Whether this leader has decided against restarting the failed job. */
  hasDeclined(job: string): boolean {
    const watched = this.#watched.get(job);
    return watched?.candidate.kind === "failure" && !isPending(watched);
  }

  watchedJob(job: string): WatchedJob | undefined {
    return this.#watched.get(job);
  }

  #observe(): void {
    const links = this.#links;
    const now = links.nowSeconds();
    const conditions = `${links.policy().mode} ${this.#clusterObstacle()?.reason}`;
    const hasChanged = conditions !== this.#conditions;
    this.#conditions = conditions;
    this.#watched = new Map(
      links.candidates().map((candidate) => {
        const watched = watchJob(this.#watched.get(candidate.job.id), candidate, now);
        const isAffected = hasChanged && watched.decision !== undefined && isPending(watched);
        return [
          candidate.job.id,
          isAffected ? { ...watched, readAt: Math.min(watched.readAt, now) } : watched,
        ];
      }),
    );
  }

  #isHandled({ job, startedAt, endedAt = Number.POSITIVE_INFINITY, obstacle }: Candidate): boolean {
    const links = this.#links;
    const isRefused = ({ state, reason }: RequeueRecord): boolean =>
      state === "refused" && (reason !== "unconfirmed" || obstacle === reason);
    const isSettled = (record: RequeueRecord): boolean =>
      isRequeued(record) || (record.at >= endedAt && (isRefused(record) || record.state === "advised"));
    return (
      links
        .intents()
        .some((intent) => intent.job.id === job.id && (isOpen(intent) || intent.since >= startedAt)) ||
      links.records(job.id).some((record) => record.since >= startedAt && isSettled(record))
    );
  }

  async #examine(before: WatchedJob): Promise<WatchedJob> {
    const links = this.#links;
    const { candidate } = before;
    const readAt = links.nowSeconds();
    const facts = await links.readJob(candidate);
    if (facts === null)
      return withDecision(before, this.#decidePurged(before), links.graceSeconds, links.nowSeconds());
    let watched = isActive(facts.queued) ? { ...before, activeAt: links.wallSeconds() } : before;
    // The grace period begins with the announcement, also for a job that becomes eligible during its hang.
    const isNew = links.policy().mode === "act" && (watched.decision === undefined || !isPending(watched));
    if (isNew && isPending({ decision: this.#decide(watched, facts) }))
      watched = { ...watched, steadySince: links.nowSeconds() };
    const first = this.#decide(watched, facts);
    const decision =
      first === "restart"
        ? await this.#restart(watched, facts, readAt)
        : await this.#checkAnnouncement(watched, facts, first);
    if (typeof decision === "object")
      this.#record(candidate, facts.queued.restarts, excludedNode(candidate, facts), decision);
    return withDecision(watched, decision, links.graceSeconds, links.nowSeconds());
  }

  /** The queue is downloaded once per announcement, which the job's own successor would make false. */
  async #checkAnnouncement(watched: WatchedJob, facts: RequeueFacts, decision: Decision): Promise<Decision> {
    if (!isScheduled(decision) || isScheduled(watched.decision)) return decision;
    const successor = await this.#links.slurm().queuedSuccessor(facts.queued);
    return successor === null ? decision : notice("refused", { reason: "chain", detail: successor });
  }

  #decidePurged({ candidate, activeAt }: WatchedJob): Decision {
    const attempt = candidate.kind === "failure" ? this.#links.consentedAttempt(candidate.job.id) : undefined;
    if (attempt === undefined) return "ignore";
    const refusal = purgedNotice(candidate, activeAt, this.#links.wallSeconds());
    this.#record(candidate, attempt, null, refusal);
    return refusal;
  }

  #clusterObstacle(own?: RequeueIntent): Obstacle | null {
    const links = this.#links;
    const others = links.intents().filter(({ job, at }) => job.id !== own?.job.id || at !== own.at);
    return clusterObstacle(links.policy(), links.automation() === "paused", others, links.wallSeconds());
  }

  #decide(
    { candidate, steadySince, activeAt }: WatchedJob,
    facts: RequeueFacts,
    own?: RequeueIntent,
  ): Decision {
    const links = this.#links;
    const state = this.#lastRecord(candidate, facts.queued.restarts)?.state;
    return decideRequeue(
      candidate,
      {
        ...facts,
        mode: links.policy().mode,
        clusterObstacle: this.#clusterObstacle(own),
        graceSeconds: steadySince + links.graceSeconds - links.nowSeconds(),
        activeAt,
        isAnnounced: state === "scheduled" || state === "waiting",
      },
      links.wallSeconds(),
    );
  }

  async #restart(watched: WatchedJob, facts: RequeueFacts, readAt: number): Promise<Decision> {
    const links = this.#links;
    const { candidate } = watched;
    const { queued } = facts;
    const { mode, reservations = false } = links.policy();
    const attempt = describeAttempt(candidate, queued.restarts, excludedNode(candidate, facts));
    // These checks come first, because the search for a conflict downloads the whole queue.
    if (mode === "act") {
      if (links.nowSeconds() - readAt > freshSeconds) return notice("waiting", { reason: "slow_scheduler" });
      if (!(await links.isDiagnosisSaved(candidate))) return notice("waiting", { reason: "unsaved" });
    } else if (this.#lastRecord(candidate, queued.restarts)?.state === "advised") return advisedNotice;
    const nodes = await this.#planExclusions(candidate, facts);
    const excludedNodes = queued.excludedNodes.filter((node) => !nodes.readmit?.includes(node));
    const job = { ...queued, excludedNodes };
    const conflict = await links.slurm().conflict(job, attempt.exclude, candidate.since);
    const stillFaulty =
      mode === "act" ? ownExclusions(facts).filter((node) => excludedNodes.includes(node)) : [];
    if (conflict !== null)
      return conflictNotice(conflict, candidate, facts, stillFaulty, links.wallSeconds());
    if (mode !== "act") return advisedNotice;
    const intent: RequeueIntent = {
      ...attempt,
      ...nodes,
      ...planReservation(facts, reservations, links.wallSeconds()),
      at: links.wallSeconds(),
      uid: queued.uid,
      submittedAt: queued.submittedAt,
      number: usedRestarts(facts) + 1,
      limit: allowedRestarts(queued.comment, facts.limit) ?? 0,
      stage: "planned",
      hasNoHold: true,
      ...(candidate.isCrash && { notBefore: links.wallSeconds() + crashDelaySeconds }),
    };
    links.assertLeader();
    try {
      await links.propose("requeue", intent);
    } catch (error) {
      if (!(error instanceof RingRiftError) || error.code !== "DECISIONS_FULL") throw error;
      return notice("refused", { reason: "unavailable", detail: "Their replicated state is full." });
    }
    return await this.#requeue(watched, await reserve(links, intent, job, attempt.exclude));
  }

  /** An exclusion uses up a spare node, and makes Slurm reject every update of the job once its node is deleted. */
  async #planExclusions(
    candidate: Candidate,
    facts: RequeueFacts,
  ): Promise<Pick<RequeueIntent, "exclude" | "exclusions" | "readmit">> {
    const links = this.#links;
    const faulty = excludedNode(candidate, facts);
    const exclude = faulty === null || (await links.isDrained(candidate.faultyNode ?? "")) ? null : faulty;
    const own = ownExclusions(facts);
    const readmit = [];
    for (const node of own)
      if (facts.missingNodes.includes(node) || (node !== faulty && (await links.hasRecovered(node))))
        readmit.push(node);
    const isNew = exclude !== null && !facts.queued.excludedNodes.includes(exclude);
    return { exclude, exclusions: isNew ? [...own, exclude] : [...own], readmit };
  }

  /** If it throws, the intent remains planned, and `OpenRequeues` finds out what happened. */
  async #requeue(watched: WatchedJob, intent: RequeueIntent): Promise<Decision> {
    const links = this.#links;
    const readAt = links.nowSeconds();
    const facts = await links.readJob(watched.candidate);
    // Nothing may be awaited between these checks and the request.
    links.assertLeader();
    const isFresh = links.nowSeconds() - readAt <= freshSeconds;
    if (facts === null || !isFresh || !this.#isStillDue(watched, facts, intent)) {
      await withdraw(links, intent);
      return isFresh ? "restart" : notice("waiting", { reason: "slow_scheduler" });
    }
    try {
      await links.slurm().requeue(facts.queued);
    } catch (error) {
      if (!isRejected(error)) throw error;
      links.onError(intent.job.id, error);
      links.audit(auditSummary(intent), "failed");
      await withdraw(links, intent);
      return notice("refused", { reason: "rejected", detail: error.message });
    }
    // Slurm also reports success if it skipped the job, because it had just ended or been requeued.
    const isOwn = nextStep(intent, await links.slurm().read(intent.job.id)) === "held";
    await (isOwn ? links.propose("requeue", { ...intent, stage: "held" }) : withdraw(links, intent));
    return "restart";
  }

  #isStillDue(before: WatchedJob, facts: RequeueFacts, intent: RequeueIntent): boolean {
    const links = this.#links;
    const candidate = links.candidates().find(({ job }) => job.id === intent.job.id);
    return (
      candidate?.kind === before.candidate.kind &&
      links.automation() === "running" &&
      links.policy().mode === "act" &&
      links.intents().some(({ job, at }) => job.id === intent.job.id && at === intent.at) &&
      facts.queued.restarts === intent.attempt &&
      facts.queued.submittedAt === intent.submittedAt &&
      this.#decide(watchJob(before, candidate, links.nowSeconds()), facts, intent) === "restart"
    );
  }

  #lastRecord({ job, since }: Candidate, attempt: number): RequeueRecord | undefined {
    return this.#links
      .records(job.id)
      .find((each) => each.attempt === attempt && isSameTime(each.since, since));
  }

  #record(candidate: Candidate, attempt: number, exclude: string | null, decision: Notice): void {
    const links = this.#links;
    const last = this.#lastRecord(candidate, attempt);
    if (last?.state === decision.state && last.reason === decision.reason) return;
    if (candidate.kind === "start" && links.records(candidate.job.id).length > 0) return;
    links.assertLeader();
    links.record({ ...describeAttempt(candidate, attempt, exclude), ...decision, at: links.wallSeconds() });
  }
}

function describeAttempt(
  { job, startedAt, since, cause, checkpointAt }: Candidate,
  attempt: number,
  exclude: string | null,
): Omit<RequeueRecord, keyof Notice | "at"> {
  return {
    job: { ...job, name: job.name.slice(0, 60) },
    attempt,
    startedAt: Math.floor(startedAt),
    since: Math.ceil(since),
    cause: cause.slice(0, 200),
    exclude,
    checkpointAt: checkpointAt && Math.floor(checkpointAt),
  };
}
