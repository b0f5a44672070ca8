// core: pure
import {
  diagnoseJob,
  endedByTimeout,
  findInterruption,
  hasInvalidLoss,
  type Interruption,
  withEarlierFaultyNodes,
} from "@ringrift/diagnosis/internal";
import {
  type JobFilter,
  type JobProjection,
  type JobRecord,
  type JobSpan,
  maxPreceding,
} from "@ringrift/history/internal";
import { jobKey } from "@ringrift/jobs";
import {
  type AttemptPart,
  attemptEvents,
  attemptGapSeconds,
  composePastJob,
  finalHang,
  finalParts,
  groupAttempts,
  hangEvents,
  hasFailed,
  isDistributed,
  isHangOf,
  isTentative,
  type RecordedAttempt,
  type RecordedHang,
  readHang,
  readPart,
  requeueSafety,
  startOf,
  withRestarts,
} from "@ringrift/jobs/internal";
import type { ListedEvent, PastJob } from "@ringrift/protocol";
import {
  arrayIdOf,
  type JobErrorDetail,
  type JobHang,
  type JobOutcome,
  jobAliases,
  jobUser,
  maskEvent,
  matchesGlob,
} from "@ringrift/protocol/internal";

const stoppedStates = ["preempted", "cancelled"] as const;
/** Raise it when the records change between releases. */
const recordRevision = 11;

export interface StoredJob extends RecordedAttempt {
  /** When any of its ranks was last seen running. */
  readonly lastSeenAt: number;
  /** Where its ranks meet, if it spans nodes. */
  readonly meeting?: string | undefined;
  /** Set if the scheduler stopped it. */
  readonly stoppedAs?: (typeof stoppedStates)[number] | undefined;
  /** The scheduler's final state is missing, and may still change the verdict. */
  readonly awaitsScheduler?: true;
  /** Some of its ranks have no record. */
  readonly isPartial?: true;
  /** Its output shows that it finished training, and its script continued. */
  readonly hasFinished?: true;
  /** Set if it is a Slurm job whose failure may justify a restart. */
  readonly interruption?: Interruption & NonNullable<JobOutcome["requeue"]>;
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
    eventNames: [...attemptEvents, ...hangEvents],
    spansOf: (events) => {
      const periods = [
        ...partsOf(events).map((part) => ({ key: keyOf(part), from: startOf(part), to: part.endedAt })),
        ...hangsOf(events).map((hang) => ({ key: keyOf(hang), from: hang.since, to: hang.detectedAt })),
      ];
      return [...Map.groupBy(periods, ({ key }) => key)].map(
        ([key, own]): JobSpan => [
          key,
          Math.min(...own.map(({ from }) => from)) - attemptGapSeconds,
          Math.max(...own.map(({ to }) => to)) + attemptGapSeconds,
        ],
      );
    },
    compose: (events, preceding = []) => {
      const hangs = Map.groupBy(hangsOf(events), keyOf);
      const records = groupAttempts(partsOf(events)).map((attempt) =>
        toRecord(attempt, hangs.get(keyOf(attempt[0] as AttemptPart)) ?? []),
      );
      return chained(records, preceding);
    },
  };
}

/** The attempts that these events describe, by the time of their end. */
export function endedAttempts(events: readonly ListedEvent[]): readonly PastJob[] {
  const records = jobProjection("").compose(events);
  return records.map(({ body }) => body.job);
}

/** One job's records by the time of their end. `latest` is complete from its first record on, and is more recent. */
export function mergeRecords(some: readonly StoredJob[], latest: readonly StoredJob[]): readonly StoredJob[] {
  const identity = ({ job }: StoredJob): string => `${job.startedAt} ${job.endedAt} ${job.nodes[0]}`;
  const listed = new Set(latest.map(identity));
  const from = latest.length < maxPreceding ? Number.NEGATIVE_INFINITY : (latest[0]?.job.endedAt ?? 0);
  const earlier = some.filter((each) => each.job.endedAt <= from && !listed.has(identity(each)));
  return [...earlier.sort((a, b) => a.job.endedAt - b.job.endedAt), ...latest];
}

/** The name under which the index lists all jobs of a user. */
export function userIndexName(user: string | null): string {
  return user === null ? "" : `\nuser ${user}`;
}

type ListedHang = RecordedHang & Pick<ListedEvent, "seq">;

function hangsOf(events: readonly ListedEvent[]): readonly ListedHang[] {
  return events.flatMap((event) => {
    const hang = readHang(event);
    return hang === null ? [] : { ...hang, seq: event.seq };
  });
}

function keyOf({ job, nodeId }: Pick<JobOutcome, "job" | "nodeId">): string {
  return jobKey(job, nodeId);
}

/** Whether a program without steps, such as an evaluation, runs after the script's training has finished. */
export function followsTraining(previous: StoredJob | undefined, step: number | null): boolean {
  return previous?.hasFinished === true && step === null;
}

/** Passes the restart counts and the checkpoint from each attempt to the next. */
function chained(
  records: readonly JobRecord<StoredJob>[],
  preceding: readonly StoredJob[],
): readonly JobRecord<StoredJob>[] {
  const earlier = Map.groupBy(preceding, ({ job }) => jobKey(job, job.nodes[0] ?? ""));
  return records
    .toSorted((a, b) => a.endedAt - b.endedAt)
    .map((record) => {
      const before = earlier.get(record.key) ?? [];
      const attempt = withRestarts(record.body, before);
      const retried = attempt.job.restarts ? before.slice(-attempt.job.restarts).map(({ job }) => job) : [];
      const { interruption, ...rest } = { ...attempt, job: withEarlierFaultyNodes(attempt.job, retried) };
      const isSpared = interruption?.faultyNode && followsTraining(before.at(-1), attempt.job.step);
      const body = interruption === undefined || isSpared ? rest : { ...rest, interruption };
      earlier.set(record.key, [...before, body].slice(-maxPreceding));
      return { ...record, body };
    });
}

/** The one account of an attempt, which every list, page and notification shows. */
function describeAttempt(parts: readonly JobOutcome[], lastHang: JobHang | undefined): PastJob {
  const hang = hasFailed(parts) === false ? undefined : lastHang;
  // The job of a node that is only unreachable may still be running.
  const isOver = parts.some(({ nodeLoss, confirmedLoss }) => nodeLoss !== "down" || confirmedLoss);
  return composePastJob(parts, (ends) => diagnoseJob(ends, hang), {
    hungSince: isOver ? hang?.since : undefined,
    hasInvalidLoss: parts.some(hasInvalidLoss),
  });
}

function toRecord(attempt: readonly AttemptPart[], hangsOfJob: readonly ListedHang[]): JobRecord<StoredJob> {
  const parts = finalParts(attempt);
  const hangs = hangsOfJob.filter((hang) => isHangOf(parts, hang));
  const open = finalHang(parts, hangs);
  const hang = open && isTentative(open) && !endedByTimeout(parts, open) ? undefined : open;
  const job = describeAttempt(parts, hang);
  const interruption = job.kind === "slurm" && job.failed && findInterruption(parts, hang);
  const isRequeued = parts.some(
    (part) => part.isRequeued || part.logs.flat().some(({ rule }) => rule === "requeued"),
  );
  const leftAllocation = isRequeued || parts.some(({ scheduler }) => scheduler !== null);
  const ranks = parts.reduce((sum, part) => sum + part.ranks, 0);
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
    events: [...attempt.flatMap(({ seqs }) => seqs), ...hangs.map(({ seq }) => seq)],
    body: {
      job: isRequeued ? { ...job, isRequeued } : job,
      lastSeenAt: Math.max(...parts.map(({ lastSeenAt }) => lastSeenAt)),
      meeting: parts.find(isDistributed)?.meeting,
      stoppedAs: stoppedStates.find((state) => parts.some(({ scheduler }) => scheduler?.state === state)),
      ...((job.kind === "slurm" || job.kind === "kubernetes") &&
        parts.every(({ scheduler }) => scheduler === null) && { awaitsScheduler: true }),
      ...(parts.some(({ world }) => isDistributed({ world, ranks })) && { isPartial: true }),
      ...(interruption && { interruption: { ...interruption, ...requeueSafety(parts) } }),
      ...(!leftAllocation && parts.some(({ hasFinished }) => hasFinished) && { hasFinished: true }),
      command: parts.find(({ command }) => command)?.command,
      leftAllocation,
      isLost: parts.every(({ nodeLoss }) => nodeLoss === "down"),
    },
  };
}

/** The stored index's filter, for records in memory. */
export function jobMatcher(filter: JobFilter): (record: JobRecord<unknown>) => boolean {
  const wanted = new Set(filter.nodes?.map((node) => node.toLowerCase()));
  const globs = [...wanted].filter((node) => node.includes("*"));
  const isWanted = (node: string): boolean =>
    wanted.has(node) || globs.some((glob) => matchesGlob(glob, node));
  return ({ endedAt, failed, names, nodes }) =>
    endedAt >= filter.since &&
    endedAt < (filter.until ?? Number.POSITIVE_INFINITY) &&
    (filter.failed ?? failed) === failed &&
    (filter.name === undefined || names.includes(filter.name)) &&
    (filter.nodes === undefined || nodes.some((node) => isWanted(node.toLowerCase())));
}
