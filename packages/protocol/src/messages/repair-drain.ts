// core: pure
import type { Drain } from "./recovery.ts";

/** Starts the reason of a drain that a manual repair has created. Released servers read it as a manual drain. */
export const manualRepairMark = "ringrift-manual-repair";

/** The drain as the repair steps see it: a manual repair's ID and boot take the place of the scheduler's mark. */
export function asRepairDrain(drain: Drain): Drain {
  const { manualRepair } = drain;
  return manualRepair === undefined
    ? drain
    : { ...drain, alert: manualRepair.id, repairBoot: manualRepair.boot };
}

/** Whether the leader removes this drain once the node is healthy. */
export function isManagedDrain({ alert, manualRepair }: Drain): boolean {
  return manualRepair === undefined ? alert !== null : !manualRepair.keepsDrain;
}

/** Whether a fault that a reboot only hides stays open during this drain. */
export function holdsHiddenFaults({ alert, manualRepair }: Drain): boolean {
  return alert !== null || manualRepair !== undefined;
}
