import type { JobOwner } from "@ringrift/protocol";
import type { RankProgress } from "@ringrift/protocol/internal";
import type { RankReading } from "./known-rank.ts";
import type { RankStatus } from "./status-file.ts";

export const now = 1_800_000_000;
export const owner: JobOwner = { kind: "slurm", id: "4711", name: "llama", user: "alice" };

/** How far a rank is that finished a step a second ago. */
export function statusAt(step: number, fields: Partial<RankStatus> = {}): RankStatus {
  const progress: RankProgress = {
    step,
    stepAt: now - 1,
    steps: step,
    phase: "step",
    phaseAt: now - 1,
    stepSeconds: 1,
    longestStepSeconds: 1,
    ownSeconds: 0,
    longestCheckpointSeconds: null,
    longestEvaluationSeconds: null,
    pausedUntil: null,
    invalidLossSince: null,
    loss: 2,
    checkpoint: null,
  };
  return {
    pid: 7,
    startTicks: 1,
    rank: 0,
    world: 2,
    progress,
    end: null,
    phaseAt: now - 1,
    isInteractive: false,
    isInGroup: false,
    opensLoader: false,
    asksLoader: false,
    ...fields,
  };
}

/** A rank that has run for an hour and says nothing of itself. */
export function readingOf(rank: number, fields: Partial<RankReading> = {}): RankReading {
  return {
    pid: 100 + rank,
    startTicks: 1000 + rank,
    rank,
    world: 2,
    owner,
    command: "train.py",
    startedAt: now - 3600,
    letter: "S",
    waits: null,
    thread: null,
    gpus: [`gpu-${rank}`],
    status: null,
    ...fields,
  };
}
