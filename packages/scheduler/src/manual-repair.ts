import { createHash } from "node:crypto";
import type { Drain } from "@ringrift/protocol";
import { type ManualRepair, manualRepairMark } from "@ringrift/protocol/internal";
import { isSlurmReason, withoutSlurmText } from "./slurm/own-reasons.ts";

/** Whether an operator, the scheduler or another tool drained the node, for a purpose that a repair does not end. */
export function isForeignDrain({ alert, reason }: Drain): boolean {
  return alert === null && !reason.startsWith(manualRepairMark);
}

/** An operator's reason in a form that cannot be mistaken for one of our marks, or for a reason of Slurm. */
export function manualReason(reason: string): string {
  const text = reason.replaceAll(/\s+/g, " ").trim();
  return /^ringrift(?::|-repair:|-manual-repair)/.test(text) || isSlurmReason(text)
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
  return digest([text.trim().slice(0, 150), scheduler === "slurm" ? "" : by], "base64url");
}

/** Like the fingerprint, but changes with the drain's owner, with text that a person appends, and with each new cordon. */
export function drainClaim({ scheduler, owner, reason, since }: Drain): string {
  // Leaves room for Slurm's suffixes, because one that was cut off is not recognized.
  const text = withoutSlurmText(reason.replaceAll(/\s+/g, " ")).slice(0, 250);
  return digest([owner, text, scheduler === "slurm" ? null : since], "base64url");
}

/** Names one hold on one node, so that its override fits no other. */
export function holdId(node: string, { by, reason, since }: Drain): string {
  return digest([node, by, reason, since], "hex");
}

function digest(values: readonly unknown[], encoding: "base64url" | "hex"): string {
  return createHash("sha256").update(JSON.stringify(values)).digest(encoding).slice(0, 8);
}

/** Attaches a request to the drain for which it was made. Whoever replaces that drain thereby cancels the repair. */
export function withManualRepair(drain: Drain, request: ManualRepair | undefined): Drain {
  return request !== undefined && appliesTo(request, drain) ? { ...drain, manualRepair: request } : drain;
}

function appliesTo(request: ManualRepair, drain: Drain): boolean {
  const claim = drainClaim(drain);
  const isSame = drainFingerprint(drain) === request.drain && (request.claim ?? claim) === claim;
  // Before version 23.11.6, a reboot timeout replaces the drain.
  if (drain.state !== undefined) return isSame && drain.reason.includes("reboot timed out");
  if (isSame && (request.keepsDrain || !isForeignDrain(drain))) return true;
  return drain.scheduler === "slurm" && drain.alert === null && isSlurmReason(drain.reason);
}
