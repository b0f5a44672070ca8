import { hostTrees } from "@ringrift/probe-kit/internal";
import type { NodeRun, RememberedRank } from "@ringrift/protocol";
import type { LogProgress } from "@ringrift/protocol/internal";
import type { JobOutputs } from "../output/job-outputs.ts";
import type { RankFile } from "../output/rank-file.ts";
import { within } from "../owners/memory-text.ts";
import { isSameProcess, isSameRun, type KnownRank } from "../ranks/known-rank.ts";
import { attemptKey } from "../ranks/run-end.ts";
import { readKinship } from "./kinship.ts";
import { LogFollower } from "./log-follower.ts";
import { isMiddleRank, printingRanks } from "./printing-ranks.ts";
import { createTrainerCheck } from "./trainer-script.ts";

/** Every second call of an agent, which looks at its ranks every 5 s. */
const pollSeconds = 8;
const maxBytesPerFile = 128 * 1024;
const maxBytesPerPoll = 512 * 1024;
const maxFilesPerRank = 4;
/** A slower read appears in the next report. */
const defaultPatienceMs = 250;
/** Processes can form their group after they have opened a GPU. */
const regroupSeconds = 60;

/** Follows the output of the jobs that do not report their loss. */
export interface LogWatch {
  poll(known: readonly KnownRank[], now: number): Promise<void>;
  /** Adds `log`, or the reason why there is none. */
  withLog(run: NodeRun): NodeRun;
  /** The final progress of ranks that have exited. Call it before their files are released. */
  finish(group: readonly KnownRank[]): Promise<LogProgress | null>;
  remembered(rank: KnownRank): RememberedRank["log"];
}

interface Source {
  readonly rank: KnownRank;
  readonly follower: LogFollower;
}

interface Training {
  /** Those that were running when the sources were chosen. */
  readonly ranks: readonly KnownRank[];
  readonly chosenAt: number;
  /** Empty if the ranks may be independent trainings. */
  readonly sources: readonly Source[];
}

export interface LogWatchOptions {
  readonly hostRoot: string;
  readonly nowSeconds: () => number;
  readonly before?: readonly RememberedRank[];
  /** How long a poll waits for its reads. */
  readonly patienceMs?: number;
}

export function createLogWatch(
  outputs: JobOutputs,
  { hostRoot, nowSeconds, before = [], patienceMs = defaultPatienceMs }: LogWatchOptions,
): LogWatch {
  const { procRoot } = hostTrees(hostRoot);
  const isTrainer = createTrainerCheck(procRoot, outputs.readFile);
  /** By attempt. */
  const trainings = new Map<string, Training>();
  let sourcesByPid: ReadonlyMap<number, Source> = new Map();
  let polledAt = 0;
  let attempts: readonly (readonly [string, readonly KnownRank[]])[] = [];

  function sourceOf(rank: KnownRank, startsAtEnd: boolean): Source {
    const checkpoints = before.find((one) => isSameProcess(one, rank))?.log?.checkpoints ?? [];
    return {
      rank,
      follower: new LogFollower({
        nowSeconds,
        startedAt: rank.startedAt ?? 0,
        checkpoints,
        startsAtEnd,
        isTrainer: () => isTrainer(rank),
      }),
    };
  }

  function nextTraining(old: Training | undefined, ranks: readonly KnownRank[], now: number): Training {
    const isKnown = (rank: KnownRank): boolean => old !== undefined && includes(old.ranks, rank);
    const isUndecided = old?.sources.length === 0 && now - old.chosenAt >= regroupSeconds;
    if (old !== undefined && !isUndecided && ranks.every(isKnown)) return old;
    const sources = printingRanks(ranks, ({ pid }) => readKinship(procRoot, pid)).map(
      (rank) => old?.sources.find((one) => isSameProcess(one.rank, rank)) ?? sourceOf(rank, isKnown(rank)),
    );
    return { ranks, chosenAt: now, sources };
  }

  /** A file that other nodes can see is left to the nodes of the first and the last rank. */
  function filesOf(rank: KnownRank): readonly RankFile[] {
    return outputs
      .filesOf(rank)
      .filter((file) => !isMiddleRank(rank) || file.isOnlyHere)
      .slice(0, maxFilesPerRank);
  }

  /** The sources with their files, unless an earlier source has all of them. */
  function readable({ sources }: Training): readonly (Source & { readonly files: readonly RankFile[] })[] {
    const paths = new Set<string>();
    return sources.flatMap((source) => {
      const files = filesOf(source.rank);
      const { size } = paths;
      for (const { path } of files) paths.add(path);
      return paths.size > size ? { ...source, files } : [];
    });
  }

  function logOf(training: Training | undefined): LogProgress | null {
    const logs =
      training === undefined ? [] : readable(training).flatMap(({ follower }) => follower.log ?? []);
    // If the tasks of a sweep pass for one training, one that has stopped must not hide the other.
    const newest = Math.max(...logs.map(({ stepAt }) => stepAt ?? 0));
    const current = logs.filter(
      ({ stepAt, intervalSeconds }) =>
        newest - (stepAt ?? newest) <= pollSeconds + (intervalSeconds ?? Infinity),
    );
    return (
      logs.find(({ loss }) => typeof loss === "string") ??
      current.find(({ loss, unconfirmedLoss }) => (loss ?? unconfirmedLoss) !== undefined) ??
      current[0] ??
      null
    );
  }

  function noLogReason(training: Training): NodeRun["noLogReason"] {
    const sources = readable(training);
    if (sources.length > 0) return sources.some((one) => one.follower.hasOpenFile) ? "no_step" : "unreadable";
    if (training.sources.every(({ rank }) => isMiddleRank(rank))) return undefined;
    return training.sources.some(({ rank }) => outputs.filesOf(rank, true).length > 0) ? "shared" : "no_file";
  }

  return {
    async poll(known, now) {
      if (known.length + attempts.length === 0) return;
      const isDue = now - polledAt >= pollSeconds;
      if (isDue) polledAt = now;
      const groups = Map.groupBy(known, attemptKey);
      attempts = [...groups];
      for (const key of trainings.keys()) if (!groups.has(key)) trainings.delete(key);
      const due = attempts.flatMap(([key, group]) => {
        const running = group.filter(isRunning);
        if (reportsLoss(group)) trainings.delete(key);
        // What follows the exit may be another attempt's output.
        if (reportsLoss(group) || running.length === 0) return [];
        const old = trainings.get(key);
        const training = nextTraining(old, running, now);
        trainings.set(key, training);
        return isDue || training !== old ? readable(training) : [];
      });
      sourcesByPid = new Map(
        [...trainings.values()].flatMap(({ sources }) => sources.map((one) => [one.rank.pid, one])),
      );
      if (due.length === 0) return;
      const fileCount = due.reduce((sum, { files }) => sum + files.length, 0);
      const maxBytes = Math.min(maxBytesPerFile, Math.floor(maxBytesPerPoll / fileCount));
      await within(patienceMs, Promise.all(due.map(({ follower, files }) => follower.poll(files, maxBytes))));
    },
    withLog(run) {
      const [own, other] = attempts.filter(
        ([, [rank]]) => rank !== undefined && isSameRun(rank, { owner: run }),
      );
      const training = own && trainings.get(own[0]);
      if (training === undefined) return run;
      if (run.ranks.some(({ progress }) => progress !== null))
        return other === undefined ? withLoss(run, logOf(training)) : run;
      if (other !== undefined || training.sources.length === 0) return { ...run, noLogReason: "independent" };
      const log = logOf(training);
      return log === null ? { ...run, noLogReason: noLogReason(training) } : { ...run, log };
    },
    async finish(group) {
      if (reportsLoss(group)) return null;
      const training =
        [...trainings.values()].find(({ ranks }) => ranks.some((rank) => includes(group, rank))) ??
        nextTraining(undefined, group, nowSeconds());
      const exitedAt = Math.max(...group.map(({ processAt }) => processAt));
      await Promise.all(
        readable(training).map(({ follower, files }) => follower.finish(files, maxBytesPerFile, exitedAt)),
      );
      return logOf(training);
    },
    remembered(rank) {
      const source = sourcesByPid.get(rank.pid);
      if (source === undefined || !isSameProcess(source.rank, rank)) return undefined;
      const { checkpoint, validCheckpoint } = source.follower.log ?? {};
      return {
        starts: filesOf(rank).flatMap((file) => file.knownStart() ?? []),
        checkpoints: [validCheckpoint, checkpoint].flatMap((one) => one ?? []),
      };
    },
  };
}

/** Only the loss, because the ranks report their steps more exactly. */
function withLoss(run: NodeRun, log: LogProgress | null): NodeRun {
  const unknown = {
    step: null,
    stepAt: null,
    advanced: 0,
    stepSeconds: null,
    intervalSeconds: null,
    pausedUntil: null,
  };
  return log === null ? run : { ...run, log: { ...log, ...unknown } };
}

function isRunning({ process }: KnownRank): boolean {
  return process !== "ended";
}

function includes(ranks: readonly KnownRank[], rank: KnownRank): boolean {
  return ranks.some((one) => isSameProcess(one, rank));
}

function reportsLoss(group: readonly KnownRank[]): boolean {
  return group.some(({ status }) => status?.progress?.loss != null);
}
