import { type HealthLevel, processThresholds, type ThresholdValues } from "@ringrift/protocol";
import { reasonsOf } from "./explain.ts";
import { type SystemInputs, type SystemScore, scoreSystem } from "./score.ts";
import { readSystemInputs } from "./source.ts";

/** A score with its reasons in words. */
export interface SystemHealth extends SystemScore {
  readonly reasons: readonly string[];
}

export interface UnifiedHealthManagerOptions {
  /** Reads the inputs from live data, without waiting for anything. */
  readonly read: () => SystemInputs;
  /** Those that differ from the defaults. */
  readonly thresholds?: Partial<ThresholdValues>;
}

/**
 * Scores a live system each time it is asked. Without options, it uses the process-wide source and thresholds.
 *
 * @example
 * import { UnifiedHealthManager } from "@ringrift/scorer";
 *
 * const { score, level } = new UnifiedHealthManager().getSystemHealth();
 * console.log(score, level); // null UNKNOWN
 */
export class UnifiedHealthManager {
  readonly #read: () => SystemInputs;
  readonly #thresholds: Partial<ThresholdValues>;

  constructor(
    options: UnifiedHealthManagerOptions = { read: readSystemInputs, thresholds: processThresholds() },
  ) {
    this.#read = options.read;
    this.#thresholds = options.thresholds ?? {};
  }

  /** @throws RingRiftError as {@link scoreSystem} does. */
  getSystemHealth(): SystemHealth {
    const result = scoreSystem(this.#read(), this.#thresholds);
    return { ...result, reasons: reasonsOf(result) };
  }

  getSystemHealthScore(): number | null {
    return this.getSystemHealth().score;
  }

  getSystemHealthLevel(): HealthLevel {
    return this.getSystemHealth().level;
  }
}

/**
 * Returns the score from 0 to 100, or null if no component is known. Without `inputs`, it uses the process-wide
 * thresholds and the source given to `setSystemHealthSource`.
 *
 * @example
 * import { getSystemHealthScore } from "@ringrift/scorer";
 *
 * console.log(getSystemHealthScore()); // null
 */
export function getSystemHealthScore(
  inputs?: SystemInputs,
  thresholds?: Partial<ThresholdValues>,
): number | null {
  return scoreOf(inputs, thresholds).score;
}

/**
 * Returns the level of {@link getSystemHealthScore}, or `UNKNOWN` if there is no score.
 *
 * @example
 * import { getSystemHealthLevel } from "@ringrift/scorer";
 *
 * console.log(getSystemHealthLevel()); // UNKNOWN
 */
export function getSystemHealthLevel(
  inputs?: SystemInputs,
  thresholds?: Partial<ThresholdValues>,
): HealthLevel {
  return scoreOf(inputs, thresholds).level;
}

function scoreOf(inputs?: SystemInputs, thresholds?: Partial<ThresholdValues>): SystemScore {
  return inputs === undefined
    ? scoreSystem(readSystemInputs(), { ...processThresholds(), ...thresholds })
    : scoreSystem(inputs, thresholds);
}
