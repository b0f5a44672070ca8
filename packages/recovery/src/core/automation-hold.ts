// core: pure
import type { Drain } from "@ringrift/protocol";

/** `unknown`: this server may be missing a replicated pause, silence or cancellation. */
export type AutomationState = "running" | "paused" | "unknown";

/** Why no action on a node may start now. Nothing may be awaited between this check and the action. */
export function automationHold(state: AutomationState | undefined, drain: Drain | null): string | null {
  if (state === "unknown") return "Waiting for the servers to confirm the current silences and pause.";
  return state === "paused" && drain?.manualRepair === undefined ? "Automation is paused." : null;
}
