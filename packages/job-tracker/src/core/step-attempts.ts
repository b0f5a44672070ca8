// core: pure
import { withoutRecoveredNodes } from "@ringrift/diagnosis/internal";
import { maxPreceding } from "@ringrift/history/internal";
import { restartedAttempt } from "@ringrift/jobs/internal";
import type { StoredJob } from "../history/job-records.ts";
import {
  type Attempt,
  clockSlackSeconds,
  type EndedAttempt,
  isOpen,
  type JobFacts,
  type LiveAttempt,
  startedAfter,
  type TrackedJob,
} from "./attempt.ts";
import { hangVerdict } from "./hang-verdict.ts";
import { type LaterLaunch, restartStatus } from "./restart-status.ts";

/** The nodes of a job start their ranks within this time. */
const launchSeconds = 60;

export const untracked: TrackedJob = { ended: [], live: undefined, unrecorded: undefined, lastNumber: 0 };

type Earlier = Pick<Attempt, "id" | "startedAt"> & { readonly record?: StoredJob };

/** Derives a job's attempts. Only their IDs and the verdict of a hang carry over from the previous step. */
export function stepAttempts(before: TrackedJob, facts: JobFacts): TrackedJob {
  let { lastNumber } = before;
  const newId = (): string => `${facts.owner.kind}:${facts.owner.id}#${++lastNumber}`;
  const records = facts.records.filter((record) => !isOpen(record, facts));
  const unclaimed = new Set<Earlier>([...before.ended, before.unrecorded ?? [], before.live ?? []].flat());
  const launch = liveLaunch(facts);
  const launches = [...records.map(({ job, command }) => ({ ...job, command })), ...(launch ? [launch] : [])];
  // A node that only a job's output has blamed never had a fault that could clear.
  const hasRecovered = (node: string): boolean =>
    records.some(({ job, interruption }) => interruption && job.diagnosis?.node === node) &&
    facts.faultsOf(node).every(({ severity }) => severity === "info");
  const ended = records.map((record, index): EndedAttempt => {
    const { startedAt } = record.job;
    const verdict = withoutRecoveredNodes(record.job, hasRecovered);
    const attempt = { id: claimId(unclaimed, record) ?? newId(), startedAt, record };
    const later = launches.slice(index + 1, index + 1 + maxPreceding);
    const restart = restartStatus(attempt, later, facts);
    return { ...attempt, ...restart, phase: "ended", verdict, isLatest: later.length === 0 };
  });
  const previous = before.live && unclaimed.has(before.live) ? before.live : undefined;
  const same = previous && launch && !startedAfter(launch, previous.lastStartAt) ? previous : undefined;
  const live = launch && liveAttempt(same ?? { id: newId(), verdict: null }, launch, records.length, facts);
  const awaited = before.unrecorded && unclaimed.has(before.unrecorded) ? before.unrecorded : undefined;
  const unrecorded = previous && !same ? { id: previous.id, startedAt: previous.startedAt } : awaited;
  return { ended, live, unrecorded, lastNumber };
}

/** Takes the ID of the earlier attempt that the record describes. */
function claimId(unclaimed: Set<Earlier>, { job }: StoredJob): string | undefined {
  const distance = ({ startedAt }: Earlier): number => Math.abs((startedAt ?? 0) - (job.startedAt ?? 0));
  let nearest: Earlier | undefined;
  for (const each of unclaimed) {
    if ((each.startedAt ?? 0) > job.endedAt + clockSlackSeconds) break;
    const overlaps = (each.record?.job.endedAt ?? job.endedAt) >= (job.startedAt ?? 0);
    if (overlaps && distance(each) < (nearest ? distance(nearest) : launchSeconds)) nearest = each;
    if (nearest && distance(nearest) === 0) break;
  }
  if (nearest) unclaimed.delete(nearest);
  return nearest?.id;
}

type LiveLaunch = LaterLaunch & Pick<LiveAttempt, "lastStartAt"> & { readonly hasRanks: boolean };

/** Ranks that are alive outweigh the last report of an unreachable node, and the slower GPU check. */
function liveLaunch({ parts, running, records, aheadSeconds }: JobFacts): LiveLaunch | undefined {
  const alive = running?.run.ranks.filter(({ process, isHeard }) => process !== "ended" && isHeard) ?? [];
  // The last report of a crashed node stays current for a while after the attempt has ended on the others.
  const recordedUntil = (records.at(-1)?.lastSeenAt ?? Number.NEGATIVE_INFINITY) - aheadSeconds;
  if (parts.length === 0 && alive.every(({ startedAt = 0 }) => startedAt < recordedUntil)) return undefined;
  const starts = (alive.length > 0 ? alive : parts).flatMap(
    ({ startedAt = running?.run.startedAt }) => startedAt ?? [],
  );
  return {
    startedAt: starts.length === 0 ? null : Math.min(...starts) + aheadSeconds,
    lastStartAt: Math.max(0, ...starts) + aheadSeconds,
    nodes: parts.map(({ node }) => node),
    command: running?.command,
    hasRanks: alive.length > 0,
  };
}

function liveAttempt(
  before: Pick<LiveAttempt, "id" | "verdict">,
  launch: LiveLaunch,
  endedCount: number,
  facts: JobFacts,
): LiveAttempt {
  const { running, records, now } = facts;
  const verdict = running ? hangVerdict(before.verdict, running, now) : null;
  const restart = restartStatus(launch, [], facts);
  const isEnding = endedCount < records.length || (running !== undefined && !launch.hasRanks);
  return {
    ...restart,
    id: before.id,
    phase: verdict ? "hung" : isEnding ? "ending" : "running",
    startedAt: launch.startedAt,
    lastStartAt: launch.lastStartAt,
    verdict,
    retried: restartedAttempt(records, launch),
    running: running && {
      ...running,
      judged: {
        ...running.judged,
        ...(verdict && { heldUpBy: verdict.heldUpBy, evidence: verdict.evidence }),
      },
      decision: restart.decision,
    },
  };
}
