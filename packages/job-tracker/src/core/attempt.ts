// core: pure
import type { RunningJob } from "@ringrift/jobs";
import type { LivePart } from "@ringrift/jobs/internal";
import type { JobOwner, OpenFault, PastJob } from "@ringrift/protocol";
import type { RequeueIntent, RequeuePolicy, RequeueRecord } from "@ringrift/protocol/internal";
import type { StoredJob } from "../history/job-records.ts";
import type { HangVerdict } from "./hang-verdict.ts";

/** Start times are derived from process ages, and the times of alerts are rounded. */
export const clockSlackSeconds = 2;

export interface Restart {
  /** `undecided`: the leader may still requeue the job. `relaunched`: the same work has started again. */
  readonly restart: "none" | "undecided" | "requeued" | "relaunched";
  /** Whether the automatic restart requeued it, rather than Slurm or a user. */
  readonly isOwnRequeue: boolean;
  /** The current decision about its automatic restart. */
  readonly decision: RequeueRecord | undefined;
}

/** One launch of a job's ranks. Times are Unix timestamps. */
export interface Attempt extends Restart {
  /** Unchanged when a late report moves the start. It is local to this server, and never stored or sent. */
  readonly id: string;
  readonly startedAt: number | null;
}

export interface LiveAttempt extends Attempt {
  /** `ending`: its ranks have exited, or some of its nodes have recorded its end. */
  readonly phase: "running" | "hung" | "ending";
  readonly verdict: HangVerdict | null;
  /** With the verdict and the decision. Undefined if only its GPU processes are known. */
  readonly running: RunningJob | undefined;
  /** When the last of its nodes started it. */
  readonly lastStartAt: number;
  /** The failed attempt that it retries. */
  readonly retried: StoredJob | undefined;
}

export interface EndedAttempt extends Attempt {
  readonly phase: "ended";
  readonly verdict: PastJob["diagnosis"];
  readonly record: StoredJob;
  readonly isLatest: boolean;
}

/** What is observed about one job. */
export interface JobFacts {
  readonly owner: JobOwner;
  /** By the time of their end. The last one can describe only some nodes of the live attempt. */
  readonly records: readonly StoredJob[];
  readonly parts: readonly LivePart[];
  readonly running: RunningJob | undefined;
  readonly faultsOf: (node: string) => readonly OpenFault[];
  readonly requeue: {
    readonly mode: RequeuePolicy["mode"] | undefined;
    readonly records: readonly RequeueRecord[];
    readonly intents: readonly RequeueIntent[];
    /** The attempt that this leader has decided not to restart. */
    readonly declinedId?: string | undefined;
  };
  /** The monotonic clock of `parts` and `running`. */
  readonly now: number;
  /** The wall clock minus `now`. */
  readonly aheadSeconds: number;
}

export interface TrackedJob {
  /** Oldest first. */
  readonly ended: readonly EndedAttempt[];
  readonly live: LiveAttempt | undefined;
  /** The last attempt that disappeared from the reports. Its record follows. */
  readonly unrecorded: Pick<Attempt, "id" | "startedAt"> | undefined;
  readonly lastNumber: number;
}

/** Whether the attempt began after something was observed in the job. */
export function startedAfter(attempt: Pick<Attempt, "startedAt"> | undefined, time: number): boolean {
  return (attempt?.startedAt ?? 0) > time + clockSlackSeconds;
}

/** Whether the record's attempt is still running on nodes that have not reported its end. */
export function isOpen(
  { job, lastSeenAt, meeting, isLost }: StoredJob,
  { parts, aheadSeconds }: Pick<JobFacts, "parts" | "aheadSeconds">,
): boolean {
  return parts.some((part) => {
    // A process that started later belongs to the next attempt.
    if (part.startedAt === null || part.startedAt + aheadSeconds > lastSeenAt) return false;
    if (job.kind !== "user") return true;
    return (isLost && job.nodes.includes(part.node)) || (meeting !== undefined && part.meeting === meeting);
  });
}
