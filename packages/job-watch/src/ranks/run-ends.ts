import { faultWindowSeconds } from "@ringrift/diagnosis/internal";
import type { JobEnd, UnknownEnd } from "@ringrift/scheduler/internal/job-ends";
import { composeOutcome, type Exit, type Outcome, toRunEnd } from "../ends/job-outcome.ts";
import { linkFaults, type NodeEvidence } from "../ends/linked-faults.ts";
import { isRank, isSameRun, type KnownRank } from "./known-rank.ts";
import { isTraining, type RunEnd } from "./run-end.ts";

/** So long an end is held back while Slurm is about to know it. */
const heldSeconds = 300;
const soonSeconds = 5;
/** Slurm forgets a job five minutes after its end. */
const rarelySeconds = 120;
const followedSeconds = 7 * 86_400;
const mostFollowed = 64;

/** A run whose record can still change: the scheduler has no final state yet, or a fault may still be found. */
interface Followed {
  exit: Exit;
  readonly addedAt: number;
  /** Null once the scheduler has nothing more to add. */
  askAt: number | null;
  askedAt: number;
  isHeld: boolean;
  published: Outcome | null;
}

export interface Ends {
  /** New and revised records. */
  readonly outcomes: readonly Outcome[];
  /** The same as `JOB_ENDED` events, which are only revised with news from the scheduler. */
  readonly ended: readonly RunEnd[];
  /** All records that can still change, published or not. */
  readonly open: readonly Outcome[];
}

/** Publishes one record for each run that has ended, and revises it when the scheduler or a check adds to it. */
export class RunEnds {
  readonly #ask: (group: readonly KnownRank[], signal: AbortSignal) => Promise<JobEnd | UnknownEnd>;
  #followed: Followed[] = [];

  constructor(ask: (group: readonly KnownRank[], signal: AbortSignal) => Promise<JobEnd | UnknownEnd>) {
    this.#ask = ask;
  }

  /** The ranks whose end is held back. The next start of the agent must find them again. */
  get held(): readonly KnownRank[] {
    return this.#followed.flatMap(({ exit, isHeld }) => (isHeld ? exit.group : []));
  }

  /**
   * Whether a run of this process's job has used a GPU or reported steps, and has only just ended or awaits its state.
   *
   * @param hasFailed A process that failed in the same script is a retry, which takes over.
   */
  awaitsTraining(process: KnownRank, hasFailed = false): boolean {
    return this.#followed.some(({ exit }) =>
      exit.group.some(
        (one) =>
          one.owner.kind === "slurm" &&
          isSameRun(one, process) &&
          isRank(one) &&
          !(hasFailed && one.command === process.command),
      ),
    );
  }

  add(exit: Pick<Exit, "group" | "hasRestarted" | "output">, now: number): void {
    const isSameJob = ({ exit: { group } }: Followed): boolean =>
      group.some((one) => exit.group.some((other) => one.owner.kind === "slurm" && isSameRun(one, other)));
    // The end of a job belongs to its last run.
    for (const each of [...this.#followed.filter(isSameJob), ...this.#followed.slice(0, -mostFollowed)])
      Object.assign(each, { askAt: null, isHeld: false });
    const known = { ...exit, faults: [], said: null };
    this.#followed.push({
      exit: known,
      addedAt: now,
      askAt: now,
      askedAt: now,
      isHeld: true,
      published: null,
    });
  }

  /** @param running The ranks that run now, and the processes that are starting. */
  async take(
    running: readonly KnownRank[],
    node: NodeEvidence,
    now: number,
    signal: AbortSignal,
  ): Promise<Ends> {
    const ends = { outcomes: [] as Outcome[], ended: [] as RunEnd[], open: [] as Outcome[] };
    for (const each of this.#followed) {
      const isDue = each.askAt !== null && now >= each.askAt;
      const isRecent = now - each.addedAt <= faultWindowSeconds;
      if (isDue) await this.#askScheduler(each, running, now, signal);
      if (isRecent) each.exit = withFaults(each.exit, node, now);
      if (!isDue && !isRecent && each.published !== null) continue;
      const outcome = composeOutcome(each.exit);
      ends.open.push(outcome);
      const { published } = each;
      if (each.isHeld || !isWorthRecording(each.exit, outcome)) continue;
      if (JSON.stringify(outcome) === JSON.stringify(published)) continue;
      ends.outcomes.push(outcome);
      if (published === null || isSchedulerNews(published, outcome)) ends.ended.push(toRunEnd(outcome));
      each.published = outcome;
    }
    this.#followed = this.#followed.filter(
      ({ askAt, askedAt }) => askAt !== null || now - askedAt <= faultWindowSeconds,
    );
    return ends;
  }

  async #askScheduler(
    each: Followed,
    running: readonly KnownRank[],
    now: number,
    signal: AbortSignal,
  ): Promise<void> {
    const { group } = each.exit;
    const waited = now - each.addedAt;
    const later = running.filter(
      (one) => one.owner.kind === "slurm" && group.some((other) => isSameRun(one, other)),
    );
    const isRetried = later.some((one) => group.some(({ command }) => command === one.command));
    const isOver = later.some(isRank) || waited > followedSeconds;
    const said = isOver ? "none" : isRetried ? "running" : await this.#ask(group, signal);
    if (typeof said === "object") each.exit = { ...each.exit, said };
    if (said === "hidden") each.exit = { ...each.exit, isHidden: true };
    if (said === "requeued") each.exit = { ...each.exit, isRequeued: true };
    each.askedAt = now;
    const isOpen = said === "running" || said === "ending";
    each.askAt = isOpen ? now + Math.min(rarelySeconds, Math.max(soonSeconds, waited / 4)) : null;
    each.isHeld &&= said === "ending" && waited < heldSeconds;
  }
}

/** Keeps the faults that were found earlier if they have cleared since. */
export function withFaults(exit: Exit, node: NodeEvidence, now: number): Exit {
  const childPids = exit.output.logs.flat().flatMap(({ pid }) => pid ?? []);
  const faults = linkFaults(exit.group, childPids, node, now);
  const isNew = faults.some(
    (one) => !exit.faults.some(({ kind, subject }) => kind === one.kind && subject === one.subject),
  );
  return isNew ? { ...exit, faults } : exit;
}

/** A brief use of a GPU is recorded only if it failed or was a whole Slurm job. */
function isWorthRecording({ group }: Exit, { failed, scheduler, gpus, job }: Outcome): boolean {
  return (
    (isTraining(group) && group.some(isRank)) ||
    failed === true ||
    (job.kind === "slurm" && scheduler !== null && gpus > 0)
  );
}

function isSchedulerNews(before: Outcome, next: Outcome): boolean {
  const state = next.scheduler?.state;
  return (
    before.scheduler === null &&
    state !== undefined &&
    (state !== "completed" || next.failed !== before.failed)
  );
}
