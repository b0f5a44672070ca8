// core: pure

import type { JobKind, NodeRank, NodeRun } from "@ringrift/protocol";
import type { LogProgress, RankPhase } from "@ringrift/protocol/internal";

/** The first steps compile and fill caches. */
export const stepsToStart = 3;

/** One rank of a job, with the node that it runs on. */
export interface PlacedRank extends NodeRank {
  readonly node: string;
  /** The number that nvidia-smi shows; null for none. */
  readonly gpuIndex: number | null;
  /** False where the node does not answer, so that all else is old. */
  readonly isHeard: boolean;
  /** When the agent read it. */
  readonly seenAt?: number;
}

export interface PlacedLog extends LogProgress {
  readonly node: string;
}

export type PlacedRas = NonNullable<NodeRun["ras"]> & { readonly node: string };

/** What is known of one job on all its nodes. */
export interface JobRun {
  /** How many ranks it should have; null where unknown. */
  readonly world: number | null;
  readonly startedAt: number | null;
  /** By number, then by node. */
  readonly ranks: readonly PlacedRank[];
  /** False where its processes may have nothing to do with one another, as a user's own work. */
  readonly isOneRun: boolean;
  /** A job was started to do one thing. What a user runs may be anything. */
  readonly kind?: JobKind;
  /** Where its ranks meet, as `ADDRESS:PORT`. */
  readonly meeting?: string | undefined;
  /** From the reporting nodes on which it is still running. */
  readonly logs?: readonly PlacedLog[];
  readonly noLogReason?: NodeRun["noLogReason"];
  /** @internal From the nodes that may query NCCL RAS. */
  readonly ras?: readonly PlacedRas[];
}

export function isAlive({ process, isHeard }: PlacedRank): boolean {
  return process !== "ended" && isHeard;
}

/** Whether the rank has ended although its work was not done. */
export function isLost({ process, progress, end }: NodeRank): boolean {
  return end !== undefined || (process === "ended" && progress?.phase !== "done");
}

/** Undefined for a rank that says nothing of itself. */
export function phaseOf({ progress, isStarting }: NodeRank): RankPhase | undefined {
  return isStarting === true ? "starting" : progress?.phase;
}

export function isPaused(rank: PlacedRank): boolean {
  return phaseOf(rank) === "checkpoint" || phaseOf(rank) === "evaluation";
}

export function isGpuBusy({ load }: PlacedRank): boolean {
  return load?.kind === "full" || load?.kind === "weak";
}

export function isJob({ kind }: JobRun): boolean {
  return kind !== "user" && kind !== "unknown";
}

/** Whether it is a job of pods that may have nothing to do with one another, as in a sweep. */
export function isSeveralRuns({ kind, isOneRun }: JobRun): boolean {
  return kind === "kubernetes" && !isOneRun;
}

/** Since when the rank has neither made a step nor begun another part of one. */
export function stillSince({ progress, processAt, startedAt, isStarting }: NodeRank): number {
  if (isStarting === true) return startedAt ?? processAt;
  return progress === null ? processAt : Math.max(progress.stepAt ?? 0, progress.phaseAt);
}
