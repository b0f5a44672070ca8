import type { KnownRank } from "./known-rank.ts";
import { ownerOf } from "./next-ranks.ts";
import { describeRunEnd, type EndReason, type RunEnd } from "./run-end.ts";
import type { SlurmEnd } from "./slurm-end.ts";

/** So long an end is held back while Slurm is about to know it. */
const heldSeconds = 300;
const soonSeconds = 5;
/** Slurm forgets a job five minutes after its end. */
const rarelySeconds = 120;
const followedSeconds = 7 * 86_400;
const mostFollowed = 64;

/** A run of a job of Slurm whose end Slurm does not know yet. */
interface Followed {
  readonly id: string;
  readonly group: readonly KnownRank[];
  readonly endedAt: number;
  readonly otherwise: EndReason | null;
  askAt: number;
  /** What was told without Slurm's word. */
  told: RunEnd | null;
}

/** Tells the ends of runs. Where the batch script goes on, that is what the ranks know, and once more if Slurm knows more in the end. */
export class RunEnds {
  readonly #ask: (id: string, signal: AbortSignal) => Promise<SlurmEnd>;
  #followed: Followed[] = [];
  #ready: RunEnd[] = [];

  constructor(ask: (id: string, signal: AbortSignal) => Promise<SlurmEnd>) {
    this.#ask = ask;
  }

  /** The ranks whose end is held back. The next start of the agent must find them again. */
  get held(): readonly KnownRank[] {
    return this.#followed.flatMap(({ group, told }) => (told === null ? group : []));
  }

  /** @param otherwise What counts where Slurm says nothing. */
  add(group: readonly KnownRank[], otherwise: EndReason | null, now: number): void {
    const { kind, id } = ownerOf(group);
    if (kind !== "slurm") {
      this.#ready.push(describeRunEnd(group, otherwise));
      return;
    }
    // The end of a job belongs to its last run.
    for (const earlier of this.#followed.filter((each) => each.id === id)) this.#finish(earlier, null);
    this.#followed.push({ id, group, endedAt: now, otherwise, askAt: now, told: null });
    for (const oldest of this.#followed.slice(0, -mostFollowed)) this.#finish(oldest, null);
  }

  /** @param running The ranks that run now. */
  async take(running: readonly KnownRank[], now: number, signal: AbortSignal): Promise<readonly RunEnd[]> {
    for (const each of this.#followed.filter(({ askAt }) => now >= askAt)) {
      const waited = now - each.endedAt;
      const goesOn = running.some(({ owner }) => owner.kind === "slurm" && owner.id === each.id);
      const said = goesOn || waited > followedSeconds ? "none" : await this.#ask(each.id, signal);
      each.askAt = now + Math.min(rarelySeconds, Math.max(soonSeconds, waited / 4));
      if (typeof said === "object") this.#finish(each, said);
      else if (said === "none") this.#finish(each, null);
      else if (each.told === null && (said === "running" || waited >= heldSeconds)) {
        each.told = describeRunEnd(each.group, each.otherwise);
        this.#ready.push(each.told);
      }
    }
    return this.#ready.splice(0);
  }

  #finish(followed: Followed, said: EndReason | null): void {
    const { group, otherwise, told } = followed;
    this.#followed = this.#followed.filter((each) => each !== followed);
    const end = describeRunEnd(group, said ?? otherwise);
    const isNews = said !== null && (said.failed !== false || end.failed !== told?.failed);
    if (told === null || isNews) this.#ready.push(end);
  }
}
