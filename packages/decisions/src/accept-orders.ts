// core: pure
import { RingRiftError } from "@ringrift/protocol";
import type { ProposalOf } from "./proposal-schema.ts";
import type { StoredDecisions } from "./stored-decisions.ts";

/** The maximum number of nodes with a pending baseline update. */
const maxAccepts = 64;

/** @throws RingRiftError `TOO_MANY_ACCEPTS` */
export function applyAccept(
  decisions: StoredDecisions,
  { type, node, order }: ProposalOf<"accept" | "accepted">,
): StoredDecisions {
  const { [node]: open, ...others } = decisions.accepts ?? {};
  // A newer order for the same node stays pending.
  if (type === "accepted") return open === order ? { ...decisions, accepts: others } : decisions;
  if (Object.keys(others).length >= maxAccepts)
    throw new RingRiftError(`The limit of ${maxAccepts} pending baseline updates has been reached.`, {
      code: "TOO_MANY_ACCEPTS",
      nextStep: "Start the agents on the pending nodes, then try again.",
    });
  return { ...decisions, accepts: { ...others, [node]: order } };
}
