// core: pure

import { recordedSilenceText } from "@ringrift/presentation/internal";
import type { AlertRow, EventOccurrence } from "@ringrift/protocol";
import { type OperatorDecisions, readDecisions } from "./value.ts";

/**
 * The events of what operators decided between two agreed values. The first value that a program
 * gets makes no event.
 *
 * @param alerts Where the summaries of the acknowledged alerts come from.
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
  const [old, now] = [readDecisions(before), readDecisions(after)];
  const acknowledged = [...now.acknowledged].flatMap(([alertId, { by, reason, at }]): EventOccurrence[] => {
    const alert = alerts.find(({ id }) => id === alertId);
    if (alert === undefined || old.acknowledged.get(alertId)?.at === at) return [];
    const { node, summary } = alert;
    return [
      {
        name: "ALERT_ACKNOWLEDGED",
        data: { alertId, ...(node === null ? {} : { nodeId: node }), summary, by, reason },
      },
    ];
  });
  const silencedBefore = new Set(old.silences.map(({ id }) => id));
  const silenced = now.silences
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
  // An order is closed once its node has followed it; an agent that is away may do so much later.
  const accepted = [...old.accepts.keys()]
    .filter((node) => !now.accepts.has(node))
    .map(
      (nodeId): EventOccurrence => ({
        name: "NODE_PARTS_ACCEPTED",
        data: { nodeId, reason: "An operator set the node's current hardware as its baseline." },
      }),
    );
  return [...acknowledged, ...silenced, ...accepted];
}
