// core: pure
import { type ReceiverSettings, RingRiftError, receiverSettingsSchema } from "@ringrift/protocol";
import type { StoredDecisions } from "./stored-decisions.ts";

/** Most receivers of messages; each takes up to 600 characters of what the servers agree on. */
export const maxReceivers = 20;

export type ReceiverProposal =
  | { readonly type: "set_receiver"; readonly receiver: ReceiverSettings }
  | { readonly type: "remove_receiver"; readonly name: string };

/** Those who get messages about alerts, but for what only newer versions understand. */
export function readReceivers({ receivers = [] }: StoredDecisions): readonly ReceiverSettings[] {
  return receivers.flatMap((item) => receiverSettingsSchema.safeParse(item).data ?? []);
}

/** @throws RingRiftError `TOO_MANY_RECEIVERS` */
export function applyReceiver(decisions: StoredDecisions, proposal: ReceiverProposal): StoredDecisions {
  const known = decisions.receivers ?? [];
  const name = proposal.type === "remove_receiver" ? proposal.name : proposal.receiver.name;
  const others = known.filter((item) => nameOf(item) !== name);
  if (proposal.type === "remove_receiver")
    return others.length === known.length ? decisions : { ...decisions, receivers: others };
  if (others.length >= maxReceivers)
    throw new RingRiftError(`The limit of ${others.length} receivers has been reached.`, {
      code: "TOO_MANY_RECEIVERS",
      nextStep: "Remove an unused receiver: ringrift notify remove NAME",
    });
  return { ...decisions, receivers: [...others, proposal.receiver] };
}

/** Also of one that only newer versions understand. */
function nameOf(item: unknown): unknown {
  return typeof item === "object" && item !== null && "name" in item ? item.name : null;
}
