// core: pure
import type { Drain } from "@ringrift/protocol";
import type { DrainOrder } from "./work-scheduler.ts";

/** The reason as the job scheduler keeps it. By it every server knows which drains are our own. */
export function markedReason({ alert, repairBoot, by, reason }: DrainOrder): string {
  const text = reason.replaceAll(/\s+/g, " ").slice(0, 200);
  // Released servers read this mark as a manual drain, so they never return the node without validation.
  if (alert !== null && repairBoot !== undefined) return `ringrift-repair:${alert}:${repairBoot} ${text}`;
  if (alert !== null) return `ringrift:${alert} ${text}`;
  return by === "" ? text : `${text} (by ${by})`.trim();
}

/** @param by Who drained it, as the job scheduler says it. */
export function readReason(text: string, by: string): Pick<Drain, "alert" | "repairBoot" | "by" | "reason"> {
  const [, repair, repairBoot, ofRepair = ""] =
    /^ringrift-repair:([a-z0-9]{10}):(\w{1,12})\b ?(.*)$/s.exec(text) ?? [];
  if (repair !== undefined) return { alert: repair, repairBoot, by, reason: ofRepair.slice(0, 300) };
  const [, alert, ofAlert = ""] = /^ringrift:([a-z0-9]{10})\b ?(.*)$/s.exec(text) ?? [];
  if (alert !== undefined) return { alert, by, reason: ofAlert.slice(0, 300) };
  const [, own = text, person = by] = /^(.*?) ?\(by ([^()]{1,60})\)$/s.exec(text) ?? [];
  return { alert: null, by: person, reason: own.slice(0, 300) };
}
