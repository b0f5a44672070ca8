// core: pure

import type { JobOwner, NodeHealth, NodeRun } from "@ringrift/protocol";
import {
  gpuNumbers,
  type JobSlowdown,
  jobOwnerOf,
  noLogReasons,
  type RequeueRecord,
} from "@ringrift/protocol/internal";
import { jobKey } from "./job-key.ts";
import { presentRanks } from "./present-ranks.ts";
import { requeuedRuns } from "./requeued-runs.ts";
import { type JobRequeue, jobRequeue } from "./runs/job-requeue.ts";
import { type JudgedRun, judgeRun } from "./runs/judge-run.ts";
import { isProgressing } from "./runs/motion-by-steps.ts";
import type { JobRun, PlacedRank } from "./runs/placed-rank.ts";

/** An agent looks every few seconds, and reports a run at least four times a minute. */
const heardSeconds = 45;

/** A job whose ranks are known, on all its nodes. */
export interface RunningJob {
  readonly owner: JobOwner;
  readonly command: string;
  readonly nodes: readonly string[];
  readonly run: JobRun;
  readonly judged: JudgedRun;
  /** Slurm jobs only. */
  readonly requeue?: JobRequeue;
  /** @internal The nodes whose ranks have all exited, and that `requeue` still describes. */
  readonly exitedNodes?: readonly string[];
  /** @internal The current decision about its automatic restart. */
  readonly decision?: RequeueRecord | undefined;
  /** @internal */
  readonly slowdown?: JobSlowdown;
  /** @internal When its last slowdown ended with a return to the usual speed. */
  readonly recoveredAt?: number | null;
}

/** What the judgement needs to know of a node. */
export type RunNode = Pick<NodeHealth, "id" | "runs" | "endedRuns" | "gpus" | "role" | "retired">;

/** A job on one of its nodes. */
interface Part {
  readonly node: RunNode;
  readonly run: NodeRun;
}

/** Every job with ranks, by its key. */
export function runningJobs(nodes: Iterable<RunNode>, now: number): ReadonlyMap<string, RunningJob> {
  return judgedJobs(nodes, now, () => false);
}

/** The running jobs that can have a fault. The leader asks every second, and most jobs are making progress. */
export function jobsAtRisk(
  nodes: Iterable<RunNode>,
  now: number,
  isSlow: (key: string) => boolean = () => false,
): ReadonlyMap<string, RunningJob> {
  return judgedJobs(
    nodes,
    now,
    ({ run }, key) =>
      !isSlow(key) &&
      typeof run.log?.loss !== "string" &&
      run.ranks.every((rank) => isProgressing(rank, now)),
  );
}

/** Omits a job if `isOmitted` holds for all of its parts. */
function judgedJobs(
  nodes: Iterable<RunNode>,
  now: number,
  isOmitted: (part: Part, key: string) => boolean,
): ReadonlyMap<string, RunningJob> {
  const counting = [...nodes].filter(({ retired }) => retired === null);
  const byJob = (runsOf: (node: RunNode) => readonly NodeRun[]): ReadonlyMap<string, readonly Part[]> =>
    Map.groupBy(
      counting.flatMap((node) => runsOf(node).map((run) => ({ node, run }))),
      ({ node, run }) => jobKey(run, node.id),
    );
  const requeued = requeuedRuns(counting);
  const ended = byJob(({ endedRuns = [] }) => endedRuns);
  return new Map(
    [...byJob(({ runs }) => (requeued.size === 0 ? runs : runs.filter((run) => !requeued.has(run))))]
      .filter(([key, parts]) => ended.has(key) || !parts.every((part) => isOmitted(part, key)))
      .map(([key, parts]) => [key, joined(parts, ended.get(key) ?? [], now)]),
  );
}

/** @param ended Its parts that have ended on their nodes. */
function joined(parts: readonly Part[], ended: readonly Part[], now: number): RunningJob {
  const runs = parts.map(({ run }) => run);
  const [first] = runs as [NodeRun];
  const { kind } = first;
  const isOfPods = kind === "kubernetes";
  const seen = parts.map((part) => ({ run: part.run, ranks: placed(now)(part) }));
  const present = isOfPods ? withoutFormerPods(seen) : seen;
  const worlds = present.flatMap(({ run }) => run.world ?? []);
  const starts = present.flatMap(({ run }) => run.startedAt ?? []);
  const world = worlds.length === 0 ? null : Math.max(...worlds);
  const meeting = present.find(({ run }) => run.meeting !== undefined)?.run.meeting;
  // One user may have several runs, each with the same numbers.
  const isOwn = ({ run }: Part): boolean =>
    run.world === world && (kind !== "user" || run.meeting === meeting);
  const gone = new Map<PlacedRank, Part>(
    ended
      .filter(isOwn)
      .flatMap((part) => placed(now)(part).map((rank) => [{ ...rank, isHeard: true }, part] as const)),
  );
  const all = [...seen.flatMap(({ ranks }) => ranks), ...gone.keys()];
  const ranks = presentRanks(all, (rank) => isOfPods || gone.has(rank), isOfPods ? world : null);
  const run: JobRun = {
    world,
    startedAt: starts.length === 0 ? null : Math.min(...starts),
    ranks: ranks.toSorted(byRank),
    // Processes of one user, or of a container, may have nothing to do with one another.
    isOneRun: world === null ? kind === "slurm" : world > 1 && !(isOfPods && hasTwins(ranks)),
    kind,
    meeting,
    noLogReason: noLogReasons.find((reason) => present.some(({ run }) => run.noLogReason === reason)),
    ras: parts.flatMap(({ node, run }) => (run.ras ? { ...run.ras, node: node.id } : [])),
    logs: present.flatMap(({ run: { log }, ranks }) => {
      const writer = log && ranks.find(({ process, isHeard }) => process !== "ended" && isHeard);
      return writer ? { ...log, node: writer.node } : [];
    }),
  };
  // Ranks that exited before the others started can be those of an earlier attempt, on other nodes.
  const exited = [
    ...new Set(ranks.flatMap((rank) => (rank.processAt >= (run.startedAt ?? 0) && gone.get(rank)) || [])),
  ].filter((part) => part.run.requeue !== undefined);
  return {
    owner: jobOwnerOf(runs.find(({ name }) => name !== "") ?? first),
    command: runs.find(({ command }) => command !== "")?.command ?? "",
    nodes: parts.map(({ node }) => node.id),
    run,
    judged: judgeRun(run, now),
    ...(kind === "slurm" && { requeue: jobRequeue([...runs, ...exited.map((part) => part.run)]) }),
    ...(exited.length > 0 && { exitedNodes: exited.map(({ node }) => node.id) }),
  };
}

interface PlacedPart {
  readonly run: NodeRun;
  readonly ranks: readonly PlacedRank[];
}

/** A job that was created again has its size and its start from its new pods. */
function withoutFormerPods(parts: readonly PlacedPart[]): readonly PlacedPart[] {
  const all = parts.flatMap(({ ranks }) => ranks);
  const present = new Set(presentRanks(all, () => true));
  return parts.flatMap((part) => {
    const ranks = part.ranks.filter((rank) => present.has(rank));
    if (ranks.length === part.ranks.length) return part;
    if (ranks.length === 0) return [];
    const starts = ranks.flatMap(({ startedAt }) => startedAt ?? []);
    return { ranks, run: starts.length === 0 ? part.run : { ...part.run, startedAt: Math.min(...starts) } };
  });
}

/** Whether two pods have ranks with the same number, as those of a sweep or of one Ray cluster have. */
function hasTwins(ranks: readonly PlacedRank[]): boolean {
  return [...Map.groupBy(ranks, ({ rank }) => rank)].some(
    ([number, own]) => number !== null && own.some(({ pod }) => pod !== own[0]?.pod),
  );
}

const placed =
  (now: number) =>
  ({ node, run }: Part): PlacedRank[] => {
    const isHeard = now - run.seenAt <= heardSeconds;
    const numbers = gpuNumbers(node.gpus ?? []);
    const indexOf = (busId: string | null): number | null => numbers.get(busId ?? "") ?? null;
    return run.ranks.map((rank) => ({
      ...rank,
      node: node.id,
      gpuIndex: indexOf(rank.gpu),
      isHeard,
      seenAt: run.seenAt,
    }));
  };

function byRank(a: PlacedRank, b: PlacedRank): number {
  const last = Number.MAX_SAFE_INTEGER;
  // The order of letters is costly, and few ranks have the same number.
  return (a.rank ?? last) - (b.rank ?? last) || a.node.localeCompare(b.node, "en") || a.pid - b.pid;
}
