// core: pure

/** Slurm's token bucket for the requests of one UID, from all hosts together. */
export interface RateLimit {
  readonly bucketSize: number;
  /** Tokens per period. */
  readonly refillRate: number;
  readonly refillPeriodSeconds: number;
}

/**
 * Null if no limit applies to the user.
 *
 * @param config The output of `scontrol show config`.
 */
export function parseRateLimit(config: string, uid: number): RateLimit | null {
  const parameters = /^SlurmctldParameters[ \t]*=(.*)/m.exec(config)?.[1] ?? "";
  const isExempt = uid === 0 || uid === Number(/^SlurmUser\s*=.*\((\d+)\)/m.exec(config)?.[1]);
  // Versions before 23.02 accept the parameter and ignore it.
  const isIgnored = Number(/^SLURM_VERSION\s*=\s*(\d+)/m.exec(config)?.[1]) < 23;
  if (!/rl_enable/i.test(parameters) || isExempt || isIgnored) return null;
  const read = (name: string, fallback: number): number =>
    Number(new RegExp(`${name}=(\\d{1,9})`, "i").exec(parameters)?.[1] ?? fallback);
  return {
    bucketSize: read("rl_bucket_size", 30),
    refillRate: read("rl_refill_rate", 2),
    refillPeriodSeconds: Math.max(1, read("rl_refill_period", 1)),
  };
}

/** The sustained rate. A refill cannot exceed the bucket. */
export function requestsPerSecond({ bucketSize, refillRate, refillPeriodSeconds }: RateLimit): number {
  return Math.min(bucketSize, refillRate) / refillPeriodSeconds;
}

export function rateLimitText({ bucketSize, refillRate, refillPeriodSeconds }: RateLimit): string {
  return `rl_enable: bursts of ${bucketSize} requests, then ${refillRate} every ${refillPeriodSeconds} s`;
}

/** An estimate of the tokens in Slurm's bucket. */
export interface Tokens {
  readonly count: number;
  readonly at: number;
}

/** The rest is left to the other servers and the agents, which can have the same UID. */
const ownShare = 0.75;

export function tokensAt({ count, at }: Tokens, limit: RateLimit, now: number): number {
  return Math.min(limit.bucketSize, count + (now - at) * ownShare * requestsPerSecond(limit));
}

/** The tokens that background queries leave in the bucket. */
export function reserveOf({ bucketSize }: RateLimit): number {
  return Math.floor((bucketSize * 2) / 3);
}

/** Measured with sdiag on Slurm 24.11: queries of jobs and nodes, which all have `--local`, send a second request. */
export function requestsOf(commandLine: readonly string[]): number {
  if (commandLine.includes("--version") || commandLine[0] === "sacctmgr") return 0;
  return commandLine.includes("--local") ? 2 : 1;
}

/** How many jobs may be queried one by one instead of in bulk. At 4 requests each, they use 40% of a 10 s poll's tokens. */
export function singleQueriesWithin(limit: RateLimit | null | undefined, unlimited: number): number {
  return limit == null ? unlimited : Math.min(unlimited, Math.ceil(requestsPerSecond(limit)));
}
