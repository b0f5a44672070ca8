// core: pure
import { isNvlinkXid, type JobHang, type JobOutcome } from "@ringrift/protocol/internal";
import type { JobEvidence } from "./cause.ts";
import { stoppedTraining } from "./fault-aftermath.ts";
import { faultRole, faultWindowSeconds } from "./fault-role.ts";
import { collectEvidence, findCause, peerTimeoutSeconds } from "./job-cause.ts";
import { endedByTimeout } from "./sole-error.ts";

/** A failure that a restart can overcome. */
export interface Interruption {
  readonly since: number;
  /** The one node to avoid, if a fault names it. After a crash, Slurm decides when the node returns to service. */
  readonly faultyNode: string | null;
  readonly isCrash?: true;
}

/** Null unless the deciding node fault, crash or hang was observed. A verdict can rest on log text alone. */
export function findInterruption(parts: readonly JobOutcome[], hang?: JobHang): Interruption | null {
  if (parts.some(({ loss }) => typeof loss === "string")) return null;
  const evidence = collectEvidence(parts, hang);
  const { fault, node, isLocal, isHang, isNodeLoss, verdict } = findCause(evidence);
  const since = hang?.since ?? Math.min(...parts.map(({ firstExitAt }) => firstExitAt));
  const isTimedOut = hang?.isSuspected === true && endedByTimeout(parts, hang);
  const role = fault && faultRole(fault);
  if (fault && role === "hardware")
    return stoppedTraining(evidence, fault, hang?.isConfirmed || isTimedOut)
      ? { since, faultyNode: node }
      : null;
  if (role === "network" || isLocal || (fault && isNvlinkXid(fault))) return { since, faultyNode: node };
  if (isNodeLoss && followsCrash(parts, evidence)) return { since, faultyNode: null, isCrash: true };
  if (isHang && isTimedOut) return { since, faultyNode: null };
  const isOwnError = !isHang && (verdict === "job" || verdict === "scheduler");
  return hang?.isConfirmed && !isOwnError ? { since, faultyNode: null } : null;
}

/**
 * Only the leader can tell a crash from a planned reboot or an agent outage.
 *
 * @param parts With their real exit times, which the evidence of a hang lacks.
 */
function followsCrash(parts: readonly JobOutcome[], { log, lead }: JobEvidence): boolean {
  if (lead?.role === "cause" && log.verdict !== "network" && log.verdict !== "node") return false;
  const exits = parts.filter(({ nodeLoss }) => nodeLoss === undefined).map(({ firstExitAt }) => firstExitAt);
  const firstExit = Math.min(...exits);
  // Ranks can outlive their agent, so the peers must have failed when the node fell silent.
  return parts.some(
    ({ confirmedLoss, endedAt }) =>
      confirmedLoss !== undefined &&
      firstExit >= endedAt - faultWindowSeconds &&
      firstExit <= endedAt + peerTimeoutSeconds,
  );
}
