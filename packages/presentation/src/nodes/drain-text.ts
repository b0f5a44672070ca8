// core: pure

import type { Drain, Scheduler } from "@ringrift/protocol";
import { type DrainResponse, isManagedDrain, manualRepairMark, shellWord } from "@ringrift/protocol/internal";

const notTakenOver = "The drain was not taken over, so automation can still reboot or undrain the node.";

export const schedulerNames: Readonly<Record<Scheduler, string>> = {
  slurm: "Slurm",
  kubernetes: "Kubernetes",
};

/** Formats a Unix timestamp in the reader's time zone. */
type TimeText = (seconds: number) => string;

/** "Drained by anna in Slurm at 02:14: new fans. 1 job is still running." */
export function drainText(drain: Drain, timeText: TimeText): string {
  const { scheduler, by, since, alert } = drain;
  const isForRepair = drain.reason.startsWith(manualRepairMark);
  const reason = withoutRepairMark(drain.reason);
  if (drain.state !== undefined) return downText({ ...drain, reason }, drain.state, timeText);
  const who = alert !== null ? " by RingRift Health" : by === "" ? "" : ` by ${by}`;
  const when = since === null ? "" : ` at ${timeText(since)}`;
  const why = alert !== null || reason === "" ? "" : `: ${reason.replace(/\.$/, "")}`;
  const purpose = isForRepair ? " for a manual repair" : drain.repairBoot ? " for an automatic repair" : "";
  return `Drained${who} in ${schedulerNames[scheduler]}${when}${purpose}${why}. ${runningJobsText(drain)}`;
}

/** A drain reason without the marker by which the servers recognize a manual repair. */
export function withoutRepairMark(reason: string): string {
  return reason.startsWith(manualRepairMark)
    ? reason.slice(manualRepairMark.length).replace(/^[ :]+/, "")
    : reason;
}

/** "Marked down in Slurm since 02:14: Node unexpectedly rebooted." */
function downText({ scheduler, reason, since }: Drain, state: string, timeText: TimeText): string {
  const when = since === null ? "" : ` since ${timeText(since)}`;
  const why = reason === "" ? "" : `: ${reason.replace(/\.$/, "")}`;
  return `Marked ${state} in ${schedulerNames[scheduler]}${when}${why}.`;
}

/** The result of a drain or undrain request. */
export function drainResponseText(
  response: Omit<DrainResponse, "schema" | "node">,
  order: "drain" | "undrain",
  timeText: TimeText,
): string {
  const { changed, drain, unsilenced, silence, canceledRepair, warnings = [] } = response;
  if (drain === null) {
    if (order === "drain") return "The scheduler accepted the request, but the node is still schedulable.";
    if (unsilenced) return `${changed ? "Returned to" : "Already in"} service. Its silence has ended.`;
    const state = changed ? "Returned to service." : "Already in service; no changes made.";
    if (silence === undefined) return state;
    return `${state} Its alerts are still silenced until ${timeText(silence.until)}. To expire the silence: ringrift unsilence ${shellWord(silence.id)}`;
  }
  const text = drainText(drain, timeText);
  if (order === "undrain")
    return `Still out of service. ${text}${unsilenced ? " Its silence has ended." : ""}`;
  const result = changed ? text : `Already drained; no changes made. ${text}`;
  const stillManaged = isManagedDrain(drain) ? [notTakenOver] : [];
  return [canceledRepair ? `Repair canceled. ${result}` : result, ...stillManaged, ...warnings].join("\n");
}

/** Describes the drain of a single node, or counts the drained ones among several. Empty if none is drained. */
export function drainsText(nodes: readonly string[], drains: readonly Drain[], timeText: TimeText): string {
  const own = drains.filter(
    ({ node, state }) => nodes.includes(node) && (state === undefined || nodes.length === 1),
  );
  const [first] = own;
  if (first === undefined) return "";
  if (nodes.length === 1) return drainText(first, timeText);
  const jobs = own.reduce<number | null>(
    (sum, drain) => (sum === null || drain.jobs === null ? null : sum + drain.jobs),
    0,
  );
  return `${own.length} of them ${own.length === 1 ? "is" : "are"} drained. ${runningJobsText({ jobs, jobIds: [] }, own.length === 1 ? "it" : "them")}`;
}

/** "Jobs 88121 and 88122 are still running." @param it The pronoun for the node or nodes. */
export function runningJobsText(
  { jobs, jobIds }: Pick<Drain, "jobs" | "jobIds">,
  it: "it" | "them" = "it",
): string {
  if (jobs === null) return `The number of jobs running on ${it} is unknown.`;
  if (jobs === 0) return `No jobs are running on ${it}.`;
  if (jobs > jobIds.length) return `${jobs} ${jobs === 1 ? "job is" : "jobs are"} still running.`;
  return `${jobs === 1 ? "Job" : "Jobs"} ${jobIds.join(", ").replace(/, ([^,]*)$/, " and $1")} ${jobs === 1 ? "is" : "are"} still running.`;
}
