// core: pure
import { isSameTime } from "@ringrift/protocol/internal";
import type { Candidate, Decision } from "./decide-requeue.ts";

/** While a job shuts down, its ranks exit one by one. That is not worth a notice. */
const obstacleSeconds = 60;
/** `completing`: Slurm can purge a job seconds after it has left COMPLETING, because MinJobAge counts from its end. */
const pollSeconds = { ending: 4, completing: 6, usual: 60, most: 300 } as const;
/** These appear only when a restart is due. Retrying would announce it again and again. */
const lateRefusals = ["rejected", "unavailable", "no_spare_node", "dependent", "chain", "successor"];

/** What one leader knows about a candidate. Times are monotonic, except for `activeAt`. */
export interface WatchedJob {
  readonly candidate: Candidate;
  /** When its obstacle last changed. Without an obstacle, the grace period counts from here. */
  readonly steadySince: number;
  /** When to read it from Slurm again. */
  readonly readAt: number;
  readonly activeAt: number;
  readonly decision: Decision | undefined;
}

export function watchJob(before: WatchedJob | undefined, candidate: Candidate, now: number): WatchedJob {
  const { kind, since, obstacle, fatal } = candidate;
  const last = before?.candidate.kind === kind ? before : undefined;
  if (last !== undefined && isSameTime(last.candidate.since, since)) {
    const isUnchanged = last.candidate.obstacle === obstacle && last.candidate.fatal === fatal;
    // A node that comes back can still confirm the cause.
    if (isUnchanged || (isFinal(last) && last.candidate.obstacle !== "unconfirmed"))
      return { ...last, candidate };
  }
  return {
    candidate,
    steadySince: now,
    readAt: kind === "hang" && obstacle !== null && obstacle !== "suspected" ? now + obstacleSeconds : now,
    activeAt: last?.activeAt ?? 0,
    decision: undefined,
  };
}

function isFinal({ readAt }: WatchedJob): boolean {
  return readAt === Number.POSITIVE_INFINITY;
}

export function isPending({ decision }: Pick<WatchedJob, "decision">): boolean {
  return typeof decision === "object"
    ? decision.state === "scheduled" || decision.state === "waiting"
    : decision !== "ignore";
}

export function isScheduled(decision: Decision | undefined): boolean {
  return typeof decision === "object" && decision.state === "scheduled";
}

/** Schedules the next read. A hung job's owner can still change its comment. */
export function withDecision(
  before: WatchedJob,
  decision: Decision,
  graceSeconds: number,
  now: number,
): WatchedJob {
  const watched = { ...before, decision };
  const { candidate, steadySince } = watched;
  const age = now - steadySince;
  const hasFailed =
    typeof decision === "object" && decision.state === "refused" && lateRefusals.includes(decision.reason);
  if (hasFailed || (candidate.kind !== "hang" && !isPending(watched)))
    return { ...watched, readAt: Number.POSITIVE_INFINITY };
  if (decision === "ending")
    return {
      ...watched,
      readAt: now + (age < pollSeconds.usual ? pollSeconds.ending : pollSeconds.completing),
    };
  if (
    candidate.kind === "failure" ||
    decision === "restart" ||
    (candidate.fatal === "certain" && isPending(watched))
  )
    return { ...watched, readAt: now + Math.min(pollSeconds.usual, Math.max(pollSeconds.ending, age / 10)) };
  const interval = Math.min(pollSeconds.most, Math.max(pollSeconds.usual, age / 10));
  return {
    ...watched,
    readAt:
      now + (isScheduled(decision) || age < graceSeconds ? Math.min(interval, graceSeconds - age) : interval),
  };
}

/** Whether reading the job can only lead to a notice. */
export function isInformational({ kind, obstacle }: Candidate): boolean {
  return kind === "start" || obstacle === "unconfirmed";
}

/** The jobs to read now, most urgent first. A failed job has only 2 minutes. */
export function dueJobs(jobs: Iterable<WatchedJob>, now: number): readonly WatchedJob[] {
  const urgency = (job: WatchedJob): number => {
    const { kind, fatal } = job.candidate;
    if (isInformational(job.candidate)) return kind === "start" ? 4 : 3;
    // Jobs that stay in COMPLETING must not keep hung ones from being read.
    const isLingering = job.decision === "ending" && now - job.steadySince >= pollSeconds.usual;
    if ((kind === "failure" && !isLingering) || fatal === "certain") return 0;
    return isPending(job) ? 1 : 2;
  };
  return [...jobs]
    .filter(({ readAt }) => readAt <= now)
    .sort((a, b) => urgency(a) - urgency(b) || a.readAt - b.readAt);
}
