// When a daemon is started again after a crash. Times are monotonic milliseconds.
import type { DaemonMemory } from "./daemon-memory.ts";

export interface RestartLimits {
  /** Ready this long, a run counts as stable: the next crash restarts at once. */
  readonly stableMs: number;
  readonly firstDelayMs: number;
  readonly maxDelayMs: number;
  /** Each delay is spread by this share up and down, 0-1. */
  readonly jitterRatio: number;
  /** This many crashes in `burstWindowMs` are a crash loop. */
  readonly burstDeaths: number;
  readonly burstWindowMs: number;
  /** More crashes than this in an hour are a crash loop. */
  readonly hourlyDeaths: number;
  /** How often a crash-looping daemon is tried again. */
  readonly degradedRetryMs: number;
}

const hourMs = 3_600_000;
/**
 * Time before the next try to start a program that could not be started. It doubles with each try.
 */
const firstTryMs = 1_000;
const longestTryMs = 60_000;

/** The defaults; a critical daemon in a crash loop is tried three times as often. */
export function defaultRestartLimits(critical: boolean): RestartLimits {
  return {
    stableMs: 60_000,
    firstDelayMs: 1_000,
    maxDelayMs: 60_000,
    jitterRatio: 0.2,
    burstDeaths: 5,
    burstWindowMs: 120_000,
    hourlyDeaths: 10,
    degradedRetryMs: critical ? 300_000 : 900_000,
  };
}

/** Delay before restart number `attempt` (from 0) of a run of crashes, without jitter. */
export function backoffMs(limits: RestartLimits, attempt: number): number {
  return Math.min(limits.maxDelayMs, limits.firstDelayMs * 2 ** attempt);
}

/**
 * Shortest time in which so many crashes can happen: the first restart is immediate, and jitter is
 * at its shortest.
 */
function shortestSpanMs(limits: RestartLimits, crashes: number): number {
  let total = 0;
  for (let attempt = 0; attempt < crashes - 2; attempt += 1) {
    total += backoffMs(limits, attempt) * (1 - limits.jitterRatio);
  }
  return total;
}

/** Why a limit can never be reached, with the arithmetic, or null when all can. */
export function unreachableLimit(limits: RestartLimits): string | null {
  const burst = shortestSpanMs(limits, limits.burstDeaths);
  // A crash as old as the window is no longer in it.
  if (burst >= limits.burstWindowMs) {
    return `${limits.burstDeaths} crashes take at least ${seconds(burst)} s (${delaysText(limits, limits.burstDeaths)}), which exceeds the ${seconds(limits.burstWindowMs)} s window, so a crash loop would never be detected`;
  }
  if (limits.burstWindowMs <= hourMs && limits.burstDeaths > limits.hourlyDeaths + 1) {
    return `${limits.burstDeaths} crashes in ${seconds(limits.burstWindowMs)} s can never be reached: crash ${limits.hourlyDeaths + 1} already exceeds the hourly limit of ${limits.hourlyDeaths}`;
  }
  const hourly = shortestSpanMs(limits, limits.hourlyDeaths + 1);
  if (hourly >= hourMs) {
    return `${limits.hourlyDeaths + 1} crashes take at least ${seconds(hourly)} s (${delaysText(limits, limits.hourlyDeaths + 1)}), which exceeds 1 hour, so the hourly limit would never be reached`;
  }
  return null;
}

function delaysText(limits: RestartLimits, crashes: number): string {
  const delays = Array.from({ length: Math.min(crashes - 1, 8) }, (_, i) =>
    seconds(i === 0 ? 0 : backoffMs(limits, i - 1)),
  );
  const more = crashes - 1 > delays.length ? "+…" : "";
  return `delays ${delays.join("+")}${more} s, minus ${Math.round(limits.jitterRatio * 100)}% jitter`;
}

function seconds(ms: number): string {
  return String(Math.round(ms / 10) / 100);
}

/** Crashes up to the last one, and the time in which they happened. */
export interface CrashCount {
  readonly crashes: number;
  readonly windowMs: number;
}

export interface RestartDecision {
  readonly kind: "restart" | "degraded";
  readonly delayMs: number;
  readonly reason: string;
}

type PolicyMemory = Pick<DaemonMemory, "attempt" | "crashLooping" | "deathAgesMs">;

/** The restart memory of one daemon. Keeps at most as many crashes as its larger limit needs. */
export class RestartPolicy {
  readonly #limits: RestartLimits;
  #crashes: number[] = [];
  #attempt = 0;
  /** Tries since the last run in which the program did not even start. */
  #vainTries = 0;
  #degraded = false;

  /** `memory` is of an earlier supervisor, aged up to `now`. */
  constructor(limits: RestartLimits, memory: PolicyMemory | null = null, now = 0) {
    this.#limits = limits;
    if (memory === null) return;
    this.#attempt = memory.attempt;
    this.#degraded = memory.crashLooping;
    this.#crashes = memory.deathAgesMs.map((ageMs) => now - ageMs);
  }

  memory(now: number): PolicyMemory {
    return {
      attempt: this.#attempt,
      crashLooping: this.#degraded,
      deathAgesMs: this.#crashes.map((at) => now - at),
    };
  }

  /** True from the crash that made it a crash loop until a run is stable. */
  get degraded(): boolean {
    return this.#degraded;
  }

  /** The crashes that made or keep the crash loop; null outside of one. */
  get crashLoop(): CrashCount | null {
    if (!this.#degraded) return null;
    const { burstDeaths, burstWindowMs } = this.#limits;
    const inBurst = this.#crashesWithin(burstWindowMs);
    return inBurst >= burstDeaths
      ? { crashes: inBurst, windowMs: burstWindowMs }
      : { crashes: this.#crashesWithin(hourMs), windowMs: hourMs };
  }

  /** A run has been ready for `stableMs`: the crash loop, if any, is over. */
  stable(): void {
    this.#degraded = false;
    this.#attempt = 0;
    this.#vainTries = 0;
  }

  /**
   * The program could not be started, which is no crash. Returns the milliseconds until the next
   * try: few at first, as during a deployment.
   */
  notStarted(random: number): number {
    const delayMs = Math.min(longestTryMs, firstTryMs * 2 ** this.#vainTries);
    this.#vainTries += 1;
    return this.#spread(delayMs, random);
  }

  /** An operator starts it anew: everything is forgotten. */
  reset(): void {
    this.stable();
    this.#crashes = [];
  }

  /**
   * `readySince` is when the run that ended became ready; null if it never did. `random` is in [0,
   * 1).
   */
  exited(now: number, readySince: number | null, random: number): RestartDecision {
    const limits = this.#limits;
    const wasStable = readySince !== null && now - readySince >= limits.stableMs;
    this.#vainTries = 0;
    if (wasStable) this.stable();
    this.#remember(now);
    // One crash is no loop, however short the run: a daemon with no earlier crash restarts at once.
    const isFirst = readySince !== null && this.#crashes.length === 1 && this.#attempt === 0;
    const inBurst = this.#crashesWithin(limits.burstWindowMs);
    const inHour = this.#crashesWithin(hourMs);
    const burst = inBurst >= limits.burstDeaths;
    const hourly = inHour > limits.hourlyDeaths;
    if (this.#degraded || burst || hourly) {
      this.#degraded = true;
      const why = burst
        ? `crashed ${inBurst} times in ${limits.burstWindowMs / 1000} s`
        : hourly
          ? `crashed ${inHour} times in an hour`
          : "crashed again before becoming stable";
      return {
        kind: "degraded",
        delayMs: limits.degradedRetryMs,
        reason: `The daemon ${why}. Next restart in ${limits.degradedRetryMs / 1000} s.`,
      };
    }
    if (wasStable || isFirst) {
      const what = wasStable ? "first crash after a stable run" : "first crash";
      return { kind: "restart", delayMs: 0, reason: `${what}, restarting immediately` };
    }
    const delayMs = this.#spread(backoffMs(limits, this.#attempt), random);
    this.#attempt += 1;
    return { kind: "restart", delayMs, reason: `restarting in ${seconds(delayMs)} s` };
  }

  #spread(delayMs: number, random: number): number {
    return Math.round(delayMs * (1 + this.#limits.jitterRatio * (2 * random - 1)));
  }

  /** Counted back from the last crash, so that the number stands still until the next one. */
  #crashesWithin(windowMs: number): number {
    const last = Math.max(...this.#crashes);
    return this.#crashes.filter((at) => last - at < windowMs).length;
  }

  #remember(now: number): void {
    const windowMs = Math.max(hourMs, this.#limits.burstWindowMs);
    const most = Math.max(this.#limits.burstDeaths, this.#limits.hourlyDeaths + 1);
    this.#crashes = [...this.#crashes, now].filter((at) => now - at < windowMs).slice(-most);
  }
}
