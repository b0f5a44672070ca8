// core: pure
import type { RunningJob } from "@ringrift/jobs";
import { isHung } from "@ringrift/jobs/internal";

export type HangVerdict = Pick<RunningJob["judged"], "heldUpBy" | "evidence">;

export function hangVerdict(
  _before: HangVerdict | null,
  { judged }: RunningJob,
  _now: number,
): HangVerdict | null {
  return isHung(judged) ? { heldUpBy: judged.heldUpBy, evidence: judged.evidence } : null;
}
