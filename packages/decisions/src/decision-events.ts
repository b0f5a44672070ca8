// core: pure

import { recordedSilenceText } from "@ringrift/presentation/internal";
import type { AlertRow, EventOccurrence } from "@ringrift/protocol";
import { type OperatorDecisions, readDecisions } from "./value.ts";

/**
 * The events for the operator decisions between two replicated states. A process's initial state produces none.
 *
 * @param alerts Provides the summaries of acknowledged alerts.
 * @param nowSeconds A silence that starts later is described as scheduled.
 * @throws RingRiftError `DECISIONS_UNREADABLE`
 */
export function decisionEvents(
  before: OperatorDecisions | string,
  after: OperatorDecisions | string,
  alerts: readonly Pick<AlertRow, "id" | "node" | "summary">[],
  nowSeconds: number = Number.POSITIVE_INFINITY,
): readonly EventOccurrence[] {
  if (before === after) return [];
  const [previous, current] = [readDecisions(before), readDecisions(after)];
  const acknowledged = [...current.acknowledged].flatMap(
    ([alertId, { by, reason, at }]): EventOccurrence[] => {
      const alert = alerts.find(({ id }) => id === alertId);
      if (alert === undefined || previous.acknowledged.get(alertId)?.at === at) return [];
      const { node, summary } = alert;
      return [
        {
          name: "ALERT_ACKNOWLEDGED",
          data: { alertId, ...(node === null ? {} : { nodeId: node }), summary, by, reason },
        },
      ];
    },
  );
  const silencedBefore = new Set(previous.silences.map(({ id }) => id));
  const silenced = current.silences
    .filter(({ id }) => !silencedBefore.has(id))
    .map((silence): EventOccurrence => {
      const { id, node, by, reason, until } = silence;
      const isOneNode = node !== undefined && !/[*,]/.test(node);
      return {
        name: "ALERTS_SILENCED",
        data: {
          silenceId: id,
          ...(isOneNode ? { nodeId: node } : {}),
          what: recordedSilenceText(silence, nowSeconds),
          by,
          reason,
          until,
        },
      };
    });
  // An order completes when its node has applied it, which can be much later if the agent is unreachable.
  const accepted = [...previous.accepts.keys()]
    .filter((node) => !current.accepts.has(node))
    .map(
      (nodeId): EventOccurrence => ({
        name: "NODE_PARTS_ACCEPTED",
        data: { nodeId, reason: "An operator set the node's current hardware as its baseline." },
      }),
    );
  return [...acknowledged, ...silenced, ...accepted];
}
