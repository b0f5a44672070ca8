// core: pure
import type { Alert } from "@ringrift/protocol";
import { withoutAcknowledgements } from "./acknowledgements.ts";
import { pauseEnd, withoutExpiredPause } from "./automation.ts";
import type { ProposalOf } from "./proposal-schema.ts";
import { withoutSilences } from "./silences.ts";
import type { StoredDecisions } from "./stored-decisions.ts";
import { type OperatorDecisions, readDecisions } from "./value.ts";

/**
 * The leader's proposal to remove obsolete decisions, or null if there are none.
 *
 * @param alerts All of the leader's alerts, including recently resolved ones.
 */
export function cleanupProposal(
  decisions: OperatorDecisions | string,
  alerts: readonly Pick<Alert, "id">[],
  nowSeconds: number,
): ProposalOf<"tidy"> | null {
  const { acknowledged, silences, pause } = readDecisions(decisions);
  const listed = new Set(alerts.map(({ id }) => id));
  const obsolete = [...acknowledged.keys()].filter((id) => !listed.has(id));
  const hasExpired =
    silences.some(({ until }) => until <= nowSeconds) || (pause && pauseEnd(pause) <= nowSeconds);
  return obsolete.length === 0 && !hasExpired ? null : { type: "tidy", alerts: obsolete, at: nowSeconds };
}

export function applyCleanup(
  decisions: StoredDecisions,
  { alerts, at }: ProposalOf<"tidy">,
): StoredDecisions {
  const current = withoutSilences(withoutExpiredPause(decisions, at), ({ until }) => until <= at);
  return alerts.length === 0 ? current : withoutAcknowledgements(current, new Set(alerts));
}
