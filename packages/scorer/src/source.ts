import { RingRiftError } from "@ringrift/protocol";
import type { SystemInputs } from "./score.ts";

let source: (() => Partial<SystemInputs>) | null = null;

/**
 * Sets the process-wide source of the health score; null removes it. `read` is called for every score, so the
 * scorer holds no data that could go stale. Omitted inputs are unknown.
 *
 * @throws RingRiftError `SCORE_INPUT_INVALID` if `read` is not a function or null.
 *
 * @example
 * import { getSystemHealthScore, setSystemHealthSource } from "@ringrift/scorer";
 *
 * setSystemHealthSource(() => ({ nodes: { online: 3, expected: 4 } }));
 * console.log(getSystemHealthScore()); // 75
 */
export function setSystemHealthSource(read: (() => Partial<SystemInputs>) | null): void {
  if (read !== null && typeof read !== "function")
    throw new RingRiftError("Invalid health source: expected a function or null.", {
      code: "SCORE_INPUT_INVALID",
      nextStep: "Pass a function that returns the current inputs.",
    });
  source = read;
}

export function readSystemInputs(): SystemInputs {
  return {
    nodes: null,
    circuits: null,
    recentErrors: null,
    recoveries: null,
    quorumHeld: null,
    ...source?.(),
  };
}
