// core: pure
import type { Replica } from "@ringrift/history/internal";

/** A repair can take less than the alert's delay, but the disk still needs a check. */
const minShownSeconds = 180;
const lossShownSeconds = 86_400;

export interface HistoryDamage {
  readonly summary: string;
  readonly evidence: string;
}

/** The fault for lost history. It lasts until the repair ends, or for a day if no server has a copy. */
export function historyDamage(
  { state, damage }: Pick<Replica, "state" | "damage">,
  now: number,
): HistoryDamage | null {
  const isUnrepaired = state?.isLoss === true && (state.isPending || now - state.since < lossShownSeconds);
  const isRecent = damage !== null && now - damage.at < minShownSeconds;
  if (!isUnrepaired && !isRecent) return null;
  const progress = !isUnrepaired
    ? "Events and jobs have been restored from the other servers."
    : state.isPending
      ? "Events and jobs are incomplete until they have been copied from the other servers."
      : "No reachable server has a full copy, so earlier events and jobs are incomplete.";
  return {
    summary: "The server lost stored history",
    evidence: `${progress} ${damage?.description ?? ""}`.trim(),
  };
}
