// core: pure
import type { Alert, Drain, RecoveryMemory } from "@ringrift/protocol";
import {
  firingSeconds,
  isRepairable,
  isSameFault,
  isShareable,
  needsInspection,
  type Repair,
  repairStepLabels,
  schedulerNames,
  shellWord,
} from "@ringrift/protocol/internal";
import {
  type AutomationVerdict,
  handling,
  notHandling,
  overdueSeconds,
  planned,
} from "../core/alert-automation.ts";
import { brakeOf } from "../core/brakes.ts";
import type { RecoveryNode } from "../core/node-signs.ts";
import type { RecoveryLimits } from "../core/recovery-limits.ts";
import { isOpen } from "../core/return-gate.ts";
import type { RecoveryFacts } from "../core/step-recovery.ts";
import { serverVeto } from "./reboot-veto.ts";

export interface NodeAutomationFacts extends Pick<RecoveryFacts, "now" | "leadsForSeconds"> {
  readonly memory: RecoveryMemory;
  readonly limits: RecoveryLimits;
  readonly isPaused: boolean;
  readonly hasScheduler: boolean;
  nodes(): readonly RecoveryNode[];
  nodeOf(id: string): RecoveryNode | null;
  policyOf(kind: string, node: string): "advise" | "act" | "repair";
  hostsServer(node: RecoveryNode): boolean;
}

/** These are derived from the current facts instead, because they end by themselves. */
const transientBrakes: readonly string[] = ["advice", "new_leader", "paused"];

/** What automatic draining and repair do about a node's alert. */
export function nodeAutomation(
  alert: Alert & { readonly node: string },
  facts: NodeAutomationFacts,
): AutomationVerdict {
  const policy = facts.policyOf(alert.kind, alert.node);
  const repair = facts.memory.repairs?.find(
    (each) => each.node === alert.node && isOpen(each) && !each.manual,
  );
  const isCovered = repair !== undefined && covers(repair, alert, policy);
  if ((policy === "advise" && !isCovered) || (isShareable(alert.kind) && alert.explainedBy !== null))
    return undefined;
  const node = facts.nodeOf(alert.node);
  if (node === null) return "unchanged";
  const drain = facts.memory.drains.find((each) => each.node === node.id);
  if (isCovered && (drain === undefined || drain.alert === repair.alert))
    return ofRepair(alert, node, repair, facts);
  if (isClearing(alert, node)) return "unchanged";
  if (drain !== undefined && !awaitsItsRepair(drain, facts.memory))
    return notHandling(drainedText(drain, facts.memory));
  if (facts.isPaused)
    return notHandling("Automation is paused, so the node is not drained or repaired automatically.");
  const obstacle = drain === undefined ? drainObstacle(alert, node, facts) : null;
  return obstacle === null ? ofPlan(alert, node, drain === undefined, facts) : notHandling(obstacle);
}

/** A repair covers its own alert, and the earlier faults that its reboot may clear. */
function covers({ alert: id, rebootAt }: Repair, alert: Alert, policy: string): boolean {
  return (
    id === alert.id ||
    ((policy === "repair" || isRepairable(alert)) && alert.since <= (rebootAt ?? alert.since))
  );
}

/** The repair opens seconds after its drain. The drain keeps its mark when the repair ends or an operator continues it. */
function awaitsItsRepair(
  { node, alert, repairBoot, manualRepair }: Drain,
  { repairs = [] }: RecoveryMemory,
): boolean {
  const hasBegun = repairs.some(
    (repair) => repair.node === node && (repair.alert === alert || isOpen(repair)),
  );
  return repairBoot !== undefined && manualRepair === undefined && !hasBegun;
}

/** The alert is about to resolve. A hidden fault is not listed either, but still drains its node. */
function isClearing(alert: Alert, { link, faults }: RecoveryNode): boolean {
  return link === "alive" && !alert.isHidden && !faults.some((fault) => isSameFault(alert, fault));
}

function ofPlan(
  alert: Alert,
  node: RecoveryNode,
  isNewDrain: boolean,
  facts: NodeAutomationFacts,
): AutomationVerdict {
  const minutes = isNewDrain ? Math.ceil((facts.limits.newLeaderSeconds - facts.leadsForSeconds) / 60) : 0;
  const when = minutes > 0 ? ` within ${minutes} min, because the leader has just changed` : "";
  const veto =
    facts.policyOf(alert.kind, node.id) === "repair"
      ? rebootVeto(alert, node, isNewDrain, facts)
      : "No automatic repair is enabled for this fault.";
  if (veto !== null)
    return notHandling(
      `The node will be drained automatically${when}. ${veto} To prevent the drain: ringrift automation pause`,
    );
  const sooner = minutes > 0 ? ` To start it now: ringrift repair ${shellWord(node.id)}.` : "";
  return planned(
    `An automatic repair will start${when}. It drains the node, waits for its jobs, then reboots and validates it.${sooner} ${stopText(node)}`,
  );
}

function ofRepair(
  alert: Alert,
  node: RecoveryNode,
  repair: Repair,
  facts: NodeAutomationFacts,
): AutomationVerdict {
  const { step = "drain", detail = "" } = repair.steps.at(-1) ?? {};
  if (repair.state === "failed")
    return notHandling(`The automatic repair failed at the ${step} step: ${detail}`);
  if (facts.isPaused) return notHandling("Automation is paused, so the automatic repair does not continue.");
  const veto =
    repair.rebootAt === undefined || needsInspection(alert) ? rebootVeto(alert, node, false, facts) : null;
  if (veto !== null) return notHandling(`The node was drained automatically. ${veto}`);
  const progress =
    (step !== "drain" && detail.replace(/[^.…]$/, "$&.")) ||
    `Current step: ${repairStepLabels[step].toLowerCase()}.`;
  return handling(`An automatic repair is in progress. ${progress} ${stopText(node)}`);
}

/** Why the repair will not return the node to service. */
function rebootVeto(
  alert: Alert,
  node: RecoveryNode,
  isNewDrain: boolean,
  facts: NodeAutomationFacts,
): string | null {
  if (needsInspection(alert))
    return "The fault needs an inspection, so no automatic repair returns the node to service.";
  const drains = facts.memory.past.find((each) => each.node === node.id)?.drainedAt.length ?? 0;
  if (drains + Number(isNewDrain) >= facts.limits.lastReturn)
    return `It is not rebooted, because this is drain ${drains + Number(isNewDrain)} in 28 days. Have its hardware inspected.`;
  if (isNewDrain && hasUsedReboot(alert, facts.memory))
    return "It is not rebooted, because the fault returned soon after its repair. Have its hardware inspected.";
  return facts.hostsServer(node) ? serverVeto : null;
}

function hasUsedReboot({ id }: Alert, { repairs = [] }: RecoveryMemory): boolean {
  return repairs.some(({ alert, rebootAt }) => alert === id && rebootAt !== undefined);
}

function drainedText(
  { state, alert, manualRepair, scheduler, reason }: Drain,
  { repairs = [] }: RecoveryMemory,
): string {
  if (state !== undefined)
    return `No automatic repair starts, because the node is ${state} in ${schedulerNames[scheduler]}.`;
  if (manualRepair !== undefined)
    return repairs.some((repair) => repair.alert === manualRepair.id && repair.state === "failed")
      ? "An operator's repair has failed."
      : "An operator has started a repair.";
  return alert === null
    ? `Automation does not repair a node that an operator or the scheduler has drained (${reason}).`
    : "The node was drained automatically, but no automatic repair follows for this fault.";
}

/** A new leader's wait is no obstacle, because the drain follows it. */
function drainObstacle(alert: Alert, node: RecoveryNode, facts: NodeAutomationFacts): string | null {
  const { memory, limits, leadsForSeconds } = facts;
  if (!facts.hasScheduler) return "Not drained. The leader has no scheduler access.";
  if (node.link === "down") return "Not drained. The node is unreachable.";
  const known = memory.undrained.find(
    ({ node: id, why }) => id === node.id && !transientBrakes.includes(why),
  );
  const afterWait = { ...memory, now: facts.now, leadsForSeconds: limits.newLeaderSeconds };
  // A fault that has returned is younger than its alert.
  const fault = node.faults.find((each) => isSameFault(alert, each)) ?? alert;
  const brake = known ?? brakeOf(node, fault, { ...afterWait, nodes: facts.nodes() }, limits);
  if (brake !== null) return brake.reason;
  const confirmationSeconds = (alert.signs ?? 1) > 1 ? 0 : limits.faultSeconds;
  const dueSeconds = Math.min(
    (hasUsedReboot(alert, memory) ? fault.ageSeconds : firingSeconds(alert)) - confirmationSeconds,
    leadsForSeconds - limits.newLeaderSeconds,
  );
  return dueSeconds < overdueSeconds
    ? null
    : "Not drained. The automatic drain is overdue: the scheduler is not responding, or the fault is intermittent.";
}

function stopText({ id }: RecoveryNode): string {
  return `To stop it, drain the node manually: ringrift drain ${shellWord(id)} --reason hold`;
}
