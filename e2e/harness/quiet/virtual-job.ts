import { needsFreshGpuSamples } from "@ringrift/job-watch/internal";
import {
  type GpuSample,
  type KnownRank,
  nextRanks,
  type RankReading,
  readingOf,
  statusAt,
  toNodeRuns,
} from "@ringrift/job-watch/test-kit";
import type { NodeRun } from "@ringrift/protocol";
import type { RankPhase } from "@ringrift/protocol/internal";
import { type JobHabits, type Signs, type Stop, signs } from "./job-habits.ts";

export const startSeconds = 1_800_000_000;
export const lookSeconds = 5;
const sampleSeconds = 30;
/** The agent begins to measure after 10 s, and has a result one look later. */
const measuredSeconds = 15;
/** `ringrift.py` remembers its longest step for so many steps. */
const lateSteps = 200;

/** A training in virtual time, as the agents of its nodes see it. The last rank is the one that does things alone. */
export class VirtualJob {
  readonly nodes: readonly (0 | 1)[];
  readonly #owner: RankReading["owner"];
  readonly #habits: JobHabits;
  readonly #random: () => number;
  readonly #world: number;
  readonly #agents = [0, 1].map(() => ({
    ranks: [] as readonly KnownRank[],
    gpus: [] as readonly GpuSample[],
    sampledAt: 0,
  }));
  #step = 0;
  #stepAt: number;
  #stop: (Stop & { readonly until: number }) | null;
  #next: Stop | null = null;
  #long = { step: 0, seconds: 0 };

  constructor(id: string, habits: JobHabits, random: () => number, now: number) {
    this.#owner = { ...readingOf(0).owner, id };
    this.#habits = habits;
    this.#random = random;
    this.#world = habits.ranks ?? 4;
    this.nodes = this.#world === 1 ? [0] : [0, 1];
    const { start = { seconds: 20, does: signs.computes } } = habits;
    this.#stepAt = now;
    this.#stop = { ...start, phase: "starting", until: now + start.seconds };
  }

  /** After the next step, it does this. */
  plan(stop: Stop): void {
    this.#next = stop;
  }

  /** When the planned stop began; null before that. */
  get stoppedAt(): number | null {
    return this.#next === null && this.#stop !== null ? this.#stepAt : null;
  }

  /** One look of the agent of a node. */
  runsOn(node: 0 | 1, now: number): readonly NodeRun[] {
    this.#advance(now);
    const agent = this.#agents[node];
    if (agent === undefined) return [];
    const numbers = [2 * node, 2 * node + 1].filter((rank) => rank < this.#world);
    const age = now - agent.sampledAt;
    const { pollSeconds = sampleSeconds } = this.#habits;
    if (
      age >= pollSeconds ||
      (age >= sampleSeconds && needsFreshGpuSamples(toNodeRuns(agent.ranks, now), now))
    ) {
      agent.sampledAt = now;
      agent.gpus = numbers.map((rank) => {
        const { load, watts, memoryUse = null } = this.#signsOf(rank);
        return {
          busId: `gpu-${rank}`,
          utilizationRatio: load,
          powerWatts: watts,
          limitWatts: 700,
          memoryUse,
        };
      });
    }
    const readings = numbers.map((rank) => this.#readingOf(rank, now));
    const look = { readings, lastWords: () => null, outOfMemory: new Set<number>(), gpus: agent.gpus };
    agent.ranks = nextRanks(agent.ranks, look, now);
    return toNodeRuns(agent.ranks, now);
  }

  #advance(now: number): void {
    const { step, stops } = this.#habits;
    for (
      let end = this.#stop?.until ?? this.#stepAt + step;
      end <= now;
      end = this.#stop?.until ?? end + step
    ) {
      this.#step += 1;
      if (this.#stop !== null && this.#step > 2)
        this.#long = { step: this.#step, seconds: end - this.#stepAt };
      this.#stepAt = end;
      const stop = this.#next ?? stops.find(({ every }) => this.#step % every === 0);
      const part = this.#next === null ? 0.8 + 0.4 * this.#random() : 1;
      this.#stop = stop === undefined ? null : { ...stop, until: end + stop.seconds * part };
      this.#next = null;
    }
  }

  #isWaiting(rank: number): boolean {
    return this.#stop?.others !== undefined && rank !== this.#world - 1;
  }

  #signsOf(rank: number): Signs {
    return (
      (this.#isWaiting(rank) ? this.#stop?.others : this.#stop?.does) ?? this.#habits.trains ?? signs.trains
    );
  }

  #readingOf(rank: number, now: number): RankReading {
    const { cpu, helpers = 0, job = 0, bytes = 0 } = this.#signsOf(rank);
    const used = (cores: number, count = 0) => ({
      cpuSeconds: cores * lookSeconds,
      bytes: count * lookSeconds,
    });
    const usage = { seconds: lookSeconds, own: used(cpu, bytes), helpers: used(helpers), job: used(job) };
    return readingOf(rank, {
      owner: this.#owner,
      world: this.#world,
      meeting: `${this.#owner.id}-gpu-0:29500`,
      startedAt: startSeconds,
      isInteractive: this.#habits.isNotebook === true,
      status: this.#habits.isSilent ? null : this.#statusOf(rank),
      usage: now - this.#stepAt > measuredSeconds ? usage : undefined,
    });
  }

  #statusOf(rank: number): RankReading["status"] {
    const [step, phaseAt] = [this.#step, this.#stepAt];
    const phase: RankPhase = (this.#isWaiting(rank) ? undefined : this.#stop?.phase) ?? "step";
    const status = statusAt(step, { rank, world: this.#world, phaseAt, asksLoader: phase === "data" });
    if (step === 0 || status.progress === null) return { ...status, progress: null };
    const stepSeconds = step > 2 ? this.#habits.step : null;
    const long = step - this.#long.step < lateSteps ? this.#long.seconds : 0;
    const longestStepSeconds = stepSeconds && Math.max(stepSeconds, long);
    return {
      ...status,
      progress: { ...status.progress, stepAt: phaseAt, phase, phaseAt, stepSeconds, longestStepSeconds },
    };
  }
}
