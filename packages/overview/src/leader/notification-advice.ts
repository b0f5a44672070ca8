// core: pure

import { byRoleAndId, isAvailable, schedulerOf } from "@ringrift/cluster-monitor";
import { hitJobs, mostHitJobs } from "@ringrift/jobs/internal";
import { inertText } from "@ringrift/notify/internal";
import { evidenceAdvice, repairSuggestion, schedulingText } from "@ringrift/presentation/internal";
import {
  type Alert,
  asksForDrain,
  type GateDecision,
  type NodeHealth,
  type Notification,
  nextCommand,
  noRecovery,
  pauseReasonText,
  type RecoveryMemory,
  stateText,
} from "@ringrift/protocol";
import {
  asRepairDrain,
  drainTool,
  type GroupMember,
  isSharedFault,
  type Repair,
} from "@ringrift/protocol/internal";
import { holdsTraining } from "../memory/gate-questions.ts";

type Scheduling = Pick<RecoveryMemory, "drains" | "undrained" | "schedulable" | "repairs" | "remedies">;

/** What a message adds to the fault: what has happened because of it, and what to type next. */
export interface MessageAdvice {
  readonly effects: readonly string[];
  readonly command: string | null;
}

export function adviseOn(
  notification: Notification,
  alerts: readonly Alert[],
  nodes: readonly NodeHealth[],
  gate: Pick<GateDecision, "state" | "reasons" | "unasked">,
  recovery: Scheduling = noRecovery,
): MessageAdvice {
  const { id, kind, node: first } = notification;
  const members: readonly (Alert | GroupMember)[] =
    notification.members ?? alerts.filter((alert) => alert.notification === id);
  const own = members
    .filter((member) => member.kind === kind && member.state === "firing")
    .map(({ node, summary }) => ({ node, summary: inertText(summary) }));
  const incidents = new Set<string | null>(members.filter(isSharedFault).map((member) => member.id));
  const shared = alerts.filter(
    ({ explainedBy, goneSeconds }) => incidents.has(explainedBy) && goneSeconds === null,
  );
  const ids = new Set([first, ...[...own, ...shared].map(({ node }) => node)]);
  const hit = nodes.filter((node) => ids.has(node.id)).sort(byRoleAndId);
  const causes = gate.reasons.map((reason) => pauseReasonText(reason, null)).join(", ");
  const pause = holdsTraining(gate) ? [`Training is paused: ${causes}.`] : [];
  const jobs = [...new Set(hit.flatMap(hitJobs))].slice(0, mostHitJobs);
  const names = hit.map((node) => node.id);
  const scheduler = recovery.schedulable?.find(({ node }) => ids.has(node))?.scheduler ?? schedulerOf(nodes);
  return {
    effects: [
      ...healthText(hit, recovery),
      ...drainTexts(hit, recovery, notification.since + notification.ageSeconds),
      ...repairTexts(hit, recovery),
      ...jobs.map((job) => `${job.charAt(0).toUpperCase()}${job.slice(1)}.`),
      ...pause,
      ...remedyTexts(notification, names, recovery),
    ],
    command:
      hit.length === 0
        ? null
        : nextCommand(
            { ...notification, summary: ids.size > 1 ? kind : inertText(notification.summary) },
            names,
            drainTool({ ...recovery, scheduler }, names),
            recovery.drains,
            own,
          ),
  };
}

/** The command of a notification is always the drain, which is safe to run without investigating. */
function remedyTexts(fault: Notification, nodes: readonly string[], recovery: Scheduling): readonly string[] {
  const isRepairing = runningRepairs(recovery).some(({ node }) => nodes.includes(node));
  if (nodes.length === 0 || isRepairing || !asksForDrain(fault)) return [];
  const repair = repairSuggestion(fault, nodes, recovery.remedies);
  return [repair === null ? evidenceAdvice : `${repair.text} \`${repair.command}\`.`];
}

function healthText(nodes: readonly NodeHealth[], { schedulable = [] }: Scheduling): readonly string[] {
  const failed = nodes.filter((node) => node.state !== "unknown" && !isAvailable(node));
  const exposed = new Set(schedulable.map(({ node }) => node));
  // The sentence about the scheduler covers these.
  if (failed.every(({ id }) => exposed.has(id))) return [];
  const states = [...new Set(failed.map(({ state }) => stateText(state)))].join(" or ");
  if (nodes.length === 1) return [`The node is ${states}.`];
  return [`${failed.length} of them ${failed.length === 1 ? "is" : "are"} ${states}.`];
}

/** The scheduler state of the nodes, and why automatic draining skipped them. */
function drainTexts(nodes: readonly NodeHealth[], recovery: Scheduling, now: number): readonly string[] {
  const ids = nodes.map(({ id }) => id);
  // The message itself gives the advice.
  const skipped = recovery.undrained.find(
    ({ node, why }) =>
      why !== "advice" && ids.includes(node) && !recovery.drains.some((drain) => drain.node === node),
  );
  return [schedulingText(ids, recovery, (seconds) => timeText(seconds, now)), skipped?.reason ?? ""].filter(
    (text) => text !== "",
  );
}

/** A repair whose drain was taken over is closed only at a later step, which a new leader delays. */
function runningRepairs({ repairs = [], drains }: Scheduling): readonly Repair[] {
  return repairs.filter(
    ({ node, state, alert }) =>
      state === "running" &&
      !drains.some((drain) => drain.node === node && asRepairDrain(drain).alert !== alert),
  );
}

function repairTexts(nodes: readonly NodeHealth[], recovery: Scheduling): readonly string[] {
  const running = runningRepairs(recovery).filter(
    ({ node, isPaused }) => !isPaused && nodes.some(({ id }) => id === node),
  );
  if (running.length === 0) return [];
  const where = nodes.length === 1 ? "" : ` on ${running.length} of them`;
  return [
    `${running.some(({ manual }) => manual) ? "A" : "An automatic"} repair is in progress${where}. Another alert follows if it fails.`,
  ];
}

/** A message is read in many places, so its times name their zone. */
function timeText(seconds: number, now: number): string {
  const [day, time = ""] = new Date(seconds * 1000).toISOString().split("T");
  return `${now - seconds < 43_200 ? "" : `${day} `}${time.slice(0, 5)} UTC`;
}
