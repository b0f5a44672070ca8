import { chmodSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { createProgramRunner, followLinks, hostTrees, type JobOfPod } from "@ringrift/probe-kit/internal";
import {
  type CheckReport,
  type GpuStatus,
  type NodeJob,
  type NodeRun,
  type OpenFault,
  type RememberedRank,
  slurmPath,
} from "@ringrift/protocol";
import { readRecord } from "../owners/process-owners.ts";
import { nextClockOffset } from "./clock-offset.ts";
import { endedParts } from "./ended-parts.ts";
import type { GpuSample } from "./gpu-load.ts";
import { isSameProcess, type KnownRank, recalledRank, rememberedRank } from "./known-rank.ts";
import { missedRanks } from "./missed-ranks.ts";
import { nextRanks, toNodeRuns } from "./next-ranks.ts";
import { createRankReader } from "./rank-reader.ts";
import { type EndReason, type RunEnd, takeEndedRuns } from "./run-end.ts";
import { RunEnds } from "./run-ends.ts";
import { parseSlurmEnd } from "./slurm-end.ts";
import { createStatusFiles, statusFileName } from "./status-files.ts";

export interface RunWatchOptions {
  /** Where ranks keep their status files, as the host names it. It is made where that is possible. */
  readonly folder: string;
  /** Below which the host's files lie. */
  readonly hostRoot: string;
  /** Wall clock, seconds since 1970. */
  readonly nowSeconds: () => number;
  /** Names the job of a pod. Without it, each pod is a job of its own. */
  readonly jobOfPod?: JobOfPod;
  /** The ranks that ran when the agent last ended. */
  readonly before: readonly RememberedRank[];
  /** What `rememberedEnds` gave then. */
  readonly endedBefore?: readonly NodeRun[] | undefined;
}

/** What the checks know of the host. */
interface HostFacts {
  readonly gpus: readonly GpuStatus[];
  readonly jobs: readonly NodeJob[];
  readonly faults: readonly OpenFault[];
  readonly checks?: readonly CheckReport[];
}

export interface RunWatch {
  /** Reads all ranks again. It starts a program only after the end of a Slurm job. */
  look(
    facts: HostFacts,
    signal: AbortSignal,
  ): Promise<{ runs: readonly NodeRun[]; endedRuns: readonly NodeRun[]; ended: readonly RunEnd[] }>;
  remembered(): readonly RememberedRank[];
  /** The ranks that have ended, and for which others may wait. */
  rememberedEnds(): readonly NodeRun[];
}

const slurmTimeoutMs = 5000;

/** Watches the training runs of a host, rank by rank. */
export function createRunWatch(options: RunWatchOptions): RunWatch {
  const { hostRoot, nowSeconds } = options;
  const { procRoot } = hostTrees(hostRoot);
  const folder = followLinks(hostRoot, join(hostRoot, options.folder));
  makeSharedFolder(folder);
  const readStatusFiles = createStatusFiles(folder, procRoot);
  const readRanks = createRankReader(hostRoot, options.jobOfPod);
  // Slurm often lies on a file server. `env` looks for it there, so one that hangs does not stop this process.
  const askSlurm = createProgramRunner({
    program: "/usr/bin/env",
    processName: "scontrol",
    environment: { PATH: slurmPath(process.env.PATH) },
    timeoutMs: slurmTimeoutMs,
    nowSeconds,
  });
  let known: readonly KnownRank[] = options.before.map((rank) => recalledRank(rank, nowSeconds()));

  let clockOffset: number | null = null;
  let parts = options.endedBefore ?? [];
  /** The processes with a file whose job was read. Another one may have ended just before that. */
  let owned: ReadonlySet<number> = new Set();

  const ends = new RunEnds(async (id, signal) => {
    const run = await askSlurm(["scontrol", "show", "job", id, "-o"], signal);
    if (run.kind === "exited") return parseSlurmEnd(run.stdout + run.stderr, id);
    return run.kind === "timed_out" || run.kind === "hung" ? "ending" : "none";
  });

  return {
    async look({ gpus, jobs, faults, checks = [] }, signal) {
      const [monotonicBefore, now, monotonicAfter] = [monotonicSeconds(), nowSeconds(), monotonicSeconds()];
      clockOffset = nextClockOffset(clockOffset, { monotonicBefore, now, monotonicAfter });
      const files = readStatusFiles(clockOffset, now);
      const bootedAt = now - Number.parseFloat(readRecord(`${procRoot}/uptime`));
      // A process that has begun another program has an older file too.
      const live = files
        .filter(({ goneAt }) => goneAt === null)
        .sort((a, b) => a.status.phaseAt - b.status.phaseAt);
      const statuses = new Map(live.map(({ pid, status }) => [pid, status]));
      const { readings, strangers } = await readRanks({ known, statuses, jobs, bootedAt, now }, signal);
      known = known.filter((rank) => !strangers.some((other) => isSameProcess(rank, other)));
      const lastWords = ({ pid, startTicks }: KnownRank) =>
        files.find((file) => file.pid === pid && file.status.startTicks === startTicks)?.status ?? null;
      const outOfMemory = new Set(faults.flatMap(killedProcess));
      const ranks = nextRanks(
        known,
        { readings, lastWords, outOfMemory, gpus: readings.length === 0 ? [] : samplesOf(gpus, checks) },
        now,
      );
      const read = new Set([...owned, ...[...readings, ...strangers].map(({ pid }) => pid)]);
      owned = new Set(files.flatMap(({ pid, wasSeen }) => (wasSeen && read.has(pid) ? pid : [])));
      const seen = files.map((file) =>
        file.goneAt === null || owned.has(file.pid) ? file : { ...file, wasSeen: false },
      );
      const { ended, left } = takeEndedRuns([...ranks, ...missedRanks(ranks, seen, now)], now);
      known = left;
      for (const group of ended) {
        const hasRestarted = group.every(({ startedAt }) => startedAt !== null && startedAt < bootedAt - 5);
        ends.add(group, hasRestarted ? nodeRestarted : null, now);
      }
      parts = endedParts(parts, ended.flat(), now);
      return { runs: toNodeRuns(known, now), endedRuns: parts, ended: await ends.take(known, now, signal) };
    },
    rememberedEnds: () => {
      const ended = known.filter(({ process }) => process === "ended");
      // At the last end, so that they stay the same while nothing happens.
      return endedParts(parts, ended, Math.max(0, ...ended.map(({ processAt }) => processAt)));
    },
    remembered: () =>
      [...known.filter(({ process }) => process !== "ended"), ...ends.held].map(rememberedRank),
  };
}

function monotonicSeconds(): number {
  return Number(process.hrtime.bigint()) / 1e9;
}

/** One in which every user may make files, and change only their own. */
function makeSharedFolder(folder: string): void {
  try {
    const made = mkdirSync(folder, { recursive: true });
    if (made === undefined && !isMadeForMount(folder)) return;
    // Whatever the umask of the agent.
    for (let path = dirname(folder); path.length >= (made ?? folder).length; path = dirname(path))
      chmodSync(path, 0o755);
    chmodSync(folder, 0o1777);
  } catch {
    // Only root may do it. Then ringrift.py does nothing.
  }
}

/** Docker and the kubelet make a missing folder for root alone. Other rights, or other files, are somebody's choice. */
function isMadeForMount(folder: string): boolean {
  const { uid, mode } = statSync(folder);
  return (
    uid === 0 && (mode & 0o7777) === 0o755 && readdirSync(folder).every((name) => statusFileName.test(name))
  );
}

const nodeRestarted: EndReason = { failed: true, reason: "The node restarted." };

function samplesOf(gpus: readonly GpuStatus[], checks: readonly CheckReport[]): readonly GpuSample[] {
  const valuesOf = (name: string): ReadonlyMap<string | undefined, number | null> =>
    new Map(
      checks
        .flatMap(({ readings }) => readings.filter((one) => one.name === name))
        .map(({ labels, value }) => [labels.uuid, value]),
    );
  const [limits, uses] = [valuesOf("gpu_power_limit_watts"), valuesOf("gpu_memory_utilization_ratio")];
  return gpus.map((gpu) => ({
    ...gpu,
    limitWatts: limits.get(gpu.uuid) ?? null,
    memoryUse: uses.get(gpu.uuid) ?? null,
  }));
}

function killedProcess({ kind, evidence = "" }: OpenFault): readonly number[] {
  const pid = kind === "out_of_memory" ? /(?:process |pid=)(\d+)/.exec(evidence)?.[1] : undefined;
  return pid === undefined ? [] : [Number(pid)];
}
