import { chmodSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  type GpuStatus,
  type NodeJob,
  type NodeRun,
  type OpenFault,
  type RememberedRank,
  slurmPath,
} from "@ringrift/protocol";
import { followLinks, hostTrees } from "../host-root.ts";
import { createProcessOwners, readRecord } from "../owners/process-owners.ts";
import { createProgramRunner } from "../program-run.ts";
import { type KnownRank, type RankReading, recalledRank, rememberedRank } from "./known-rank.ts";
import { nextRanks, toNodeRuns } from "./next-ranks.ts";
import { type EndReason, type RunEnd, takeEndedRuns } from "./run-end.ts";
import { RunEnds } from "./run-ends.ts";
import { parseSlurmEnd } from "./slurm-end.ts";
import type { RankStatus } from "./status-file.ts";
import { createStatusFiles } from "./status-files.ts";
import { threadWork } from "./thread-work.ts";

export interface RunWatchOptions {
  /** Where ranks keep their status files, as the host names it. It is made where that is possible. */
  readonly folder: string;
  /** Below which the host's files lie. */
  readonly hostRoot: string;
  /** Wall clock, seconds since 1970. */
  readonly nowSeconds: () => number;
  /** The ranks that ran when the agent last ended. */
  readonly before: readonly RememberedRank[];
}

/** What the checks know of the host. */
interface HostFacts {
  readonly gpus: readonly GpuStatus[];
  readonly jobs: readonly NodeJob[];
  readonly faults: readonly OpenFault[];
}

export interface RunWatch {
  /** Reads all ranks again. It starts a program only after the end of a Slurm job. */
  look(
    facts: HostFacts,
    signal: AbortSignal,
  ): Promise<{ runs: readonly NodeRun[]; ended: readonly RunEnd[] }>;
  remembered(): readonly RememberedRank[];
}

const ticksPerSecond = 100;
const slurmTimeoutMs = 5000;
const slowStepSeconds = 10;

/** Watches the training runs of a host, rank by rank. */
export function createRunWatch(options: RunWatchOptions): RunWatch {
  const { hostRoot, nowSeconds } = options;
  const { procRoot, smiProcRoot, etcRoot, podLogsRoot } = hostTrees(hostRoot);
  const folder = followLinks(hostRoot, join(hostRoot, options.folder));
  makeSharedFolder(folder);
  const readStatusFiles = createStatusFiles(folder, procRoot);
  const owners = createProcessOwners({ procRoot, etcRoot, podLogsRoot, hostRoot });
  // Slurm often lies on a file server. `env` looks for it there, so one that hangs does not stop this process.
  const askSlurm = createProgramRunner({
    program: "/usr/bin/env",
    processName: "scontrol",
    environment: { PATH: slurmPath(process.env.PATH) },
    timeoutMs: slurmTimeoutMs,
    nowSeconds,
  });
  let known: readonly KnownRank[] = options.before.map((rank) => recalledRank(rank, nowSeconds()));

  const ends = new RunEnds(async (id, signal) => {
    const run = await askSlurm(["scontrol", "show", "job", id, "-o"], signal);
    if (run.kind === "exited") return parseSlurmEnd(run.stdout + run.stderr, id);
    return run.kind === "timed_out" || run.kind === "hung" ? "ending" : "none";
  });

  return {
    async look({ gpus, jobs, faults }, signal) {
      const now = nowSeconds();
      const files = readStatusFiles(now - Number(process.hrtime.bigint()) / 1e9, now);
      const bootedAt = now - Number.parseFloat(readRecord(`${procRoot}/uptime`));
      // Elsewhere, nvidia-smi numbers them in another way.
      const onGpus = smiProcRoot === procRoot ? gpusByProcess(jobs) : new Map<number, readonly string[]>();
      const statuses = new Map(
        files.flatMap((file) => (file.goneAt === null ? [[file.pid, file.status]] : [])),
      );
      const pids = new Set([...onGpus.keys(), ...statuses.keys(), ...known.map(({ pid }) => pid)]);
      const owned = await owners.read(pids, signal);
      const readings = [...owned].flatMap(([pid, process]): RankReading[] => {
        const { letter, startTicks } = process;
        const before = known.find((rank) => rank.pid === pid && rank.startTicks === startTicks);
        const isRank = onGpus.has(pid) || statuses.has(pid) || before !== undefined;
        if (!isRank) return [];
        const status = statuses.get(pid) ?? null;
        const gpus = onGpus.get(pid) ?? before?.gpus ?? [];
        const startedAt = before?.startedAt ?? Math.round(bootedAt + startTicks / ticksPerSecond);
        return [
          {
            ...process,
            pid,
            rank: status?.rank ?? process.rank,
            world: status?.world ?? process.world,
            startedAt: Number.isNaN(startedAt) ? null : startedAt,
            waits: letter === "D" ? waitsOf(`${procRoot}/${pid}/status`) : null,
            thread:
              gpus.length === 0 && isSlow(status, now)
                ? threadWork(letter, readRecord(`${procRoot}/${pid}/wchan`))
                : null,
            gpus,
            status,
          },
        ];
      });
      const lastWords = ({ pid, startTicks }: KnownRank) =>
        files.find((file) => file.pid === pid && file.status.startTicks === startTicks)?.status ?? null;
      const outOfMemory = new Set(faults.flatMap(killedProcess));
      const { ended, left } = takeEndedRuns(
        nextRanks(known, { readings, lastWords, outOfMemory, gpus }, now),
        now,
      );
      known = left;
      for (const group of ended) {
        const hasRestarted = group.every(({ startedAt }) => startedAt !== null && startedAt < bootedAt - 5);
        ends.add(group, hasRestarted ? nodeRestarted : null, now);
      }
      return { runs: toNodeRuns(known, now), ended: await ends.take(known, now, signal) };
    },
    remembered: () =>
      [...known.filter(({ process }) => process !== "ended"), ...ends.held].map(rememberedRank),
  };
}

/** One in which every user may make files, and change only their own. */
function makeSharedFolder(folder: string): void {
  try {
    const made = mkdirSync(folder, { recursive: true });
    if (made === undefined) return;
    // Whatever the umask of the agent.
    for (let path = dirname(folder); path.length >= made.length; path = dirname(path)) chmodSync(path, 0o755);
    chmodSync(folder, 0o1777);
  } catch {
    // Only root may do it. Then ringrift.py does nothing.
  }
}

const nodeRestarted: EndReason = { failed: true, reason: "The node restarted." };

/** The GPUs of each process, that with most of its memory first. */
function gpusByProcess(jobs: readonly NodeJob[]): ReadonlyMap<number, readonly string[]> {
  const uses = jobs
    .flatMap(({ processes }) => processes)
    .toSorted((a, b) => (b.memoryBytes ?? 0) - (a.memoryBytes ?? 0));
  const found = new Map<number, string[]>();
  for (const { pid, gpu } of uses) found.set(pid, [...(found.get(pid) ?? []), gpu]);
  return found;
}

/** Whether a step lasts, so that people may ask why. */
function isSlow(status: RankStatus | null, now: number): boolean {
  return status?.progress.phase === "step" && now - status.progress.phaseAt > slowStepSeconds;
}

function waitsOf(path: string): number | null {
  const count = /^voluntary_ctxt_switches:\s+(\d+)/m.exec(readRecord(path))?.[1];
  return count === undefined ? null : Number(count);
}

function killedProcess({ kind, evidence = "" }: OpenFault): readonly number[] {
  const pid = kind === "out_of_memory" ? /(?:process |pid=)(\d+)/.exec(evidence)?.[1] : undefined;
  return pid === undefined ? [] : [Number(pid)];
}
