// core: pure
import type { Alert } from "@ringrift/protocol";
import { withoutAcknowledgements } from "./acknowledgements.ts";
import { pauseEnd, withoutExpiredPause } from "./automation.ts";
import { withoutSilences } from "./silences.ts";
import type { StoredDecisions } from "./stored-decisions.ts";
import { type OperatorDecisions, readDecisions } from "./value.ts";

/** Removes acknowledgements of alerts that are gone, and silences and a pause that have expired. */
export interface TidyProposal {
  readonly type: "tidy";
  /** Ids of alerts that are gone. */
  readonly alerts: readonly string[];
  /** Seconds since 1970. */
  readonly at: number;
}

/**
 * What the leader proposes to keep the decisions short; null when all of them are still needed.
 *
 * @param alerts All alerts of the leader, with those that were resolved in the last minutes.
 */
export function cleanupProposal(
  decisions: OperatorDecisions | string,
  alerts: readonly Pick<Alert, "id">[],
  nowSeconds: number,
): TidyProposal | null {
  const { acknowledged, silences, pause } = readDecisions(decisions);
  const listed = new Set(alerts.map(({ id }) => id));
  const gone = [...acknowledged.keys()].filter((id) => !listed.has(id));
  const hasEnded =
    silences.some(({ until }) => until <= nowSeconds) || (pause && pauseEnd(pause) <= nowSeconds);
  return gone.length === 0 && !hasEnded ? null : { type: "tidy", alerts: gone, at: nowSeconds };
}

export function applyTidy(decisions: StoredDecisions, { alerts, at }: TidyProposal): StoredDecisions {
  const current = withoutSilences(withoutExpiredPause(decisions, at), ({ until }) => until <= at);
  return alerts.length === 0 ? current : withoutAcknowledgements(current, new Set(alerts));
}
