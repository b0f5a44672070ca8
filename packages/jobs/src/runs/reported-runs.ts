// core: pure

import type { JobOwner, NodeRank, NodeRun } from "@ringrift/protocol";
import {
  fairShare,
  maxRanksPerRun,
  maxRunsPerNode,
  type RankPhase,
  type RankProgress,
  rankPhases,
} from "@ringrift/protocol/internal";
import { jobKey } from "../job-key.ts";
import { lossIn, placeIn, type TrainerReport } from "../trainer-report.ts";
import { firstMark, nextMark, type StepMark } from "./step-mark.ts";

/** A rank that is silent for longer is forgotten: nobody says whether it still runs. */
const silentSeconds = 3600;
/** So much of the longest time of a step is left after each one: checkpoints that nobody names come rarely. */
const longestKept = 0.999;
/** The weight of the newest gap in the mean. */
const newestPart = 0.1;

interface Rank {
  readonly firstAt: number;
  readonly reportedAt: number;
  readonly mark: StepMark;
  readonly progress: RankProgress;
  /** The last step with a finite loss, and the last checkpoint that such a step covers. */
  readonly finiteStep?: number | undefined;
  readonly validCheckpoint?: RankProgress["checkpoint"];
}

/** What one owner's processes report about one stage. */
interface Run {
  readonly stage: string;
  /** Null where it is unknown who reports. */
  readonly owner: JobOwner | null;
  world: number | null;
  readonly ranks: Map<number, Rank>;
}

/** The step that a stage had before the agent started anew. */
export interface EarlierStep {
  readonly step: number | null;
  readonly progressAt: number | null;
}

/** The training runs on a node by what their trainers report over HTTP. Pure: every call brings the time. */
export class ReportedRuns {
  #runs: ReadonlyMap<string, Run> = new Map();

  /** Returns false if the report was dropped: its rank has no step yet, or the run has too many ranks. */
  record(
    stage: string,
    owner: JobOwner | null,
    report: TrainerReport,
    now: number,
    earlier: EarlierStep = { step: null, progressAt: null },
  ): boolean {
    this.#forget(now);
    const key = JSON.stringify([stage, owner?.kind, owner?.id]);
    const { rank, world } = placeIn(report);
    const run = this.#runs.get(key) ?? { stage, owner, world, ranks: new Map<number, Rank>() };
    const before = run.ranks.get(rank ?? 0);
    if (before === undefined && (report.step === undefined || run.ranks.size >= maxRanksPerRun)) return false;
    run.world = world ?? run.world;
    run.ranks.set(
      rank ?? 0,
      before === undefined ? firstOf(report, now, earlier) : nextOf(before, report, now),
    );
    if (this.#runs.has(key)) return true;
    const newestFirst = [...this.#runs, [key, run] as const].reverse();
    this.#runs = new Map(fairShare(newestFirst, maxRunsPerNode, ([, one]) => one.owner?.user).toReversed());
    return true;
  }

  /** When the slowest rank of a stage made its last step. Ranks that are silent for longer than this do not count. */
  slowestAt(stage: string, now: number, silentFor: number): number | null {
    const times = [...this.#runs.values()]
      .filter((run) => run.stage === stage)
      .flatMap(({ ranks }) => [...ranks.values()])
      .filter(({ reportedAt, progress }) => progress.phase !== "done" && now - reportedAt <= silentFor)
      .map(({ progress }) => progress.stepAt ?? now);
    return times.length === 0 ? null : Math.min(...times);
  }

  /** One for each owner: the stage that it reported first, since a node knows one run of an owner. */
  runs(now: number): readonly NodeRun[] {
    this.#forget(now);
    const owners = new Set<string>();
    return [...this.#runs.values()].flatMap(({ owner, world, ranks }): readonly NodeRun[] => {
      if (owner === null) return [];
      const key = jobKey(owner, "");
      if (owners.has(key)) return [];
      owners.add(key);
      const all = [...ranks.values()];
      const startedAt = Math.min(...all.map(({ firstAt }) => firstAt));
      // Nobody sees its processes: a silent trainer may have ended.
      const seenAt = Math.max(...all.map(({ reportedAt }) => reportedAt));
      return [{ ...owner, command: "", seenAt, startedAt, world, ranks: [...ranks].map(toNodeRank) }];
    });
  }

  /** Forgets runs that are done and ranks that no longer report. */
  #forget(now: number): void {
    for (const { ranks } of this.#runs.values())
      for (const [number, { reportedAt }] of ranks)
        if (now - reportedAt > silentSeconds) ranks.delete(number);
    const goesOn = ({ ranks }: Run): boolean =>
      [...ranks.values()].some(({ progress }) => progress.phase !== "done");
    if ([...this.#runs.values()].every(goesOn)) return;
    this.#runs = new Map([...this.#runs].filter(([, run]) => goesOn(run)));
  }
}

function firstOf(report: TrainerReport, now: number, earlier: EarlierStep): Rank {
  const step = report.step ?? 0;
  const loss = lossIn(report);
  return {
    firstAt: now,
    reportedAt: now,
    mark: firstMark(step),
    ...(typeof loss === "number" && { finiteStep: step }),
    progress: {
      step,
      stepAt: earlier.step === step ? (earlier.progressAt ?? now) : now,
      steps: 1,
      phase: phaseOf(report.state),
      phaseAt: now,
      stepSeconds: null,
      longestStepSeconds: null,
      ownSeconds: null,
      longestCheckpointSeconds: null,
      longestEvaluationSeconds: null,
      pausedUntil: null,
      loss,
      invalidLossSince: typeof loss === "string" ? now : null,
      checkpoint: null,
    },
  };
}

function nextOf(before: Rank, report: TrainerReport, now: number): Rank {
  const { mark, moved } =
    report.step === undefined ? { mark: before.mark, moved: false } : nextMark(before.mark, report.step);
  const phase = phaseOf(report.state);
  const old = before.progress;
  const loss = lossIn(report) ?? old.loss;
  const inPhase = phase === old.phase ? old : { ...old, phase, phaseAt: now, ...ofPhase(old, now) };
  const progress = moved ? { ...inPhase, ...ofStep(before, mark.last, now) } : inPhase;
  const invalidLossSince = typeof loss === "string" ? (old.invalidLossSince ?? now) : null;
  const finiteStep = typeof lossIn(report) === "number" ? progress.step : before.finiteStep;
  const isCovered =
    typeof old.loss !== "string" && (progress.checkpoint?.step ?? Infinity) <= (finiteStep ?? -1);
  const validCheckpoint = isCovered ? progress.checkpoint : (before.validCheckpoint ?? null);
  return {
    finiteStep,
    validCheckpoint,
    firstAt: before.firstAt,
    reportedAt: now,
    mark,
    progress: { ...progress, loss, invalidLossSince, ...(typeof loss === "string" && { validCheckpoint }) },
  };
}

/** What the end of a checkpoint or an evaluation adds. */
function ofPhase(old: RankProgress, now: number): Partial<RankProgress> {
  const lasted = (longest: number | null): number => Math.max(longest ?? 0, now - old.phaseAt);
  if (old.phase === "evaluation")
    return { pausedUntil: now, longestEvaluationSeconds: lasted(old.longestEvaluationSeconds) };
  if (old.phase !== "checkpoint") return {};
  return {
    pausedUntil: now,
    longestCheckpointSeconds: lasted(old.longestCheckpointSeconds),
    checkpoint: { step: old.step, at: now },
  };
}

/**
 * What a further step adds. The longest time is that between two reports, which may come every N steps: a rank that is
 * silent for as long is not late.
 */
function ofStep({ mark, progress }: Rank, step: number, now: number): Partial<RankProgress> {
  const { steps, stepAt, phase, phaseAt, stepSeconds, longestStepSeconds } = progress;
  const seconds = now - (stepAt ?? now);
  const wasExcused = (phase === "checkpoint" || phase === "evaluation") && phaseAt >= (stepAt ?? now);
  const moved = { step, stepAt: now, steps: steps + 1 };
  if (wasExcused || seconds < 0) return moved;
  const each = seconds / Math.max(1, step - mark.last);
  return {
    ...moved,
    stepSeconds: stepSeconds === null ? each : stepSeconds + newestPart * (each - stepSeconds),
    longestStepSeconds: Math.max(seconds, (longestStepSeconds ?? 0) * longestKept),
  };
}

/** Other words are the trainer's own. */
function phaseOf(state: string | undefined): RankPhase {
  return rankPhases.find((phase) => phase === state?.toLowerCase()) ?? "step";
}

function toNodeRank([rank, { firstAt, progress }]: readonly [number, Rank]): NodeRank {
  return { pid: 0, rank, gpu: null, process: "running", processAt: firstAt, load: null, progress };
}
