// core: pure
import { RingRiftError } from "@ringrift/protocol";
import type { StoredDecisions } from "./stored-decisions.ts";

/** Most nodes that may have an open order to accept their parts. */
const maxAccepts = 64;

/** The node is to take the parts that it sees as right; `accepted` closes the order. */
export interface AcceptProposal {
  readonly type: "accept" | "accepted";
  readonly node: string;
  readonly order: string;
}

/** @throws RingRiftError `TOO_MANY_ACCEPTS` */
export function applyAccept(
  decisions: StoredDecisions,
  { type, node, order }: AcceptProposal,
): StoredDecisions {
  const { [node]: open, ...others } = decisions.accepts ?? {};
  // A newer order of the same node stays open.
  if (type === "accepted") return open === order ? { ...decisions, accepts: others } : decisions;
  if (Object.keys(others).length >= maxAccepts)
    throw new RingRiftError(`The limit of ${maxAccepts} pending baseline updates has been reached.`, {
      code: "TOO_MANY_ACCEPTS",
      nextStep: "Start the agents on the pending nodes, then try again.",
    });
  return { ...decisions, accepts: { ...others, [node]: order } };
}
