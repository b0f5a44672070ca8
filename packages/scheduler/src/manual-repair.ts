import { createHash } from "node:crypto";
import type { Drain } from "@ringrift/protocol";
import { type ManualRepair, manualRepairMark } from "@ringrift/protocol/internal";
import { isSlurmReason, resemblesSlurmReason } from "./slurm/own-reasons.ts";

/** Whether an operator, the scheduler or another tool drained the node, for a purpose that a repair does not end. */
export function isForeignDrain({ alert, reason }: Drain): boolean {
  return alert === null && !reason.startsWith(manualRepairMark);
}

/** An operator's reason in a form that cannot be mistaken for one of our marks, or for a reason of Slurm. */
export function manualReason(reason: string): string {
  const text = reason.replaceAll(/\s+/g, " ").trim();
  return /^ringrift(?::|-repair:|-manual-repair)/.test(text) || resemblesSlurmReason(text)
    ? `Manual drain: ${text}`
    : reason;
}

/** Identifies a drain across a reboot, during which Slurm appends to its reason and replaces its user and time. */
export function drainFingerprint({
  scheduler,
  reason,
  by,
}: Pick<Drain, "scheduler" | "reason" | "by">): string {
  const [text = ""] = reason.replaceAll(/\s+/g, " ").split(" : ");
  const identity = [text.trim().slice(0, 150), scheduler === "slurm" ? "" : by];
  return createHash("sha256").update(JSON.stringify(identity)).digest("base64url").slice(0, 8);
}

/** Attaches a request to the drain for which it was made. Whoever replaces that drain thereby cancels the repair. */
export function withManualRepair(drain: Drain, request: ManualRepair | undefined): Drain {
  return request !== undefined && appliesTo(request, drain) ? { ...drain, manualRepair: request } : drain;
}

function appliesTo(request: ManualRepair, drain: Drain): boolean {
  const isSame = drainFingerprint(drain) === request.drain;
  // Before version 23.11.6, a reboot timeout replaces the drain.
  if (drain.state !== undefined) return isSame && drain.reason.includes("reboot timed out");
  if (isSame) return request.keepsDrain || !isForeignDrain(drain);
  return drain.scheduler === "slurm" && drain.alert === null && isSlurmReason(drain.reason);
}
