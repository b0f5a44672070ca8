// core: pure

import { byRoleAndId, isAvailable, schedulerOf } from "@ringrift/cluster-monitor/internal";
import { hitJobs, maxHitJobs } from "@ringrift/jobs/internal";
import { inertText } from "@ringrift/notify/internal";
import {
  type ClusterState,
  nextStepOf,
  nodeStateOf,
  pauseReasonText,
  planAdvice,
  schedulingText,
  stateText,
  textBesideCommand,
} from "@ringrift/presentation/internal";
import type { Alert, GateDecision, NodeHealth, Notification, RecoveryMemory } from "@ringrift/protocol";
import { capitalized, type GroupMember, isSharedFault, noRecovery } from "@ringrift/protocol/internal";
import { blocksTraining } from "../state/gate-queries.ts";
import { automationLines, conditionLines, historyLines, timeText } from "./notification-context.ts";

type Scheduling = Pick<
  RecoveryMemory,
  "drains" | "undrained" | "schedulable" | "repairs" | "remedies" | "steps"
>;

/** What a notification adds to the fault: its impact, the recommended actions and the next command. */
export interface NotificationAdvice {
  readonly effects: readonly string[];
  readonly action: string;
  readonly command: string | null;
}

export function adviseOn(
  notification: Notification,
  alerts: readonly Alert[],
  nodes: readonly NodeHealth[],
  gate: Pick<GateDecision, "state" | "reasons" | "unasked">,
  recovery: Scheduling & Pick<ClusterState, "isAlone"> = noRecovery,
): NotificationAdvice {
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
  const listed = new Set<string | null>(
    members.flatMap((member) => (member.state === "firing" ? member.id : [])),
  );
  const firing = alerts.filter((alert) => listed.has(alert.id));
  // Their evidence says what automation has done.
  const failedRepairs = new Set<string | null>(
    firing.flatMap((each) => (each.kind === "repair_failed" ? each.id : [])),
  );
  const ofGroups = alerts.filter(({ explainedBy, kind }) => listed.has(explainedBy) && kind === "node_down");
  // An alert's own text replaces what the recovery state says about its node.
  const explained = new Set(firing.flatMap(({ node, automation }) => (automation ? node : [])));
  const ids = new Set([first, ...[...own, ...shared].map(({ node }) => node)]);
  const affected = nodes.filter((node) => ids.has(node.id)).sort(byRoleAndId);
  const causes = gate.reasons.map((reason) => pauseReasonText(reason, null)).join(", ");
  const pause = blocksTraining(gate) ? [`Training is paused: ${causes}.`] : [];
  const jobs = [...new Set(affected.flatMap(hitJobs))].slice(0, maxHitJobs);
  const names = affected.map((node) => node.id);
  const byId = new Map(affected.map((node) => [node.id, node]));
  // A drain reason that several nodes share must hold for all of them.
  const summary = ids.size > 1 && !isSharedFault(notification) ? kind : inertText(notification.summary);
  const cluster = {
    ...recovery,
    alerts,
    scheduler: schedulerOf(nodes),
    node: (name: string) => withoutJobs(byId.get(name)),
  };
  const steps = planAdvice({ ...notification, summary }, names, cluster, own);
  const next = nextStepOf(steps);
  return {
    effects: [
      ...historyLines(
        [...firing, ...ofGroups],
        Map.groupBy(alerts, ({ node }) => node),
      ),
      ...conditionLines(firing),
      ...healthText(affected, recovery),
      ...drainTexts(
        affected,
        { ...recovery, undrained: recovery.undrained.filter(({ node }) => !explained.has(node)) },
        notification.since + notification.ageSeconds,
      ),
      ...automationLines(
        firing.filter(
          ({ node, automation, explainedBy }) =>
            !failedRepairs.has(explainedBy) && (automation ?? !nodeStateOf(node ?? "", recovery).repair),
        ),
      ),
      ...repairTexts(affected.some(({ id }) => explained.has(id)) ? [] : affected, recovery),
      ...jobs.map((job) => `${capitalized(job)}.`),
      ...pause,
    ],
    // The effects report the repair.
    action: next?.type === "wait" ? next.text : textBesideCommand(steps),
    command: next?.command ?? null,
  };
}

/** Users choose job names, and the action is not escaped. The effects name the affected jobs. */
function withoutJobs(node: NodeHealth | undefined): Pick<NodeHealth, "faults"> | undefined {
  return node && { faults: node.faults };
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
  // The notification already contains this advice.
  const skipped = recovery.undrained.find(
    ({ node, why }) =>
      why !== "advice" && ids.includes(node) && !recovery.drains.some((drain) => drain.node === node),
  );
  return [schedulingText(ids, recovery, (seconds) => timeText(seconds, now)), skipped?.reason ?? ""].filter(
    (text) => text !== "",
  );
}

function repairTexts(nodes: readonly NodeHealth[], recovery: Scheduling): readonly string[] {
  const running = nodes
    .flatMap(({ id }) => nodeStateOf(id, recovery).repair ?? [])
    .filter(({ isPaused }) => !isPaused);
  if (running.length === 0) return [];
  const where = nodes.length === 1 ? "" : ` on ${running.length} of them`;
  return [
    `${running.some(({ manual }) => manual) ? "A" : "An automatic"} repair is in progress${where}. Another alert follows if it fails.`,
  ];
}
