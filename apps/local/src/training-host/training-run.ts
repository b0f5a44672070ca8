interface Pace {
  readonly stepSeconds: number;
  readonly checkpointSteps: number;
  readonly stepsBefore: number;
}

const usualLoaderShare = 0.03;
/** Steps after a checkpoint during which it is written. */
const stepsOfSaving = 5;
const inProcessGroup = 8;
const [dataPhase, stepPhase, donePhase] = [1, 2, 5];

/** One rank of a run, on the host where its process is. */
export interface RankProcess {
  readonly pid: number;
  readonly startTicks: number;
  readonly rank: number;
}

/** A training over many hosts. Its ranks make each step together, and one that stands still holds up all others. */
export class TrainingRun {
  readonly world: number;
  /** Its ranks report a clean exit. */
  isFinished = false;
  readonly #pace: Pace;
  #stepSeconds: number;
  /** As if all steps had taken as long as the current ones. */
  #firstStepAt: number;
  /** By rank: the extra loader time per step since step `from`, and its total until then. */
  readonly #delays = new Map<number, { seconds: number; from: number; before: number }>();
  #checkpoint = { step: -1, at: 0 };
  #heldUp: { readonly at: number; readonly by: number | null } | null = null;

  constructor(world: number, pace: Pace = { stepSeconds: 2, checkpointSteps: 60, stepsBefore: 18_000 }) {
    this.#pace = pace;
    this.#stepSeconds = pace.stepSeconds;
    this.#firstStepAt = monotonicSeconds() - pace.stepsBefore * pace.stepSeconds;
    this.world = world;
  }

  /** The rank that loads data and gets none. */
  get heldUpBy(): number | null {
    return this.#heldUp?.by ?? null;
  }

  get step(): number {
    return Math.floor(((this.#heldUp?.at ?? monotonicSeconds()) - this.#firstStepAt) / this.#stepSeconds);
  }

  get isSaving(): boolean {
    return this.#heldUp === null && this.step % this.#pace.checkpointSteps < stepsOfSaving;
  }

  /**
   * No rank makes a step any more.
   *
   * @param by The one that is the reason; null for one that is gone
   */
  holdUp(by: number | null, secondsAgo = 0): void {
    this.#heldUp ??= { at: monotonicSeconds() - secondsAgo, by };
  }

  goOn(): void {
    if (this.#heldUp !== null) this.#firstStepAt += monotonicSeconds() - this.#heldUp.at;
    this.#heldUp = null;
  }

  /** From now on, each step waits this much longer for one rank's data. */
  delayLoader(rank: number, seconds: number): void {
    const [step, stepSeconds] = [this.step, this.#pace.stepSeconds + seconds];
    this.#delays.set(rank, { seconds, from: step, before: this.#totalDelay(rank, step) });
    this.#firstStepAt += step * (this.#stepSeconds - stepSeconds);
    this.#stepSeconds = stepSeconds;
  }

  #totalDelay(rank: number, step: number): number {
    const { seconds = 0, from = 0, before = 0 } = this.#delays.get(rank) ?? {};
    return before + seconds * (step - from);
  }

  /** What `ringrift.py` keeps in the file of a rank. */
  statusOf({ pid, startTicks, rank }: RankProcess): Buffer {
    const [step, stepSeconds] = [this.step, this.#stepSeconds];
    const timeOf = (one: number): number => this.#firstStepAt + one * stepSeconds;
    const saved = step - (step % this.#pace.checkpointSteps);
    if (saved !== this.#checkpoint.step) this.#checkpoint = { step: saved, at: timeOf(saved) };
    const savedAt = this.#checkpoint.at;
    const phase = this.isFinished ? donePhase : rank === this.heldUpBy ? dataPhase : stepPhase;
    const status = Buffer.alloc(512);
    status.write("RINGRIFT");
    status.writeUInt32LE(1, 8);
    status.writeUInt32LE(pid, 12);
    status.writeInt32LE(rank, 16);
    status.writeInt32LE(this.world, 20);
    status.writeBigUInt64LE(BigInt(startTicks), 24);
    const times = [stepSeconds, stepSeconds, stepSeconds / 10, stepSeconds, Number.NaN];
    const loss = 40 / Math.sqrt(step);
    const state = [step, timeOf(step), step, phase, timeOf(step), ...times, loss, timeOf(step)];
    const end = this.isFinished ? [1, timeOf(step)] : [0, Number.NaN];
    const all = [step, ...state, saved, savedAt, savedAt, ...end, step];
    for (const [index, value] of all.entries()) status.writeDoubleLE(value, 32 + index * 8);
    status.writeUInt8(inProcessGroup, 184);
    status.writeDoubleLE(
      step * this.#pace.stepSeconds * usualLoaderShare + this.#totalDelay(rank, step),
      208,
    );
    status.writeDoubleLE(timeOf(step), 216);
    return status;
  }
}

/** By the clock that all processes of a machine share. */
function monotonicSeconds(): number {
  return Number(process.hrtime.bigint()) / 1e9;
}
