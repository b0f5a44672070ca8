// core: pure
import type {
  Automation,
  AutomationPause,
  RecoveryPolicy,
  RepairAnswer,
  SafetyLimits,
} from "@ringrift/protocol/internal";
import { durationText, shellWord } from "@ringrift/protocol/internal";
import { runningJobsText } from "./drain-text.ts";

/** The display names of the three automations. Settings and JSON keep `recovery` and `requeue`. */
export const automationNames = {
  drain: "Automatic drain",
  repair: "Automatic repair",
  restart: "Automatic job restart",
} as const;

export function pauseText(
  { by, reason, at, until }: AutomationPause,
  timeText: (seconds: number) => string,
): string {
  const why = reason === "" ? "" : `: ${reason.replace(/\.$/, "")}`;
  const period =
    until === undefined ? `since ${timeText(at)}` : `from ${timeText(at)} until ${timeText(until)}`;
  return `Automation is paused${by === "" ? "" : ` by ${by}`} ${period}${why}.`;
}

export const noAutomationText = "No automatic drains, repairs or job restarts are enabled";

const requeueTexts = {
  off: [],
  advise: [`${automationNames.restart} is only advised (requeue: advise)`],
  act: [`${automationNames.restart} in Slurm, if the owner opts in (requeue: act)`],
};

/** One line for each enabled policy. */
export function policyTexts({ policies, requeue }: Automation): readonly string[] {
  const { mode = "off", limit, reservations } = requeue ?? {};
  const options = `${limit ? `, at most ${limit} per job` : ""}${reservations ? ", with node reservations" : ""}`;
  return [...policies.map(policyText), ...requeueTexts[mode].map((text) => text + options)];
}

/** One line for each safety limit, with its setting. */
export function limitTexts(limits: SafetyLimits): readonly string[] {
  const amount = (ratio: number, nodes: number): string =>
    ratio === 0 ? `${nodes}` : `${Number((ratio * 100).toPrecision(6))}% or ${nodes}, whichever is more`;
  return [
    `Nodes drained automatically at once: up to ${amount(limits.maxDrainedRatio, limits.maxDrainedNodes)} (maxDrained)`,
    `Unhealthy or offline nodes: up to ${amount(limits.maxUnhealthyRatio, limits.maxUnhealthyNodes)} (maxUnhealthy)`,
    `Drains, and reboots, per hour: up to ${limits.maxDrainsPerHour} each (maxDrainsPerHour)`,
    `Drains after which a node stays drained: ${limits.repeatDrainCount} in ${durationText(limits.repeatDrainWindowSeconds)} (repeatDrainCount, repeatDrainWindow)`,
    `Cooldown after a manual undrain: ${durationText(limits.undrainCooldownSeconds)} (undrainCooldown)`,
    `Reboot delay after a leader change: ${durationText(limits.leaderRebootDelaySeconds)} (leaderRebootDelay)`,
  ];
}

export function automationWarnings({ warnings, requeue }: Automation): readonly string[] {
  if (!requeue?.problem) return warnings;
  return [...warnings, `${automationNames.restart} is unavailable: ${requeue.problem}`];
}

function policyText({ kinds, recovery, scope, matched }: RecoveryPolicy): string {
  const count = matched === undefined ? "" : ` (${matched} ${matched === 1 ? "node" : "nodes"})`;
  return `${automationNames[recovery === "act" ? "drain" : "repair"]} on ${scope}${count}: ${kinds.join(", ")}`;
}

export function repairAnswerText({ node, changed, drain, warnings = [] }: RepairAnswer): string {
  if (drain === null)
    return changed
      ? "Repair canceled; the drain is unchanged. A reboot or validation that has already started continues."
      : "No repair was canceled; no changes made.";
  if (drain.manualRepair === undefined)
    return [
      `Repair canceled. The node stays drained until you run: ringrift undrain ${shellWord(node)}`,
      ...warnings,
    ].join("\n");
  const start = changed ? "Repair started." : "A repair is already in progress; no changes made.";
  const jobs = drain.jobs ? ` ${runningJobsText(drain)} The reboot waits until the node is empty.` : "";
  const end = drain.manualRepair.keepsDrain
    ? `The earlier drain${drain.by && ` by ${drain.by}`}${drain.reason && ` (${drain.reason})`} stays in place afterward.`
    : "The node returns to service if it passes validation and needs no inspection.";
  return `${start}${jobs} ${end}`;
}
