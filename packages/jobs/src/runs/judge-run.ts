// core: pure

import type { JobProgress } from "@ringrift/protocol";
import { stackEvidence } from "./compare-stacks.ts";
import { type StandingOut, whoHasOddStack, whoHoldsUp, whoWorks } from "./held-up-by.ts";
import { leadingLog, loggedLoss, loggedProgress, motionWithLog } from "./logged-progress.ts";
import { motionByGpus } from "./motion-by-gpus.ts";
import { motionBySteps } from "./motion-by-steps.ts";
import {
  isAlive,
  isJob,
  type JobRun,
  type PlacedRank,
  phaseOf,
  stepsToStart,
  stillSince,
} from "./placed-rank.ts";
import { describeRas, rasFinding } from "./ras-findings.ts";
import { isAtWorkNow, type Motion, workOf, workText } from "./run-work.ts";
import { hasPeers } from "./unseen-ranks.ts";
import { valuesOf } from "./values-of.ts";

/** How a job moves, with all that was seen where it does not. */
export interface JudgedRun extends JobProgress {
  /** Since when the loss of a rank is no number; null for none. */
  readonly invalidLossSince: number | null;
  /** After an invalid loss in the log: the last checkpoint that a finite loss covers. */
  readonly validCheckpoint?: JobProgress["checkpoint"] | undefined;
  /** An invalid loss in the log that may be a single overflow. It is displayed, but `loss` stays null. */
  readonly unconfirmedLoss?: JobProgress["loss"] | undefined;
  readonly evidence: readonly string[];
  /** @internal The rank that only NCCL RAS names. It is displayed like `heldUpBy`, but no verdict or action may use it. */
  readonly rasSuspect?: JobProgress["heldUpBy"];
}

/** Whether a job moves, and which rank holds it up. */
export function judgeRun(run: JobRun, now: number): JudgedRun {
  const alive = run.ranks.filter(isAlive);
  const log = leadingLog(run, now);
  const found = motionWithLog(motionOf(run, alive, now), log, now);
  const { motion, since = null, work } = found;
  const { heldUpBy, evidence } = causeOf(run, alive, found, now);
  const all = valuesOf(alive, ({ progress }) => progress);
  const going = all.filter(({ phase }) => phase !== "done");
  // The ranks are in the order of their numbers.
  const told = going.length > 0 ? going : all;
  const slowest = lowest(told, ({ step }) => step);
  const stepSeconds = Math.max(...told.map((progress) => progress.stepSeconds ?? 0));
  const losses = valuesOf(told, ({ loss }) => loss);
  const invalid = valuesOf(told, ({ invalidLossSince }) => invalidLossSince);
  const saved = valuesOf(all, ({ checkpoint }) => checkpoint);
  const makesNoStep =
    motion === "stuck" || (slowest !== undefined && (motion === "idle" || work !== undefined));
  return {
    motion,
    since,
    ...(work === undefined ? {} : { work: workText(work) }),
    step: slowest?.step ?? null,
    stepAt: slowest?.stepAt ?? null,
    stepsPerMinute: makesNoStep ? 0 : stepSeconds > 0 ? 60 / stepSeconds : null,
    loss: losses.find((loss) => typeof loss === "string") ?? losses[0] ?? null,
    invalidLossSince: invalid.length === 0 ? null : Math.min(...invalid),
    checkpoint: lowest(saved, ({ at }) => -at) ?? null,
    ...(log && loggedProgress(log, found, now)),
    ...(slowest !== undefined && losses.length === 0 && loggedLoss(run)),
    ranks: alive.length,
    world: run.world,
    heldUpBy: motion === "moving" ? null : heldUpBy,
    ...withRas(run, found, { heldUpBy, evidence }),
  };
}

/** The first item with the lowest value. */
function lowest<Item>(items: readonly Item[], select: (item: Item) => number): Item | undefined {
  let found = items[0];
  for (const item of items) if (select(item) < select(found as Item)) found = item;
  return found;
}

function withRas(
  run: JobRun,
  { motion }: Motion,
  own: StandingOut,
): Pick<JudgedRun, "evidence" | "rasSuspect"> {
  const finding = motion === "stuck" || motion === "may_be_stuck" ? rasFinding(run) : undefined;
  const ras = finding && describeRas(run, finding);
  if (own.heldUpBy === null && ras?.heldUpBy) return { evidence: own.evidence, rasSuspect: ras.heldUpBy };
  return { evidence: [...own.evidence, ...(ras?.evidence ?? [])] };
}

function causeOf(
  run: JobRun,
  alive: readonly PlacedRank[],
  { motion, still, work }: Motion,
  now: number,
): StandingOut {
  if (still === undefined && work !== undefined) return whoWorks(alive, work);
  if (still === undefined && motion !== "may_be_stuck") return { heldUpBy: null, evidence: [] };
  const found = still === undefined ? whoHasOddStack(run, now) : whoHoldsUp(run, still, now);
  return found.heldUpBy === null ? { ...found, evidence: [...found.evidence, ...stackEvidence(run)] } : found;
}

function motionOf(run: JobRun, alive: readonly PlacedRank[], now: number): Motion {
  const [free, bound] = [alive.filter(isInteractive), alive.filter((rank) => !isInteractive(rank))];
  const telling = tellingOf(run, bound);
  if (telling.length > 0) return motionBySteps(run, telling, bound, now);
  const ofNotebooks = motionOfNotebooks(free, now);
  const hasSpoken = ofNotebooks !== null && (ofNotebooks.motion !== "idle" || bound.length === 0);
  return hasSpoken ? ofNotebooks : motionByGpus(run, alive, now);
}

function isInteractive(rank: PlacedRank): boolean {
  return rank.isInteractive === true;
}

/** The ranks whose own word says whether the job moves. */
function tellingOf(run: JobRun, ranks: readonly PlacedRank[]): readonly PlacedRank[] {
  // Without `stops`, it is unknown what a rank does after its loop.
  const looping = ranks.filter(
    ({ progress, stops }) => progress !== null && (progress.phase !== "done" || stops),
  );
  const starting = ranks.filter(({ isStarting }) => isStarting);
  // A user's program may import ringrift.py and never train.
  if (!isJob(run) && !hasPeers(run)) return looping;
  const stepAt = Math.max(
    ...looping.map(({ progress }) =>
      progress !== null && progress.steps >= stepsToStart ? (progress.stepAt ?? 0) : 0,
    ),
  );
  // Some scripts watch their loader in one rank only.
  const isOneForAll = starting.length >= looping.length;
  return [...looping, ...starting.filter((rank) => !isOneForAll || stillSince(rank) > stepAt - 1)];
}

/** A notebook trains, works or waits for its user. Null where none says anything of itself. */
function motionOfNotebooks(ranks: readonly PlacedRank[], now: number): Motion | null {
  const telling = ranks.filter(phaseOf);
  if (telling.length === 0) return null;
  const since = Math.max(...telling.map(stillSince));
  const steps = ({ progress }: PlacedRank): boolean =>
    progress?.stepAt != null && now - progress.stepAt <= Math.max(30, 5 * (progress.stepSeconds ?? 0));
  if (telling.some(steps)) return { motion: "moving" };
  const work = workOf(telling, since);
  return work !== null && isAtWorkNow(work, now)
    ? { motion: "moving", since, work }
    : { motion: "idle", since: work?.at ?? since };
}
