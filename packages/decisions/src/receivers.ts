// core: pure

import { isOwnerReceiver } from "@ringrift/presentation/internal";
import { type ReceiverSettings, RingRiftError } from "@ringrift/protocol";
import { receiverSettingsSchema } from "@ringrift/protocol/internal";
import type { ProposalOf } from "./proposal-schema.ts";
import type { StoredDecisions } from "./stored-decisions.ts";

/** Each receiver takes up to 600 characters of the replicated state. */
const maxReceivers = 20;

/** Skips receivers that only a newer version can parse. */
export function readReceivers({ receivers = [] }: StoredDecisions): readonly ReceiverSettings[] {
  return receivers.flatMap((item) => receiverSettingsSchema.safeParse(item).data ?? []);
}

/** Adding an identical receiver again is harmless. @throws RingRiftError `RECEIVER_EXISTS`, `SECOND_OWNER_RECEIVER` */
export function assertAddable(receiver: ReceiverSettings, known: readonly ReceiverSettings[]): void {
  const { name } = receiver;
  const [before, after] = [known.find((each) => each.name === name), receiver].map((each) =>
    JSON.stringify(receiverSettingsSchema.safeParse(each).data),
  );
  const owner = isOwnerReceiver(receiver) ? known.find(isOwnerReceiver) : undefined;
  if (owner !== undefined && owner.name !== name)
    throw new RingRiftError(`There can be only one owner receiver, and ${owner.name} is one.`, {
      code: "SECOND_OWNER_RECEIVER",
      nextStep: `Remove it first: ringrift notify remove ${owner.name}`,
    });
  if (before !== undefined && before !== after)
    throw new RingRiftError(`Receiver ${name} already exists with different settings.`, {
      code: "RECEIVER_EXISTS",
      nextStep: `${owner ? "" : "To add a second one, choose another name with --name. "}To replace it, add --replace ("replace": true in the API).`,
    });
}

/** @throws RingRiftError `TOO_MANY_RECEIVERS`, and those of `assertAddable` */
export function applyReceiver(
  decisions: StoredDecisions,
  proposal: ProposalOf<"add_receiver" | "set_receiver" | "remove_receiver">,
): StoredDecisions {
  const known = decisions.receivers ?? [];
  const name = proposal.type === "remove_receiver" ? proposal.name : proposal.receiver.name;
  const others = known.filter((item) => nameOf(item) !== name);
  if (proposal.type === "remove_receiver")
    return others.length === known.length ? decisions : { ...decisions, receivers: others };
  if (proposal.type === "add_receiver") assertAddable(proposal.receiver, readReceivers(decisions));
  if (others.length >= maxReceivers)
    throw new RingRiftError(`The limit of ${others.length} receivers has been reached.`, {
      code: "TOO_MANY_RECEIVERS",
      nextStep: "Remove an unused receiver: ringrift notify remove NAME",
    });
  return { ...decisions, receivers: [...others, proposal.receiver] };
}

/** Also works for a receiver that only a newer version can parse. */
function nameOf(item: unknown): unknown {
  return typeof item === "object" && item !== null && "name" in item ? item.name : null;
}
