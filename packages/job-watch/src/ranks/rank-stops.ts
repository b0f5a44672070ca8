// core: pure
import { type RankProgress, type RankStops, type RankWork, rankPatience } from "@ringrift/protocol/internal";

/** The longest stops of a rank, and the one that it may be in. */
export interface SeenStops {
  readonly longest: RankStops;
  readonly last: {
    readonly progress: RankProgress;
    /** When its run last showed a step or work. */
    readonly signAt: number;
    readonly quietSeconds: number;
    readonly workingSeconds: number;
  } | null;
}

export const noStops: SeenStops = { longest: { working: 0, inLoop: 0, outside: 0 }, last: null };

/** A start says nothing of the stops that follow. */
const stepsToStart = 3;

/** When a rank last made a step or began another part of one. */
export function saidAt({ stepAt, phaseAt }: RankProgress): number {
  return Math.max(stepAt ?? 0, phaseAt);
}

/**
 * Learns from each stop that has ended. Those with work and those without are kept apart: else one long evaluation would
 * hide each later hang.
 *
 * @param work That of its whole run on this node.
 */
export function nextStops(
  { longest, last }: SeenStops,
  progress: RankProgress | null,
  work: Pick<RankWork, "from" | "at"> | null,
  now: number,
): SeenStops {
  if (progress === null || progress.steps < stepsToStart) return { longest, last: null };
  const since = saidAt(progress);
  const signAt = Math.max(since, work?.at ?? 0);
  const workingSeconds = work === null || work.at <= since ? 0 : now - Math.max(since, work.from);
  const learnt = { ...longest };
  if (last !== null && since > saidAt(last.progress))
    learnt.working = Math.max(longest.working, Math.round(last.workingSeconds));
  if (last !== null && signAt > last.signAt) {
    const { place, seconds } = rankPatience(last.progress, longest);
    const isMarked = last.progress.phase === "checkpoint" || last.progress.phase === "evaluation";
    // One that was told as stuck teaches nothing, unless the script has said what it is.
    if (isMarked || last.quietSeconds <= seconds)
      learnt[place] = Math.max(longest[place], Math.round(last.quietSeconds));
  }
  return { longest: learnt, last: { progress, signAt, quietSeconds: now - signAt, workingSeconds } };
}
