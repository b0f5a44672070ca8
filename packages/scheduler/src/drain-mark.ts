// core: pure

import { schedulerNames } from "@ringrift/presentation/internal";
import type { Drain, Scheduler } from "@ringrift/protocol";
import { manualRepairMark, SchedulerError } from "@ringrift/protocol/internal";
import type { DrainOrder } from "./adapter.ts";
import { withoutSlurmText } from "./slurm/own-reasons.ts";

const anonymousMark = " (via ringrift)";

/** The reason to store in the scheduler. Its mark lets every server recognize an automatic drain. */
export function markedReason({ alert, repairBoot, by, reason, addedHold, isManual }: DrainOrder): string {
  const text = reason.replaceAll(/\s+/g, " ").slice(0, 200);
  // Released servers read this mark as a manual drain, so they never return the node without validation.
  if (alert !== null && repairBoot !== undefined) return `ringrift-repair:${alert}:${repairBoot} ${text}`;
  if (alert !== null) return `ringrift:${alert} ${text}`;
  const added = addedHold === undefined ? "" : ` : ${addedHold.replaceAll(/[\s()]+/g, " ").slice(0, 200)}`;
  const author = by === "" ? (isManual ? anonymousMark : "") : ` (by ${by})`;
  return `${text}${author}${added}`.trim();
}

/** Whether an operator made or joined this drain through RingRift Health. */
export function isManualReason(text: string): boolean {
  const { alert, owner } = readReason(text, "");
  const isMarked = text.startsWith(manualRepairMark) || /\(via ringrift\)| : also held\b/.test(text);
  return alert === null && (owner !== undefined || isMarked);
}

/** @param by The user that the scheduler recorded. */
export function readReason(
  text: string,
  by: string,
): Pick<Drain, "alert" | "repairBoot" | "by" | "owner" | "reason"> {
  const [, repair, repairBoot, ofRepair = ""] =
    /^ringrift-repair:([a-z0-9]{10}):(\w{1,12})\b ?(.*)$/s.exec(text) ?? [];
  if (repair !== undefined) return { alert: repair, repairBoot, by, reason: ofRepair.slice(0, 300) };
  const [, alert, ofAlert = ""] = /^ringrift:([a-z0-9]{10})\b ?(.*)$/s.exec(text) ?? [];
  if (alert !== undefined) return { alert, by, reason: ofAlert.slice(0, 300) };
  // Slurm appends the progress of a reboot.
  const [, own = text.replace(/ ?\(via ringrift\)/, ""), name, suffix = ""] =
    /^(.*?) ?\(by ((?:[^()]|\([^()]*\)){1,60})\)( : [^()]*)?$/s.exec(text) ?? [];
  const operator = name?.slice(0, 100);
  // Text that someone appended in the scheduler is their hold.
  const isOwned = operator !== undefined && withoutSlurmText(suffix) === "";
  return {
    alert: null,
    by: operator ?? by,
    ...(isOwned && { owner: operator }),
    reason: (own + suffix).slice(0, 300),
  };
}

/** Whether two readings show the same owner and reason, or both show no drain. */
export function isSameDrain(a: Drain | null, b: Drain | null): boolean {
  return a?.alert === b?.alert && a?.by === b?.by && a?.owner === b?.owner && a?.reason === b?.reason;
}

export function nodeChanged(name: string, scheduler: Scheduler): SchedulerError {
  return new SchedulerError(`Node ${name} was modified concurrently in ${schedulerNames[scheduler]}.`, {
    code: "NODE_CHANGED",
    nextStep: "Check the node's state, then try again.",
  });
}
