// core: pure

import type { JobOwner, NodeHealth, NodeRun } from "@ringrift/protocol";
import {
  cachedByIdentity,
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
import { isComputing } from "./runs/motion-by-gpus.ts";
import { isProgressing } from "./runs/motion-by-steps.ts";
import { isAlive, type JobRun, type PlacedRank } from "./runs/placed-rank.ts";
import { valuesOf } from "./runs/values-of.ts";

/** An agent reports each run at least 4 times per minute. */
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

/** The fields of a node that the evaluation of its jobs reads. */
export type RunNode = Pick<NodeHealth, "id" | "runs" | "endedRuns" | "gpus" | "role" | "retired">;

/** A job on one of its nodes. */
interface Part {
  readonly node: RunNode;
  readonly run: NodeRun;
}

/** Running jobs by key. */
export type RunningJobs = Pick<ReadonlyMap<string, RunningJob>, "get">;

/** The reports of running jobs, grouped by job. A job is evaluated when it is read. */
export class ReportedJobs implements RunningJobs {
  readonly #running = new Map<string, Part[]>();
  readonly #ended = new Map<string, Part[]>();
  readonly #now: number;

  /** @param ids Only the jobs with these IDs. */
  constructor(nodes: Iterable<RunNode>, now: number, ids?: ReadonlySet<string>) {
    const active = [...nodes].filter(({ retired }) => retired === null);
    const requeued = requeuedRuns(active);
    const add = (byJob: Map<string, Part[]>, node: RunNode, run: NodeRun): void => {
      if (ids?.has(run.id) === false) return;
      const key = jobKey(run, node.id);
      if (byJob.get(key)?.push({ node, run }) === undefined) byJob.set(key, [{ node, run }]);
    };
    for (const node of active) {
      for (const run of node.runs) if (!requeued.has(run)) add(this.#running, node, run);
      for (const run of node.endedRuns ?? []) add(this.#ended, node, run);
    }
    this.#now = now;
  }

  keys(): string[] {
    return [...this.#running.keys()];
  }

  /** The jobs that can have a fault. The leader needs them every second, and most jobs are making progress. */
  keysAtRisk(isSlow: (key: string) => boolean = () => false): string[] {
    const isHealthy = ({ run }: Part): boolean =>
      typeof run.log?.loss !== "string" &&
      run.ranks.every((rank) => isProgressing(rank, this.#now) || isComputing(rank));
    return this.keys().filter(
      (key) => this.#ended.has(key) || isSlow(key) || !this.#running.get(key)?.every(isHealthy),
    );
  }

  get(key: string): RunningJob | undefined {
    const parts = this.#running.get(key);
    return parts && joined(parts, this.#ended.get(key) ?? [], this.#now);
  }
}

/** Every job with ranks, by its key. */
export function runningJobs(nodes: Iterable<RunNode>, now: number): ReadonlyMap<string, RunningJob> {
  const jobs = new ReportedJobs(nodes, now);
  return new Map(jobs.keys().map((key) => [key, jobs.get(key) as RunningJob]));
}

/** @param ended Its parts that have ended on their nodes. */
function joined(parts: readonly Part[], ended: readonly Part[], now: number): RunningJob {
  const runs = parts.map(({ run }) => run);
  const [first] = runs as [NodeRun];
  const { kind } = first;
  const isOfPods = kind === "kubernetes";
  const seen = parts.map((part) => ({ run: part.run, ranks: placedRanks(part, now) }));
  const present = isOfPods ? withoutFormerPods(seen) : seen;
  const worlds = valuesOf(present, ({ run }) => run.world);
  const starts = valuesOf(present, ({ run }) => run.startedAt);
  const world = worlds.length === 0 ? null : Math.max(...worlds);
  const meeting = present.find(({ run }) => run.meeting !== undefined)?.run.meeting;
  // One user may have several runs, each with the same numbers.
  const isOwn = ({ run }: Part): boolean =>
    run.world === world && (kind !== "user" || run.meeting === meeting);
  const gone = new Map<PlacedRank, Part>(
    ended
      .filter(isOwn)
      .flatMap((part) => placedRanks(part, now).map((rank) => [{ ...rank, isHeard: true }, part] as const)),
  );
  const all = ([] as PlacedRank[]).concat(...seen.map(({ ranks }) => ranks), [...gone.keys()]);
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
    ras: valuesOf(parts, ({ node, run }) => run.ras && { node: node.id, ...run.ras }),
    logs: valuesOf(present, ({ run: { log }, ranks }) => {
      const writer = log && ranks.find(isAlive);
      return writer && { node: writer.node, ...log };
    }),
  };
  // Ranks that exited before the others started can be those of an earlier attempt, on other nodes.
  const exited = [
    ...new Set(valuesOf(ranks, (rank) => (rank.processAt >= (run.startedAt ?? 0) ? gone.get(rank) : null))),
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
    const starts = valuesOf(ranks, ({ startedAt }) => startedAt);
    return { ranks, run: starts.length === 0 ? part.run : { ...part.run, startedAt: Math.min(...starts) } };
  });
}

/** Whether two pods have ranks with the same number, as those of a sweep or of one Ray cluster have. */
function hasTwins(ranks: readonly PlacedRank[]): boolean {
  return [...Map.groupBy(ranks, ({ rank }) => rank)].some(
    ([number, own]) => number !== null && own.some(({ pod }) => pod !== own[0]?.pod),
  );
}

/** Each job on a node needs them. */
const numbersOf = cachedByIdentity(gpuNumbers);

/** A spread takes several times as long, and its varying shapes slow down all later code. */
function placedRanks({ node, run }: Part, now: number): PlacedRank[] {
  const numbers = numbersOf(node.gpus ?? []);
  return run.ranks.map(
    (rank): Required<PlacedRank> => ({
      pid: rank.pid,
      rank: rank.rank,
      gpu: rank.gpu,
      process: rank.process,
      processAt: rank.processAt,
      end: rank.end,
      load: rank.load,
      thread: rank.thread,
      progress: rank.progress,
      startedAt: rank.startedAt,
      pod: rank.pod,
      otherGpus: rank.otherGpus,
      gpuStop: rank.gpuStop,
      hasRetries: rank.hasRetries,
      isStarting: rank.isStarting,
      opensLoader: rank.opensLoader,
      hasJoined: rank.hasJoined,
      isInteractive: rank.isInteractive,
      work: rank.work,
      stops: rank.stops,
      stack: rank.stack,
      resources: rank.resources,
      allowsRas: rank.allowsRas,
      rasPort: rank.rasPort,
      innerPid: rank.innerPid,
      node: node.id,
      gpuIndex: numbers.get(rank.gpu ?? "") ?? null,
      isHeard: now - run.seenAt <= heardSeconds,
      seenAt: run.seenAt,
    }),
  );
}

function byRank(a: PlacedRank, b: PlacedRank): number {
  const last = Number.MAX_SAFE_INTEGER;
  // The order of letters is costly, and few ranks have the same number.
  return (a.rank ?? last) - (b.rank ?? last) || a.node.localeCompare(b.node, "en") || a.pid - b.pid;
}
