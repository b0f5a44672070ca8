// core: pure

import type { NodeRank } from "@ringrift/protocol";
import { type RankProgress, type RankStops, rankPatience } from "@ringrift/protocol/internal";
import {
  isJob,
  isLost,
  isPaused,
  isSeveralRuns,
  type JobRun,
  type PlacedRank,
  phaseOf,
  stepsToStart,
  stillSince,
} from "./placed-rank.ts";
import { isAtWorkNow, type Motion, motionAtWork, type RunWork, workOf } from "./run-work.ts";
import { hasPeers, unseenRanks } from "./unseen-ranks.ts";
import { valuesOf } from "./values-of.ts";

/** From here on a rank no longer counts as one that makes steps. */
const haltedSeconds = 20;
const shortestStillSeconds = 60;
const stepsOfPatience = 5;
/** A checkpoint or an evaluation may take so many times the longest one before. */
const pausesOfPatience = 3;
/** For so long a job may start, or do its first checkpoint or evaluation, where nobody sees whether it works. */
const blindSeconds = 1800;

/** A job has no fault while this holds for all of its ranks: no stall limit is shorter. */
export function isProgressing(rank: NodeRank, now: number): boolean {
  const { progress, isInteractive } = rank;
  if (progress === null || progress.phase === "done" || isInteractive === true) return false;
  return typeof progress.loss !== "string" && now - stillSince(rank) < shortestStillSeconds;
}

/**
 * For a job whose ranks say how far they are.
 *
 * @param telling Those ranks, as far as they run.
 * @param alive All its processes that run.
 */
export function motionBySteps(
  run: JobRun,
  telling: readonly PlacedRank[],
  alive: readonly PlacedRank[],
  now: number,
): Motion {
  // All others wait for a rank that saves or evaluates, and go on soon after it.
  const pausedUntil = longest(telling, (rank) => rank.pausedUntil);
  const lastSaid = Math.max(...telling.map(stillSince));
  // One that is not in its loop may wait for as long as others go on.
  const sinceOf = (rank: PlacedRank): number =>
    Math.max(isInLoop(rank) || isPaused(rank) ? stillSince(rank) : lastSaid, pausedUntil);
  const usualSeconds = Math.max(
    haltedSeconds,
    stepsOfPatience * longest(telling, (rank) => rank.stepSeconds),
  );
  const halted = telling.filter((rank) => now - sinceOf(rank) > usualSeconds);
  const since = Math.max(...halted.map(sinceOf));
  const work =
    halted.length === 0 ? null : workOf(witnesses(run, telling, ofSameRuns(run, halted, alive)), since);
  let limitOf: ReturnType<typeof patienceOf> | undefined;
  const isStill = (rank: PlacedRank): boolean => {
    const seconds = now - Math.max(sinceOf(rank), work?.at ?? 0);
    if (seconds < shortestStillSeconds) return false;
    limitOf ??= patienceOf(run, telling);
    return seconds > limitOf(rank);
  };
  const pause = telling.find(isPaused);
  const isExcused = telling.some((rank) => isPaused(rank) && !isStill(rank));
  const still = isExcused || mayRest(run, telling, now) ? [] : telling.filter(isStill);
  if (still.length > 0) {
    const stuckSince = Math.max(...still.map(stillSince));
    // Slurm can suspend a job.
    const isSuspended = alive.every(({ process }) => process === "stopped") && !run.ranks.some(isLost);
    if (isSuspended) return { motion: "idle", since: stuckSince };
    return { motion: "stuck", since: stuckSince, still: halted };
  }
  if (work !== null && (isAtWorkNow(work, now) || !mayRest(run, telling, now))) {
    const atWork = motionAtWork(work, since, telling, now);
    if (atWork.motion === "may_be_stuck") return atWork;
  }
  if (pause !== undefined)
    return {
      motion: phaseOf(pause) === "checkpoint" ? "checkpoint" : "evaluation",
      since: stillSince(pause),
    };
  return unmarked(telling, halted.length === 0 ? null : { since, work }, now);
}

/** How a job moves that is not stuck, and has marked no pause. */
function unmarked(
  telling: readonly PlacedRank[],
  halt: { readonly since: number; readonly work: RunWork | null } | null,
  now: number,
): Motion {
  const areDone = telling.every((rank) => phaseOf(rank) === "done");
  const isStarting =
    telling.every(({ progress }) => progress === null) ||
    telling.some(
      ({ progress }) => progress !== null && progress.phase !== "done" && progress.steps < stepsToStart,
    );
  if (isStarting) return { motion: "starting", ...(halt !== null && { since: halt.since }) };
  if (halt === null) return { motion: "moving" };
  const { since, work } = halt;
  if (areDone && (work === null || !isAtWorkNow(work, now)))
    return { motion: "idle", since: work?.at ?? since };
  return work === null ? { motion: "moving" } : { motion: "moving", since, work };
}

/** In a job of several runs, a pod that makes steps does no work for one that stands still. */
function ofSameRuns(
  run: JobRun,
  halted: readonly PlacedRank[],
  alive: readonly PlacedRank[],
): readonly PlacedRank[] {
  if (!isSeveralRuns(run)) return alive;
  const pods = new Set(halted.map(({ pod }) => pod));
  return alive.filter((rank) => pods.has(rank.pod) || !isInLoop(rank));
}

/** The processes whose work the halted ranks may wait for. */
function witnesses(
  run: JobRun,
  telling: readonly PlacedRank[],
  alive: readonly PlacedRank[],
): readonly PlacedRank[] {
  // No work brings back a rank that has failed or is stopped. GPUs that wait for it can look busy.
  const isBroken = run.ranks.some(
    (rank) => rank.process === "stopped" || (rank.end !== undefined && phaseOf(rank)),
  );
  if (isBroken && run.meeting !== undefined && !telling.some(isPaused) && telling.some(isInLoop)) return [];
  return isJob(run) || run.isOneRun ? alive : telling;
}

/** Whether nothing waits for its processes: they have finished their steps. */
function mayRest(run: JobRun, telling: readonly PlacedRank[], now: number): boolean {
  if (hasPeers(run)) return false;
  const hangsOnDisk = ({ process, processAt }: PlacedRank): boolean =>
    process === "disk_wait" && now - processAt > shortestStillSeconds;
  const isOver = (rank: PlacedRank): boolean =>
    phaseOf(rank) === "done" && rank.end === undefined && !rank.opensLoader;
  return telling.every((rank) => isOver(rank) && !hangsOnDisk(rank));
}

/** For how long a rank may show no step and the run no work. */
function patienceOf(run: JobRun, telling: readonly PlacedRank[]): (rank: PlacedRank) => number {
  const unseen = unseenRanks(run);
  const hasBegun = longest(telling, (rank) => rank.steps) >= stepsToStart;
  // Rank 0 saves and evaluates in most trainings. Where it is not seen, the others may wait for that.
  const isSaverUnseen = (run.world ?? 0) > run.ranks.length && !run.ranks.some(({ rank }) => rank === 0);
  // No agent monitors the work of a rank that reports over HTTP.
  const stops = telling.every((rank) => rank.stops !== undefined) ? stopsOf(telling) : null;
  const isBlind = hasBegun
    ? isSaverUnseen && (stops === null || !unseen?.areMissing)
    : unseen?.areMissing === false;
  const ofStep = Math.max(
    shortestStillSeconds,
    stepsOfPatience * shared(telling, ({ progress }) => progress?.longestStepSeconds),
  );
  return (rank) => {
    const phase = phaseOf(rank);
    const seen = stops === null ? null : rankPatience(rank.progress, stops).seconds;
    if (phase === "checkpoint" || phase === "evaluation") {
      // Its own: ranks that have nothing to save are through at once.
      const before =
        rank.progress?.[phase === "checkpoint" ? "longestCheckpointSeconds" : "longestEvaluationSeconds"];
      const marked = Math.max(shortestStillSeconds, pausesOfPatience * (before ?? 0) || blindSeconds);
      return isBlind || seen === null ? marked : Math.min(marked, seen);
    }
    const limit = seen ?? (isInLoop(rank) ? ofStep : blindSeconds);
    return isBlind ? Math.max(limit, blindSeconds) : limit;
  };
}

function stopsOf(ranks: readonly PlacedRank[]): RankStops {
  const outside = Math.max(...ranks.map(({ stops }) => stops?.outside ?? 0));
  return { working: 0, inLoop: shared(ranks, ({ progress, stops }) => progress && stops?.inLoop), outside };
}

/**
 * The longest usual time in a step. Ranks that go together wait in it while one of them saves, and only that
 * one knows that this was no part of the step.
 */
function shared(ranks: readonly PlacedRank[], of: (rank: PlacedRank) => number | null | undefined): number {
  const steps = valuesOf(ranks, ({ progress }) => progress?.step);
  const times = valuesOf(ranks, (rank) => of(rank));
  const isTogether = Math.max(...steps) - Math.min(...steps) <= 1;
  return times.length === 0 ? 0 : isTogether ? Math.min(...times) : Math.max(...times);
}

function longest(ranks: readonly PlacedRank[], of: (progress: RankProgress) => number | null): number {
  return Math.max(0, ...ranks.map(({ progress }) => (progress && of(progress)) ?? 0));
}

function isInLoop(rank: PlacedRank): boolean {
  return (rank.progress?.steps ?? 0) >= stepsToStart && phaseOf(rank) !== "done" && !isPaused(rank);
}
