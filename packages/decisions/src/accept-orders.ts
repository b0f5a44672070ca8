// core: pure
import { RingRiftError } from "@ringrift/protocol";
import type { StoredDecisions } from "./stored-decisions.ts";

/** The maximum number of nodes with a pending baseline update. */
const maxAccepts = 64;

/** Orders a node to set its current hardware as its baseline. `accepted` completes the order. */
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
  // A newer order for the same node stays pending.
  if (type === "accepted") return open === order ? { ...decisions, accepts: others } : decisions;
  if (Object.keys(others).length >= maxAccepts)
    throw new RingRiftError(`The limit of ${maxAccepts} pending baseline updates has been reached.`, {
      code: "TOO_MANY_ACCEPTS",
      nextStep: "Start the agents on the pending nodes, then try again.",
    });
  return { ...decisions, accepts: { ...others, [node]: order } };
}
