// core: pure
import type { RankProgress, RankStops } from "../messages/node-run.ts";

/** Inside its loop a run has a rhythm. Outside, it may wait for a download or for another node. */
export const leastSeconds = { inLoop: 60, outside: 210 } as const;
const usualSteps = 5;
/** What a run once did, it may do again, and take longer. */
const earlierStops = 3;
/** The first steps compile and fill caches. */
const stepsToStart = 3;

/** Where a rank stands, and for how long its run may show no step and no work there before it is stuck. */
export function rankPatience(
  progress: Pick<RankProgress, "phase" | "steps" | "stepSeconds"> | null,
  stops: RankStops,
): { readonly place: keyof typeof leastSeconds; readonly seconds: number } {
  const { phase = "starting", steps = 0, stepSeconds = null } = progress ?? {};
  const place = steps >= stepsToStart && (phase === "data" || phase === "step") ? "inLoop" : "outside";
  const seconds = Math.max(leastSeconds[place], usualSteps * (stepSeconds ?? 0), earlierStops * stops[place]);
  return { place, seconds };
}
