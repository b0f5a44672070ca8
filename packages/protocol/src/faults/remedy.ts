// core: pure

import { parseUserAction } from "./action-text.ts";
import type { Fault } from "./fault.ts";
import { catalogEntry } from "./fault-catalog.ts";
import type { Remedy } from "./remedy-step.ts";

/** The fields that describe a remedy. Copy or replace them together. */
export type FaultAdvice = Pick<Fault, "action" | "drainAdvice" | "remedy">;

export function adviceOf({ action, drainAdvice, remedy }: FaultAdvice): FaultAdvice {
  return { action, ...(drainAdvice && { drainAdvice }), ...(remedy && { remedy }) };
}

/** A fault omits the remedy of its kind, which keeps reports and the leader's view small. One without an action has no steps. */
export function remedyOf(fault: FaultAdvice & Pick<Fault, "kind">): Remedy {
  if (fault.remedy !== undefined) return fault.remedy;
  if (fault.action === "") return [];
  return catalogEntry(fault.kind)?.remedy ?? parseUserAction(fault);
}
