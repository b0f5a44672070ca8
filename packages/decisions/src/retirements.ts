// core: pure
import { RingRiftError } from "@ringrift/protocol";
import type { ProposalOf } from "./proposal-schema.ts";
import type { StoredDecisions } from "./stored-decisions.ts";

export const maxRetired = 256;

export interface Retirement {
  /** One line of at most 200 characters; empty when none was given. */
  readonly reason: string;
  /** A Unix timestamp. */
  readonly at: number;
}

/** @throws RingRiftError `ALREADY_RETIRED`, `TOO_MANY_RETIRED` */
export function applyRetirement(
  decisions: StoredDecisions,
  proposal: ProposalOf<"retire" | "unretire">,
): StoredDecisions {
  const { node } = proposal;
  const { [node]: found, ...others } = decisions.retired;
  const before = Object.hasOwn(decisions.retired, node) ? found : undefined;
  if (proposal.type === "unretire")
    return before === undefined ? decisions : { ...decisions, retired: others };
  const { reason, at } = proposal;
  if (before !== undefined) {
    if (reason === before.reason || reason === "") return decisions;
    throw new RingRiftError(
      `Node ${node} is already retired, ${before.reason === "" ? "without a reason" : `with the reason "${before.reason}"`}.`,
      { code: "ALREADY_RETIRED", nextStep: "To change the reason, unretire the node first." },
    );
  }
  const count = Object.keys(others).length;
  if (count >= maxRetired)
    throw new RingRiftError(
      `Node ${node} was not retired: the limit of ${count} retired nodes has been reached.`,
      {
        code: "TOO_MANY_RETIRED",
        nextStep:
          "Forget nodes that no longer exist instead of retiring them: ringrift forget --offline --unretire --dry-run",
      },
    );
  return { ...decisions, retired: { ...others, [node]: { reason, at } } };
}
