// core: pure
import type { JobRow, PastJob } from "@ringrift/protocol";
import type { RequeueRecord, StateTone } from "@ringrift/protocol/internal";
import { endedJobState, jobState } from "./job-state.ts";
import { type LostTime, lostByEnded, lostByRunning, unknownLoss } from "./lost-time.ts";
import { stalledRankText } from "./progress-text.ts";
import { isRequeued } from "./requeue-status.ts";

/** How many ended attempts the CLI and the dashboard request, so that both number them alike. */
export const maxTimelineAttempts = 50;
/** Start times are derived from process ages, so they vary between reports. */
const sameStartSeconds = 5;

/** Times are Unix timestamps. Null means unknown, unless stated otherwise. */
export interface TimelineAttempt extends Pick<PastJob, "startedAt" | "nodes" | "step" | "checkpoint"> {
  readonly number: number;
  /** `unknown`: its ranks have just exited, or are unreachable. `interrupted`: its end is not recorded. */
  readonly state: "running" | "stuck" | "unknown" | "interrupted" | "failed" | "ended";
  /** As in the job lists. */
  readonly stateName: string;
  readonly tone: StateTone;
  readonly endedAt: number | null;
  readonly cause: string;
  readonly verdict: string | null;
  /** Null if no automatic restart was considered. */
  readonly decision: RequeueRecord | null;
  /** Null if it was not interrupted. */
  readonly lost: LostTime | null;
}

type UnnumberedAttempt = Omit<TimelineAttempt, "number"> & Pick<PastJob, "restarts">;

/** All about the same job. */
interface JobHistory {
  readonly ended: readonly PastJob[];
  readonly running: JobRow | null;
  readonly records: readonly RequeueRecord[];
}

/** A job's attempts, oldest first. */
export function attemptTimeline(
  { ended, running, records }: JobHistory,
  now: number,
): readonly TimelineAttempt[] {
  const attempts = ended.toReversed().map(endedAttempt);
  // The responses are not simultaneous, so both can contain the latest attempt.
  if (running !== null && !ended.some((job) => isSameLaunch(job, running)))
    attempts.push(runningAttempt(running, now));
  for (const record of records) {
    const attempt = attemptOf(record, attempts);
    if (attempt !== undefined) attempts[attempts.indexOf(attempt)] = withDecision(attempt, record);
    else if (record.state !== "not_covered") attempts.push(unrecordedAttempt(record));
  }
  attempts.sort((a, b) => (a.startedAt ?? a.endedAt ?? now) - (b.startedAt ?? b.endedAt ?? now));
  let number = 0;
  return attempts.map(({ restarts = 0, ...attempt }, index) => {
    number = Math.max(number, restarts) + 1;
    const lost = attempt.lost && { ...attempt.lost, ...waitAfter(attempt, attempts[index + 1]) };
    return { number, ...attempt, lost };
  });
}

function isSameLaunch({ startedAt, endedAt, restarts }: PastJob, running: JobRow): boolean {
  if (startedAt === null || running.startedAt === null || restarts !== running.restarts) return false;
  return running.startedAt < endedAt && Math.abs(running.startedAt - startedAt) < sameStartSeconds;
}

function endedAttempt(job: PastJob): UnnumberedAttempt {
  const { startedAt, endedAt, nodes, step, checkpoint, failed, why, diagnosis, restarts } = job;
  const { tone, text } = endedJobState(job);
  return {
    state: failed ? "failed" : "ended",
    stateName: text,
    tone,
    startedAt,
    endedAt,
    nodes,
    step,
    checkpoint,
    cause: why,
    verdict: diagnosis?.verdict ?? null,
    decision: null,
    lost: failed || diagnosis ? lostByEnded(job) : null,
    restarts,
  };
}

function runningAttempt(job: JobRow, now: number): UnnumberedAttempt {
  const { startedAt, nodes, progress, restarts } = job;
  const { tone, text } = jobState(job);
  const isStuck = progress?.motion === "stuck";
  const isUnseen = !isStuck && progress?.ranks === 0;
  return {
    state: isUnseen ? "unknown" : isStuck ? "stuck" : "running",
    stateName: text,
    tone,
    startedAt,
    endedAt: null,
    nodes: nodes.map(({ node }) => node),
    step: progress?.step ?? null,
    checkpoint: progress?.checkpoint ?? null,
    cause: isStuck && progress.heldUpBy ? stalledRankText(progress.heldUpBy) : "",
    verdict: null,
    decision: null,
    lost: isStuck ? lostByRunning(progress, startedAt, now) : null,
    restarts,
  };
}

/** An attempt enters the history some time after its ranks exit. */
function unrecordedAttempt(decision: RequeueRecord): UnnumberedAttempt {
  return {
    state: "interrupted",
    stateName: "interrupted",
    tone: "critical",
    startedAt: decision.startedAt,
    endedAt: null,
    nodes: [],
    step: null,
    checkpoint: null,
    cause: decision.cause,
    verdict: null,
    decision,
    lost: unknownLoss,
  };
}

/** Matched by time: Slurm's restart count ignores launches within one allocation. */
export function isAboutAttempt(
  { startedAt, since }: Pick<RequeueRecord, "startedAt" | "since">,
  attempt: Pick<TimelineAttempt, "startedAt" | "endedAt">,
): boolean {
  const hasStarted = (attempt.startedAt ?? 0) <= Math.max(since, startedAt + sameStartSeconds);
  return hasStarted && (attempt.endedAt === null || attempt.endedAt > startedAt);
}

function attemptOf(
  record: RequeueRecord,
  attempts: readonly UnnumberedAttempt[],
): UnnumberedAttempt | undefined {
  const distance = (attempt: UnnumberedAttempt): number =>
    Math.abs((attempt.startedAt ?? 0) - record.startedAt);
  return attempts.filter((each) => isAboutAttempt(record, each)).sort((a, b) => distance(a) - distance(b))[0];
}

function withDecision(attempt: UnnumberedAttempt, decision: RequeueRecord): UnnumberedAttempt {
  // The coverage is more recent for a running job, and irrelevant to one that completed.
  if (decision.state === "not_covered" && attempt.state !== "failed") return attempt;
  if (!isRequeued(decision)) return { ...attempt, decision };
  return {
    ...attempt,
    state: attempt.endedAt === null ? "interrupted" : attempt.state,
    tone: "critical",
    cause: attempt.cause || decision.cause,
    decision,
    lost: attempt.lost ?? unknownLoss,
  };
}

function waitAfter(
  { endedAt, decision }: UnnumberedAttempt,
  next: UnnumberedAttempt | undefined,
): Pick<LostTime, "waitSeconds"> {
  // A later launch under the same ID need not be a restart.
  if (next === undefined || !(next.restarts || isRequeued(decision))) return {};
  return {
    waitSeconds: endedAt === null || next.startedAt === null ? null : Math.max(0, next.startedAt - endedAt),
  };
}
