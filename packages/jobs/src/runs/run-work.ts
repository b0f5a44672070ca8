// core: pure

import { rankText } from "@ringrift/presentation/internal";
import type { JobMotion, RankWork } from "@ringrift/protocol/internal";
import type { PlacedRank } from "./placed-rank.ts";

/** A run may work without a step for so long, or for so many times its longest such stop. */
export const workingSeconds = 1800;
export const stopsOfPatience = 3;
/** A report may be so old. */
const lateSeconds = 30;

/** The work of a run that makes no step. */
export interface RunWork {
  readonly from: number;
  readonly at: number;
  /** The ranks that were at work last, and what the first of them does. */
  readonly ranks: readonly [PlacedRank, ...PlacedRank[]];
  readonly why: string;
}

/** How a job moves. */
export interface Motion {
  readonly motion: JobMotion;
  readonly since?: number;
  /** The ranks that stand still, where somebody should be named for it. */
  readonly still?: readonly PlacedRank[];
  readonly work?: RunWork;
}

const workTexts: Readonly<Record<RankWork["by"], string>> = {
  gpu: "is computing on its GPU",
  processor: "is computing on the CPU",
  files: "is performing file I/O",
  helpers: "has busy child processes",
  job: "is waiting for other processes in the job",
};

/** The work that the ranks have shown after a time; null for none. */
export function workOf(ranks: readonly PlacedRank[], after: number): RunWork | null {
  const works = ranks.flatMap((rank) =>
    rank.work !== undefined && rank.work.at > after ? { rank, ...rank.work } : [],
  );
  const at = Math.max(...works.map((work) => work.at));
  const late = works.filter((work) => at - work.at <= lateSeconds);
  const own = late.filter(({ by }) => by !== "job");
  const [first, ...others] = own.length > 0 ? own : late;
  if (first === undefined) return null;
  const from = Math.min(...works.map((work) => work.from));
  return { from, at, ranks: [first.rank, ...others.map(({ rank }) => rank)], why: workTexts[first.by] };
}

export function isAtWorkNow(work: RunWork, now: number): boolean {
  return now - work.at <= lateSeconds;
}

/** At work, or at work for too long. Only time tells an endless loop from metrics that take hours. */
export function motionAtWork(
  work: RunWork,
  since: number,
  ranks: readonly PlacedRank[],
  now: number,
): Motion {
  const stops = ranks.flatMap(({ stops, progress }) => [
    stops?.working ?? 0,
    progress?.longestCheckpointSeconds ?? 0,
    progress?.longestEvaluationSeconds ?? 0,
  ]);
  const limit = stops.reduce((most, stop) => Math.max(most, stopsOfPatience * stop), workingSeconds);
  return { motion: now - Math.max(since, work.from) > limit ? "may_be_stuck" : "moving", since, work };
}

/** "rank 0 on gpu-1 computes on its GPU (7 more as well)". */
export function workText({ ranks: [first, ...others], why }: RunWork): string {
  const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
  return `${rankText(first)} on ${first.node} ${why}${more}`;
}
