// core: pure
import type { HealthLevel } from "@ringrift/protocol";

/**
 * The levels of the health score. Each value equals its name.
 *
 * @example
 * import { getSystemHealthLevel, SystemHealthLevel } from "@ringrift/scorer";
 *
 * const level: SystemHealthLevel = getSystemHealthLevel();
 * console.log(level === SystemHealthLevel.UNKNOWN); // true
 */
export const SystemHealthLevel: { readonly [Level in HealthLevel]: Level } = {
  HEALTHY: "HEALTHY",
  DEGRADED: "DEGRADED",
  UNHEALTHY: "UNHEALTHY",
  CRITICAL: "CRITICAL",
  UNKNOWN: "UNKNOWN",
};
export type SystemHealthLevel = HealthLevel;
