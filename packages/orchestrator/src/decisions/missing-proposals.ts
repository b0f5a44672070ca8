// core: pure
import { type Proposal, proposalText } from "./proposal.ts";
import { readDecisions } from "./value.ts";

/**
 * The proposals that add the receivers, silences and retired nodes of `own` to `agreed`. Where both
 * have one of a name, the agreed one is the newer.
 *
 * @throws RingRiftError `DECISIONS_UNREADABLE`
 */
export function missingProposals(own: string, agreed: string): readonly string[] {
  const [from, to] = [readDecisions(own), readDecisions(agreed)];
  const proposals: Proposal[] = [
    // First, so that no receiver gets what is silenced.
    ...from.silences
      .filter(({ id }) => !to.silences.some((other) => other.id === id))
      .map((silence) => ({ type: "silence" as const, ...silence })),
    ...[...from.retired]
      .filter(([node]) => !to.retired.has(node))
      .map(([node, { reason, at }]) => ({ type: "retire" as const, node, reason, at })),
    ...from.receivers
      .filter(({ name }) => !to.receivers.some((other) => other.name === name))
      .map((receiver) => ({ type: "set_receiver" as const, receiver })),
  ];
  return proposals.map(proposalText);
}
