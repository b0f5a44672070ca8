// core: pure
import { diagnoseJob } from "@ringrift/diagnosis/internal";
import type { JobFilter, JobProjection, JobRecord, JobSpan } from "@ringrift/history/internal";
import { jobKey } from "@ringrift/jobs";
import {
  type AttemptPart,
  attemptEvents,
  attemptGapSeconds,
  composePastJob,
  finalParts,
  groupAttempts,
  isDistributed,
  readPart,
  startOf,
} from "@ringrift/jobs/internal";
import type { ListedEvent, PastJob } from "@ringrift/protocol";
import {
  arrayIdOf,
  type JobErrorDetail,
  jobAliases,
  jobUser,
  maskEvent,
  matchesGlob,
} from "@ringrift/protocol/internal";

const stoppedStates = ["preempted", "cancelled"] as const;
/** Raise it when the records change between releases. */
const recordRevision = 3;

export interface StoredJob {
  readonly job: PastJob;
  /** When any of its ranks was last seen running. */
  readonly lastSeenAt: number;
  /** Where its ranks meet, if it spans nodes. */
  readonly meeting?: string | undefined;
  /** True if all its nodes went down, so that nobody saw it end. */
  readonly isLost: boolean;
  /** Set if the scheduler stopped it. */
  readonly stoppedAs?: (typeof stoppedStates)[number] | undefined;
  /** Slurm reports a requeue only in the job's output. */
  readonly isRequeued?: true;
  /** The scheduler's final state is missing, and may still change the verdict. */
  readonly awaitsScheduler?: true;
}

/** Derives one record per attempt from the events, which every server has. */
export function jobProjection(
  programVersion: string,
  jobErrors: JobErrorDetail = "masked",
): JobProjection<StoredJob> {
  const partsOf = (events: readonly ListedEvent[]): readonly AttemptPart[] =>
    events.flatMap((event) => readPart(maskEvent(event, jobErrors)) ?? []);
  return {
    // Another release has other rules and wording.
    version: `${programVersion} ${jobErrors} ${recordRevision}`,
    eventNames: attemptEvents,
    spansOf: (events) =>
      [...Map.groupBy(partsOf(events), ({ job, nodeId }) => jobKey(job, nodeId))].map(
        ([key, parts]): JobSpan => [
          key,
          Math.min(...parts.map(startOf)) - attemptGapSeconds,
          Math.max(...parts.map(({ endedAt }) => endedAt)) + attemptGapSeconds,
        ],
      ),
    compose: (events) => groupAttempts(partsOf(events)).map(toRecord),
  };
}

/** The name under which the index lists all jobs of a user. */
export function userIndexName(user: string | null): string {
  return user === null ? "" : `\nuser ${user}`;
}

function toRecord(attempt: readonly AttemptPart[]): JobRecord<StoredJob> {
  const parts = finalParts(attempt);
  const job = composePastJob(parts, diagnoseJob);
  const namespace = job.id.split("/")[0];
  const pods = parts.flatMap((part) => part.pods ?? []).flatMap((pod) => [pod, `${namespace}/${pod}`]);
  return {
    key: jobKey(job, job.nodes[0] ?? ""),
    startedAt: Math.min(...attempt.map(startOf)),
    endedAt: job.endedAt,
    failed: job.failed === true,
    names: [
      ...new Set([...jobAliases(job), arrayIdOf(job) ?? "", userIndexName(jobUser(job)), ...pods]),
    ].filter((name) => name !== ""),
    nodes: job.nodes,
    events: attempt.flatMap(({ seqs }) => seqs),
    body: {
      job,
      lastSeenAt: Math.max(...parts.map(({ lastSeenAt }) => lastSeenAt)),
      meeting: parts.find(isDistributed)?.meeting,
      stoppedAs: stoppedStates.find((state) => parts.some(({ scheduler }) => scheduler?.state === state)),
      ...(parts.some(({ logs }) => logs.flat().some(({ rule }) => rule === "requeued")) && {
        isRequeued: true,
      }),
      ...((job.kind === "slurm" || job.kind === "kubernetes") &&
        parts.every(({ scheduler }) => scheduler === null) && { awaitsScheduler: true }),
      isLost: parts.every(({ nodeLoss }) => nodeLoss === "down"),
    },
  };
}

/** The stored index's filter, for records in memory. */
export function matchesJob(
  { endedAt, failed, names, nodes }: JobRecord<unknown>,
  filter: JobFilter,
): boolean {
  const isOn = (pattern: string): boolean =>
    nodes.some((node) => matchesGlob(pattern.toLowerCase(), node.toLowerCase()));
  return (
    endedAt >= filter.since &&
    endedAt < (filter.until ?? Number.POSITIVE_INFINITY) &&
    (filter.failed ?? failed) === failed &&
    (filter.name === undefined || names.includes(filter.name)) &&
    (filter.nodes?.some(isOn) ?? true)
  );
}
