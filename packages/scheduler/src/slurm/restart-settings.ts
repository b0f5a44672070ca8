// core: pure
import type { RestartWarning } from "../adapter.ts";
import { parseRateLimit, type RateLimit, rateLimitText, requestsPerSecond } from "./rate-limit.ts";

/** A failed job is decided within this time of its end. */
const decisionSeconds = 120;
/** A restart runs about 15 commands, most of which send 2 requests. */
const requestsPerRestart = 30;
/** A throttled command retries after 1, 3 and 6 s, and a restart needs its job reads within 5 s. */
const maxRefillSeconds = 3;

/** @param config The output of `scontrol show config`. */
export function restartWarnings(config: string, uid: number): readonly RestartWarning[] {
  const warnings: RestartWarning[] = [];
  // With 0, Slurm never purges a job.
  const ageSeconds = Number(/^MinJobAge\s*=\s*(\d+)/m.exec(config)?.[1] ?? 0);
  if (ageSeconds > 0 && ageSeconds < decisionSeconds)
    warnings.push({
      setting: "MinJobAge",
      problem: `With MinJobAge=${ageSeconds}, Slurm can purge a failed job before its automatic job restart, which can take ${decisionSeconds} s.`,
      nextStep: `Set MinJobAge to at least ${decisionSeconds} in slurm.conf.`,
    });
  const limit = parseRateLimit(config, uid);
  if (limit !== null && isTooLow(limit))
    warnings.push({
      setting: "rl_enable",
      problem: `Slurm's rate limit (${rateLimitText(limit)}) is too low for reliable automatic job restarts.`,
      nextStep:
        "Set at least rl_bucket_size=30 and rl_refill_rate=2, with rl_refill_period=1, in SlurmctldParameters. Or run the servers as SlurmUser, which is exempt.",
    });
  return warnings;
}

function isTooLow(limit: RateLimit): boolean {
  const waitsForRefill = limit.bucketSize < 2 * requestsPerRestart;
  if (!waitsForRefill) return requestsPerSecond(limit) < 1;
  return requestsPerSecond(limit) < 2 || limit.refillPeriodSeconds > maxRefillSeconds;
}
