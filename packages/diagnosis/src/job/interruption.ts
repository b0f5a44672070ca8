// core: pure
import type { JobHang, JobOutcome } from "@ringrift/protocol/internal";
import { faultRole } from "./fault-role.ts";
import { collectEvidence, findCause } from "./job-cause.ts";

/** A failure that a restart can overcome. */
export interface Interruption {
  readonly since: number;
  /** Null for a hang that no node fault explains. */
  readonly faultyNode: string | null;
}

/** Null unless an agent observed the deciding node fault, or the attempt ended in a confirmed hang. A verdict can rest on log text alone. */
export function findInterruption(parts: readonly JobOutcome[], hang?: JobHang): Interruption | null {
  if (parts.some(({ loss }) => typeof loss === "string")) return null;
  const { fault, node, isLocal, isHang, verdict } = findCause(collectEvidence(parts, hang));
  const since = hang?.since ?? Math.min(...parts.map(({ firstExitAt }) => firstExitAt));
  const role = fault && faultRole(fault);
  if (role === "hardware" || role === "network" || isLocal) return { since, faultyNode: node };
  const isOwnError = !isHang && (verdict === "job" || verdict === "scheduler");
  return hang?.isConfirmed && !isOwnError ? { since, faultyNode: null } : null;
}
