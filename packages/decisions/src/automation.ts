// core: pure
import { RingRiftError } from "@ringrift/protocol";
import type { AutomationPause } from "@ringrift/protocol/internal";
import type { ProposalOf } from "./proposal-schema.ts";
import type { StoredDecisions } from "./stored-decisions.ts";

/** At 6 reboots per hour, these take most of a day. */
const maxManualRepairs = 100;

/** A Unix timestamp, or infinity for a pause that does not expire. */
export function pauseEnd({ until }: AutomationPause): number {
  return until ?? Number.POSITIVE_INFINITY;
}

/** Returns the same object unless its pause has expired. */
export function withoutExpiredPause<Decisions extends { readonly pause?: AutomationPause | undefined }>(
  decisions: Decisions,
  nowSeconds: number,
): Decisions {
  const { pause } = decisions;
  return pause === undefined || nowSeconds < pauseEnd(pause) ? decisions : { ...decisions, pause: undefined };
}

/** A second pause replaces the first only if it expires later, so that no operator shortens another's pause. */
export function applyPause(
  decisions: StoredDecisions,
  proposal: ProposalOf<"pause" | "resume">,
): StoredDecisions {
  const { pause, ...resumed } = decisions;
  if (proposal.type === "resume") return pause === undefined ? decisions : resumed;
  const { type: _, ...proposed } = proposal;
  return pause === undefined || pauseEnd(proposed) > pauseEnd(pause)
    ? { ...decisions, pause: proposed }
    : decisions;
}

/** @throws RingRiftError `TOO_MANY_REPAIRS` */
export function applyRepair(
  decisions: StoredDecisions,
  proposal: ProposalOf<"repair" | "end_repair">,
): StoredDecisions {
  const repairs = new Map(Object.entries(decisions.repairs ?? {}));
  const current = repairs.get(proposal.node)?.id;
  if (proposal.type === "end_repair") {
    if (current !== proposal.id) return decisions;
    repairs.delete(proposal.node);
  } else {
    if (current !== undefined && current !== proposal.replaces) return decisions;
    if (repairs.set(proposal.node, { ...proposal.repair }).size > maxManualRepairs)
      throw new RingRiftError(`The limit of ${maxManualRepairs} open manual repairs has been reached.`, {
        code: "TOO_MANY_REPAIRS",
        nextStep: "Wait for some to finish, or cancel failed ones: ringrift repair --cancel NODE",
      });
  }
  return { ...decisions, repairs: Object.fromEntries(repairs) };
}
