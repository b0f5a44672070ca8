import type { LogProgress, RankProgress } from "@ringrift/protocol/internal";
import type { JobRun, PlacedRank } from "./placed-rank.ts";

export const now = 1_800_000_000;

type Fields = Partial<Omit<PlacedRank, "progress">> & { readonly progress?: Partial<RankProgress> | null };

/** A rank that makes a step a second; the fields say what is different. */
export function rankAt(rank: number, { progress, ...fields }: Fields = {}): PlacedRank {
  return {
    pid: 1000 + rank,
    rank,
    node: `gpu-${Math.floor(rank / 2)}`,
    gpu: null,
    gpuIndex: rank % 2,
    isHeard: true,
    process: "running",
    processAt: now - 3600,
    load: null,
    progress:
      progress === null
        ? null
        : {
            step: 400,
            stepAt: now - 1,
            steps: 400,
            phase: "step",
            phaseAt: now - 1,
            stepSeconds: 1,
            longestStepSeconds: 1.5,
            ownSeconds: 0.1,
            longestCheckpointSeconds: null,
            longestEvaluationSeconds: null,
            pausedUntil: null,
            invalidLossSince: null,
            loss: 2,
            checkpoint: null,
            ...progress,
          },
    ...fields,
  };
}

export const stillFor = (seconds: number, fields: Partial<RankProgress> = {}): Partial<RankProgress> => ({
  stepAt: now - seconds - 1,
  phaseAt: now - seconds,
  ...fields,
});

export function runOf(ranks: readonly PlacedRank[], fields: Partial<JobRun> = {}): JobRun {
  return { world: ranks.length, startedAt: now - 3600, ranks, isOneRun: true, ...fields };
}

/** A log that shows a step each second. */
export function logAt(fields: Partial<LogProgress> = {}): LogProgress {
  return {
    ...{ step: 900, stepAt: now - 5, advanced: 100, stepSeconds: 1, intervalSeconds: 10 },
    ...{ loss: 1.5, lossAt: now - 40, invalidLossSince: null, pausedUntil: null, checkpoint: null },
    ...fields,
  };
}
