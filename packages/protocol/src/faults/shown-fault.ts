// core: pure

import { durationText } from "../format/duration-text.ts";
import type { Fault, OpenFault } from "./fault.ts";

type Worded = Pick<Fault, "summary"> & Pick<OpenFault, "backSeconds">;

/** The fault as screens show it. One that its check no longer finds is not called broken, and has no advice. */
export function shownFault<Shown extends Worded>(fault: Shown): Shown {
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
