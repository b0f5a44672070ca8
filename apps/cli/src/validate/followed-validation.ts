// core: pure
import type { Validation, ValidationOutcome } from "@ringrift/protocol/internal";

/** Longer than an agent's lease, so its tests have stopped by then. */
const patienceSeconds = 150;

/** One node of `ringrift validate`. */
export interface FollowedValidation {
  readonly node: string;
  readonly validation: Validation | null;
  /** Why there will be no result. */
  readonly error: string | null;
  readonly seenAt: number;
}

export function isRunning({ validation, error }: FollowedValidation): boolean {
  return error === null && validation?.result === null;
}

export function outcomeOf({ validation }: FollowedValidation): ValidationOutcome {
  return validation?.result?.outcome ?? "could_not_test";
}

/** @param listed The node's latest validation, which can be an earlier one on a server that lags. */
export function follow(
  before: FollowedValidation,
  listed: { readonly isConnected: boolean; readonly validation: Validation } | undefined,
  now: number,
): FollowedValidation {
  if (!isRunning(before)) return before;
  const own = listed?.validation.id === before.validation?.id ? listed : undefined;
  if (own !== undefined && (own.isConnected || own.validation.result !== null))
    return { ...before, validation: own.validation, seenAt: now };
  if (now - before.seenAt < patienceSeconds) return before;
  return {
    ...before,
    error: `No status was available for ${patienceSeconds} s. Check the node and the servers with \`ringrift status\`.`,
  };
}
