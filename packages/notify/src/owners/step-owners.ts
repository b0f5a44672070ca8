// core: pure
import {
  jobOfSubject,
  jobText,
  type OwnerEvent,
  type OwnerQueue,
  type OwnerState,
  type Resolution,
} from "@ringrift/protocol/internal";
import { checksum } from "../message.ts";
import { isDue, withEvent, withOutgoing, withoutExpiredLimits } from "./batching.ts";

/** A failure that becomes known later than this is not notified. */
export const ownerWindowSeconds = 86_400;
const maxOwners = 5000;
/** For one user, and shared by all. The leader replicates these entries every second. */
const maxEntries = { perUser: 1000, total: 50_000 } as const;
/** A node's clock may be adjusted between a record and its revision. */
const sameStartSeconds = 2;

/** A running job's hang, invalid loss or slowdown. */
export interface OwnerProblem {
  readonly user: string;
  readonly subject: string;
  readonly event: OwnerEvent;
}

export interface OwnerFailure extends OwnerProblem {
  /** Distinguishes concurrent runs that have the same subject. */
  readonly run: string;
  readonly startedAt: number;
  /** Records from further nodes can move its start. */
  readonly isDistributed: boolean;
  /** Its verdict is not expected to change. */
  readonly isSettled: boolean;
  /** It is only marked as seen: the job may have chosen its user, or another event replaces it. */
  readonly isMuted?: boolean;
}

type OpenProblem = OwnerQueue["open"][number];

export interface OwnerFacts {
  readonly problems: readonly OwnerProblem[];
  /** Recent ones, whether or not they were notified. */
  readonly failures: readonly OwnerFailure[];
  /** Null while it is being determined. */
  resolutionOf(problem: OpenProblem): Resolution | null;
}

/** Queues each event once, and decides which users are notified now. The next leader can continue from the result. */
export function stepOwners(before: OwnerState | undefined, facts: OwnerFacts, now: number): OwnerState {
  const since = Math.min(now, before?.since ?? now);
  const from = Math.max(since, now - ownerWindowSeconds);
  const problems = Map.groupBy(facts.problems, ({ user }) => user);
  const failures = Map.groupBy(
    facts.failures.filter(({ event }) => event.at >= from),
    ({ user }) => user,
  );
  const known = new Map(before?.queues.map((queue) => [queue.user, queue]));
  const users = [...new Set([...known.keys(), ...problems.keys(), ...failures.keys()])].slice(0, maxOwners);
  const room = Math.min(maxEntries.perUser, Math.floor(maxEntries.total / users.length));
  const queues = users.map((user) => {
    const own = { ...facts, problems: problems.get(user) ?? [], failures: failures.get(user) ?? [] };
    const queue = withoutExpiredLimits(known.get(user) ?? emptyQueue(user), now);
    return withOutcomes(withFailures(withProblems(queue, own, room, now), own, room, now), own, now);
  });
  return { ...before, since, queues: queues.filter(isInUse) };
}

function emptyQueue(user: string): OwnerQueue {
  return { user, seen: [], seenUntil: 0, open: [], pending: [], outgoing: null, series: [], sentAt: [] };
}

function isInUse({ seen, open, pending, series, outgoing }: OwnerQueue): boolean {
  return outgoing !== null || [seen, open, pending, series].some(({ length }) => length > 0);
}

function withProblems(queue: OwnerQueue, { problems }: OwnerFacts, room: number, now: number): OwnerQueue {
  const current = new Map(problems.map((problem) => [`${problem.event.type} ${problem.subject}`, problem]));
  const open = queue.open.map(
    ({ goneAt = now, ...problem }): OpenProblem =>
      current.delete(`${problem.type} ${problem.subject}`) ? problem : { ...problem, goneAt },
  );
  let { pending } = queue;
  for (const { subject, event } of [...current.values()].slice(0, Math.max(0, room - open.length))) {
    const { type, job, name, array, at } = event;
    open.push({ type, job, name, ...(array !== undefined && { array }), subject, since: at });
    pending = withEvent(pending, event, now);
  }
  return { ...queue, open, pending };
}

function withFailures(queue: OwnerQueue, { failures }: OwnerFacts, room: number, now: number): OwnerQueue {
  const seen = queue.seen.filter(([, , endedAt]) => endedAt >= now - ownerWindowSeconds);
  const byJob = Map.groupBy(seen, ([hash]) => hash);
  let { pending } = queue;
  let waitingSince = now;
  for (const { subject, run, startedAt, isDistributed, isSettled, isMuted, event } of failures) {
    if (event.at <= queue.seenUntil) continue;
    const hash = checksum(`${subject} ${run}`);
    const latestStart = Math.max(startedAt + sameStartSeconds, isDistributed ? event.at : 0);
    if (byJob.get(hash)?.some(([, start]) => start >= startedAt - sameStartSeconds && start <= latestStart))
      continue;
    if (isSettled || isMuted) seen.push([hash, Math.round(startedAt), Math.ceil(event.at)]);
    if (!isSettled) waitingSince = Math.min(waitingSince, event.at);
    else if (!isMuted) pending = withEvent(pending, event, now);
  }
  const excess = seen
    .sort((a, b) => a[2] - b[2])
    .slice(0, -room)
    .filter(([, , endedAt]) => endedAt < waitingSince);
  return {
    ...queue,
    pending,
    seen: seen.slice(excess.length),
    seenUntil: excess.at(-1)?.[2] ?? queue.seenUntil,
  };
}

/** Outcomes are not queued but read when a notification is due, so a job that has failed since is not reported as resumed. */
function withOutcomes(
  queue: OwnerQueue,
  { problems, failures, resolutionOf }: OwnerFacts,
  now: number,
): OwnerQueue {
  const failed = Map.groupBy(failures, ({ subject }) => subject);
  // A problem that began after the failure belongs to the next attempt.
  const current = new Map(problems.map(({ subject, event }) => [subject, event.at]));
  const isCoveredByFailure = ({ subject, since, goneAt }: OpenProblem): boolean =>
    failed
      .get(subject)
      ?.some(
        ({ startedAt, event, isSettled }) =>
          isSettled &&
          startedAt <= since + sameStartSeconds &&
          event.at >= since &&
          (goneAt !== undefined || event.at <= (current.get(subject) ?? 0)),
      ) ?? false;
  const open = queue.open.filter(
    (problem) => now - (problem.goneAt ?? now) < ownerWindowSeconds && !isCoveredByFailure(problem),
  );
  let groups = queue.pending;
  const undecided = open.filter((problem) => {
    const { subject, goneAt } = problem;
    if (goneAt === undefined || failed.get(subject)?.some(({ isSettled }) => !isSettled)) return true;
    const event = outcomeEvent(problem, resolutionOf(problem), goneAt);
    if (event !== null) groups = withEvent(groups, event, goneAt);
    return event === null;
  });
  return isDue(queue, groups, now)
    ? withOutgoing({ ...queue, open: undecided }, groups, now)
    : { ...queue, open };
}

function outcomeEvent(problem: OpenProblem, outcome: Resolution | null, at: number): OwnerEvent | null {
  const { job, name, array, subject } = problem;
  const type = outcome?.resolution === "recovered" ? "resumed" : outcome?.resolution;
  if (outcome === null || (type !== "resumed" && type !== "restarted" && type !== "ended")) return null;
  const owner = jobOfSubject(subject);
  const after =
    problem.type === "hang" ? "a hang" : problem.type === "slow" ? "a slowdown" : "an invalid loss";
  const summary = `${owner ? jobText({ ...owner, name, arrayId: job }) : job} ${type === "restarted" ? "was restarted" : type} after ${after}`;
  return {
    type,
    job,
    name,
    array,
    at,
    summary,
    cause: problem.type,
    details: [outcome.resolutionReason],
    advice: [],
  };
}
