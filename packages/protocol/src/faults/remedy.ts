// core: pure
import type { Fault } from "./fault.ts";
import { catalogEntry } from "./fault-catalog.ts";
import { parseRemedy } from "./legacy-advice.ts";
import type { Remedy } from "./remedy-step.ts";

/** The fields that describe a remedy. Copy or replace them together. */
export type FaultAdvice = Pick<Fault, "action" | "drainAdvice" | "remedy">;

export function adviceOf({ action, drainAdvice, remedy }: FaultAdvice): FaultAdvice {
  return { action, ...(drainAdvice && { drainAdvice }), ...(remedy && { remedy }) };
}

/** A fault omits the remedy of its kind, which keeps reports and the leader's view small. */
export function remedyOf(fault: FaultAdvice & Pick<Fault, "kind">): Remedy {
  if (fault.remedy !== undefined) return fault.remedy;
  const entry = catalogEntry(fault.kind);
  return entry !== undefined && isFilledIn(entry.action, fault.action) ? entry.remedy : parseRemedy(fault);
}

/** Whether the text is the template with a single word in place of each placeholder. */
function isFilledIn(template: string, text: string): boolean {
  if (template === text) return true;
  const [expected, actual] = [template.split(" "), text.split(" ")];
  return (
    expected.length === actual.length &&
    expected.every((word, index) => word === actual[index] || /\b(?:NODE|BUS_ID)\b/.test(word))
  );
}
