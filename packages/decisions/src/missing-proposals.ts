// core: pure

import { proposalText } from "./proposal.ts";
import type { Proposal } from "./proposal-schema.ts";
import { missingRevocations } from "./revocations.ts";
import { type OperatorDecisions, readDecisions } from "./value.ts";

/**
 * The proposals that merge the decisions of `own` into `agreed`. On a conflict, `agreed` wins because it is newer.
 *
 * @throws RingRiftError `DECISIONS_UNREADABLE`
 */
export function missingProposals(own: string, agreed: string): readonly string[] {
  const [from, to] = [readDecisions(own), readDecisions(agreed)];
  const proposals: Proposal[] = [
    ...(from.pause && !to.pause ? [{ type: "pause" as const, ...from.pause }] : []),
    // Silences come early, so that no receiver is notified of a silenced or acknowledged alert.
    ...from.silences
      .filter(({ id }) => !to.silences.some((other) => other.id === id))
      .map((silence) => ({ type: "silence" as const, ...silence })),
    ...missingRevocations(from.revocations ?? new Map(), to.revocations ?? new Map()),
    ...(from.requeues ?? [])
      .filter(({ job }) => !to.requeues?.some((other) => other.job.id === job.id))
      .map((intent) => ({ type: "requeue" as const, intent })),
    ...missingAcknowledgements(from, to),
    ...(from.tokens ?? [])
      .filter(({ name }) => !to.tokens?.some((other) => other.name === name))
      .map((token) => ({ type: "create_token" as const, ...token })),
    ...[...from.accepts]
      .filter(([node]) => !to.accepts.has(node))
      .map(([node, order]) => ({ type: "accept" as const, node, order })),
    ...[...from.retired]
      .filter(([node]) => !to.retired.has(node))
      .map(([node, { reason, at }]) => ({ type: "retire" as const, node, reason, at })),
    ...from.receivers
      .filter(({ name }) => !to.receivers.some((other) => other.name === name))
      .map((receiver) => ({ type: "set_receiver" as const, receiver })),
  ];
  return proposals.map(proposalText);
}

/** One proposal for all alerts that were acknowledged together. */
function missingAcknowledgements(from: OperatorDecisions, to: OperatorDecisions): Proposal[] {
  // Members are left to their incident's acknowledgement: a copy without the incident would outlast it.
  const missing = [...from.acknowledged].filter(
    ([id, { incident }]) => incident === undefined && !to.acknowledged.has(id),
  );
  const together = Map.groupBy(missing, ([, { by, reason, at }]) => JSON.stringify([by, reason, at]));
  return [...together.values()].flatMap((group) => {
    const alerts = group.map(([id]) => id);
    return group
      .slice(0, 1)
      .map(([, { by, reason, at }]) => ({ type: "acknowledge", alerts, by, reason, at }));
  });
}
