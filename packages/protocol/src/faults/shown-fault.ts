// core: pure

import { durationText } from "../format/duration-text.ts";
import type { Fault, OpenFault } from "./fault.ts";

type Summarized = Pick<Fault, "summary"> & Pick<OpenFault, "backSeconds">;

/** The fault as displayed. One that its check no longer detects is shown as recovering, without a remedy. */
export function shownFault<Shown extends Summarized>(fault: Shown): Shown {
  const { summary, backSeconds } = fault;
  if (backSeconds === undefined) return fault;
  const back = `recovering, clear for ${durationText(Math.max(1, backSeconds))}`;
  return {
    ...fault,
    summary: `${back} (was: ${summary})`,
    action: "",
    drainAdvice: undefined,
    remedy: undefined,
    evidence: undefined,
  };
}
