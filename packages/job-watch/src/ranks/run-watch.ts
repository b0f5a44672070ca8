import { hostTrees, type OomKill, readMonotonicSeconds } from "@ringrift/probe-kit/internal";
import type {
  CheckReport,
  GpuError,
  GpuStatus,
  NodeJob,
  NodeRun,
  OpenFault,
  RememberedRank,
} from "@ringrift/protocol";
import { createExitWatch, type Exits, type ExitWatchOptions } from "../ends/exit-watch.ts";
import { readRecord } from "../owners/process-owners.ts";
import { nextClockOffset } from "./clock-offset.ts";
import { endedParts } from "./ended-parts.ts";
import { samplesOf } from "./gpu-samples.ts";
import { isSameProcess, type KnownRank, recalledRank } from "./known-rank.ts";
import { missedRanks } from "./missed-ranks.ts";
import { observeRanks, toNodeRuns, withoutReplaced } from "./next-ranks.ts";
import { createRankReader } from "./rank-reader.ts";
import { createRequeueWatch } from "./requeue-watch.ts";
import { isTraining, takeEndedRuns } from "./run-end.ts";
import { openStatusDirectory } from "./status-directory.ts";
import { createStatusFiles, lastStatus } from "./status-files.ts";

export interface RunWatchOptions extends ExitWatchOptions {
  /** Where ranks keep their status files, as the host names it. It is made where that is possible. */
  readonly folder: string;
  /** The ranks that ran when the agent last ended. */
  readonly before: readonly RememberedRank[];
  /** What `rememberedEnds` gave then. */
  readonly endedBefore?: readonly NodeRun[] | undefined;
  /** Called if other users can list the directory, or the agent cannot. */
  readonly warn?: (message: string) => void;
}

/** What the checks know of the host. */
interface HostFacts {
  readonly gpus: readonly GpuStatus[];
  readonly jobs: readonly NodeJob[];
  readonly faults: readonly OpenFault[];
  readonly checks?: readonly CheckReport[];
  readonly gpuErrors?: readonly GpuError[];
  readonly oomKills?: readonly OomKill[];
}

export interface RunWatch {
  /** Reads all ranks again. It starts programs only for a job's output and to query Slurm. */
  look(
    facts: HostFacts,
    signal: AbortSignal,
  ): Promise<{ runs: readonly NodeRun[]; endedRuns: readonly NodeRun[] } & Exits>;
  /** Notices jobs that are starting, so that a crash before they use a GPU is recorded too. Call it every second. */
  findLaunches(signal: AbortSignal): Promise<void>;
  /** Whether a job has just started whose output will be followed once a GPU check lists it. */
  hasStartingJob(): boolean;
  remembered(): readonly RememberedRank[];
  /** The ranks that have ended, and for which others may wait. */
  rememberedEnds(): readonly NodeRun[];
}

/** A PID is not reused within this time. */
const recentKillSeconds = 600;

/** Watches the training runs of a host, rank by rank. */
export function createRunWatch(options: RunWatchOptions): RunWatch {
  const { hostRoot, nowSeconds } = options;
  const { procRoot } = hostTrees(hostRoot);
  const folder = openStatusDirectory(hostRoot, options.folder, options.warn ?? (() => undefined));
  const readStatusFiles = createStatusFiles(folder, procRoot);
  const readRanks = createRankReader(hostRoot, options.jobOfPod);
  const exits = createExitWatch(options);
  const withRequeue = createRequeueWatch(nowSeconds);
  let known: readonly KnownRank[] = options.before.map((rank) => recalledRank(rank, nowSeconds()));

  let clockOffset: number | null = null;
  let parts = options.endedBefore ?? [];
  /** The processes with a file whose job was read. Another one may have ended just before that. */
  let owned: ReadonlySet<number> = new Set();

  return {
    findLaunches: (signal) => exits.findLaunches(known, signal),
    hasStartingJob: exits.hasStartingJob,
    async look({ gpus, jobs, faults, checks = [], gpuErrors = [], oomKills = [] }, signal) {
      const [monotonicBefore, now, monotonicAfter] = [
        readMonotonicSeconds(),
        nowSeconds(),
        readMonotonicSeconds(),
      ];
      clockOffset = nextClockOffset(clockOffset, { monotonicBefore, now, monotonicAfter });
      const files = readStatusFiles(clockOffset, now);
      const bootedAt = now - Number.parseFloat(readRecord(`${procRoot}/uptime`));
      // A process that has begun another program has an older file too.
      const live = files
        .filter(({ goneAt }) => goneAt === null)
        .sort((a, b) => a.status.phaseAt - b.status.phaseAt);
      const statuses = new Map(live.map(({ pid, status }) => [pid, status]));
      const { readings, strangers, onGpus } = await readRanks(
        { known, statuses, jobs, gpus, bootedAt, now },
        signal,
      );
      known = known
        .filter((rank) => !strangers.some((other) => isSameProcess(rank, other)))
        // The PID of a rank that ended earlier can have been reused.
        .map((rank) =>
          rank.process === "ended" ? rank : { ...rank, gpus: onGpus.get(rank.pid) ?? rank.gpus },
        );
      const lastWords = (rank: KnownRank) => lastStatus(files, rank);
      const outOfMemory = new Set([
        ...faults.flatMap(killedProcess),
        ...oomKills
          .filter(({ at, isMemoryError }) => !isMemoryError && now - at < recentKillSeconds)
          .map(({ pid }) => pid),
      ]);
      const observed = observeRanks(
        known,
        { readings, lastWords, outOfMemory, gpus: readings.length === 0 ? [] : samplesOf(gpus, checks) },
        now,
      );
      const superseded = exits.takeSuperseded(observed, lastWords, now);
      const earlier = superseded.flat();
      const ranks = withoutReplaced(
        observed.filter((rank) => !earlier.some((one) => isSameProcess(one, rank))),
        readings,
      );
      const read = new Set([...owned, ...[...readings, ...strangers].map(({ pid }) => pid)]);
      owned = new Set(files.flatMap(({ pid, wasSeen }) => (wasSeen && read.has(pid) ? pid : [])));
      const seen = files
        .filter((file) => !earlier.some(({ pid }) => pid === file.pid))
        .map((file) => (file.goneAt === null || owned.has(file.pid) ? file : { ...file, wasSeen: false }));
      const { ended, left } = takeEndedRuns([...ranks, ...missedRanks(ranks, seen, now)], now);
      known = left;
      parts = endedParts(parts, ended.filter(isTraining).flat(), now);
      const records = await exits.look(
        { known, ended, superseded, bootedAt },
        { faults, gpuErrors, oomKills, checks, gpus, jobs },
        now,
        signal,
      );
      return {
        runs: withRequeue(toNodeRuns(known, now).map(exits.withLog), known, signal),
        endedRuns: parts,
        ...records,
      };
    },
    rememberedEnds: () => {
      const ended = known.filter(({ process }) => process === "ended");
      // At the last end, so that they stay the same while nothing happens.
      return endedParts(parts, ended, Math.max(0, ...ended.map(({ processAt }) => processAt)));
    },
    remembered: () =>
      [...known.filter(({ process }) => process !== "ended"), ...exits.held()].map(exits.remember),
  };
}

function killedProcess({ kind, evidence = "" }: OpenFault): readonly number[] {
  const pid = kind === "out_of_memory" ? /(?:process |pid=)(\d+)/.exec(evidence)?.[1] : undefined;
  return pid === undefined ? [] : [Number(pid)];
}
