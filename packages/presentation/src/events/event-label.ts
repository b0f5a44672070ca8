// core: pure

import { automationNames } from "../nodes/automation.ts";
import { eventTitle } from "./event-text.ts";

const labels: ReadonlyMap<string, string> = new Map([
  ["JOB_HUNG", "Job stuck"],
  ["JOB_REQUEUE", automationNames.restart],
  ["RECOVERY_ADVISED", "Drain recommended"],
  ["RECOVERY_STARTED", automationNames.drain],
  ["RECOVERY_FINISHED", "Returned to service"],
]);

/** An event's name as a title, such as "Node down". */
export function eventLabel(name: string): string {
  const label = labels.get(name);
  if (label !== undefined) return label;
  const [first = "", ...rest] = eventTitle(name).split("_");
  const lead = first === "GPU" ? first : first.charAt(0) + first.slice(1).toLowerCase();
  return [lead, ...rest.map((word) => word.toLowerCase())].join(" ");
}
