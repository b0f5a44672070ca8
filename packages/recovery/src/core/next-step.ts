// core: pure

import { repairStepLabels, schedulerNames } from "@ringrift/presentation/internal";
import type { Drain } from "@ringrift/protocol";
import {
  asRepairDrain,
  isManagedDrain,
  isRepairable,
  needsInspection,
  type Repair,
  shellWord,
} from "@ringrift/protocol/internal";
import { isBeforeReboot, rebootVeto, repeatVeto } from "../repair/reboot-veto.ts";
import { advanceRepair, type RepairProgress } from "../repair/repair-progress.ts";
import { type Decision, type DecisionFacts, declined } from "./decision.ts";
import { drainDecision, inspectionText, stopText } from "./drain-decision.ts";
import { endsWithUndrain, type RecoveryNode } from "./node-signs.ts";
import { isOpen, isTesting } from "./return-gate.ts";
import type { RecoveryAlert } from "./shared-faults.ts";

/** From the end of a delay until the node is observed to be booting. */
const shutdownSeconds = 120;

type Step = NonNullable<Decision["step"]>;

/** The only place that decides what automation does with a node. The leader's tasks execute it, and alerts report it. */
export function nextStep(node: RecoveryNode, drain: Drain | undefined, facts: DecisionFacts): Decision {
  if (drain === undefined) return drainDecision(node, facts);
  const release = isManagedDrain(drain) ? returnDecision(asRepairDrain(drain), facts) : {};
  const progress = advanceRepair(asRepairDrain(drain), node, facts, release.advice?.reason);
  const step =
    progress && isOpen(progress.repair) ? repairStep(progress, node, facts) : drainedStep(drain, node, facts);
  if (step === undefined) return { repair: progress?.repair };
  const { repair, due } = progress ?? {};
  // A failed repair does not wait for its node's jobs.
  const isEmptying = (drain.jobs ?? 0) > 0 && repair?.state !== "failed";
  return {
    ...release,
    step: {
      ...step,
      ...(release.advice && declined(release.advice.reason)),
      ...(release.order && { action: "undrain" }),
      isAdvancing: isEmptying || (isTesting(node) && node.link === "alive") || progress?.isAdvancing === true,
    },
    repair,
    repairOrder: repair && due ? { step: due, node, alert: repair.alert } : undefined,
  };
}

/** Empty until the node has been fit to return for long enough. */
function returnDecision({ node, alert, manualRepair }: Drain, facts: DecisionFacts): Decision {
  const { leadsForSeconds, wellSince, memory, limits, refusal, failed } = facts;
  const since = wellSince.get(node);
  if (since === undefined || leadsForSeconds - since < limits.wellSeconds) return {};
  const advice = (why: string, reason: string): Decision => ({
    advice: { node, why, reason, command: null },
  });
  const times = memory.past.find((each) => each.node === node)?.drainedAt.length ?? 0;
  if (times >= limits.lastReturn)
    return advice(
      "stays_out",
      `The node has recovered, but remains drained because it was drained ${times} times in ${Math.round(limits.memorySeconds / 86_400)} days. Test it, then run: ringrift undrain ${shellWord(node)}`,
    );
  const remains = "The node has recovered but remains drained.";
  if (facts.isPaused && manualRepair === undefined)
    return advice("paused_return", `${remains} Automation is paused.`);
  const problem = refusal ?? failed?.get(node)?.reason;
  return {
    order: { type: "undrain", node, alert: alert ?? "" },
    ...(problem != null && advice("refused", `${remains} ${problem}`)),
  };
}

/** For a drain without an open repair. Undefined if automation has no part in the drain or the node's alerts. */
function drainedStep(drain: Drain, node: RecoveryNode, facts: DecisionFacts): Step | undefined {
  if (isManagedDrain(drain)) {
    const veto = repeatVeto(node.id, facts.memory, facts.limits);
    if (veto !== null)
      return { ...declined(`The node was drained automatically. ${veto}`), hasRelapsed: true };
    const end = node.faults.some(endsWithUndrain) ? "you undrain it" : "its checks pass";
    const reason = `The node was drained automatically, but no automatic repair follows for this fault. It returns to service when ${end}.`;
    return { action: "wait", reason, resolves: [] };
  }
  if (!facts.shared.ownAlerts(node.id).some((alert) => facts.mayAct(alert, node.id))) return undefined;
  const { state, scheduler, owner, reason } = drain;
  if (state !== undefined)
    return declined(
      `No automatic repair starts, because the node is ${state} in ${schedulerNames[scheduler]}.`,
    );
  const origin = owner === undefined ? "that it has not drained itself" : `that ${owner} has drained`;
  return {
    ...declined(`Automation does not repair a node ${origin}${reason && ` (${reason})`}.`),
    isTakenOver: owner !== undefined,
  };
}

function repairStep({ repair, due }: RepairProgress, node: RecoveryNode, facts: DecisionFacts): Step {
  const { step = "drain", detail = "" } = repair.steps.at(-1) ?? {};
  const kind = repair.manual ? "manual" : "automatic";
  if (repair.state === "failed")
    return declined(
      `The ${kind} repair ${repair.isRebootDeclined ? "stopped before the reboot" : `failed at the ${step} step`}: ${detail}`,
    );
  const action = due === "evidence" || due === "reboot" || due === "validate" ? due : "wait";
  const progress =
    (step !== "drain" && detail.replace(/[^.…]$/, "$&.")) ||
    `Current step: ${repairStepLabels[step].toLowerCase()}.`;
  if (repair.manual)
    return {
      action,
      reason: `An operator has started a repair. ${progress}`,
      resolves: [],
      isTakenOver: true,
    };
  if (facts.isPaused)
    return declined(
      "Automation is paused, so the automatic repair does not continue. To end the pause: ringrift automation resume",
    );
  const alerts = facts.shared.ownAlerts(node.id).filter((alert) => covers(repair, alert, facts));
  const veto = isBeforeReboot(repair) ? rebootVeto(repair, node, facts) : null;
  const isHeld = alerts.some((alert) => alert.id === repair.alert && needsInspection(alert));
  if (isHeld || veto !== null)
    return {
      ...declined(`The node was drained automatically. ${veto?.reason ?? inspectionText}`),
      action,
      hasRelapsed: veto?.hasRelapsed === true,
    };
  // Every server upgrade delays the reboots. The idle clock outlasts elections, so repeated delays still page.
  const delaySeconds = facts.limits.newLeaderSeconds + shutdownSeconds;
  const isDelayed = step === "reboot" && facts.leadsForSeconds < delaySeconds;
  return {
    action,
    ...(isDelayed && { maxIdleSeconds: delaySeconds }),
    reason: `An automatic repair is in progress. ${progress} ${stopText(node)}`,
    resolves: alerts.flatMap((alert) => (needsInspection(alert) ? [] : alert.id)),
  };
}

/** A repair covers its own alert, and the earlier faults that its reboot may clear. */
function covers(repair: Repair, alert: RecoveryAlert, facts: DecisionFacts): boolean {
  const { since = 0, action = "" } = alert;
  const mayClear = facts.mayRepair?.(alert, repair.node) || isRepairable({ ...alert, action });
  return repair.alert === alert.id || (mayClear && since <= (repair.rebootAt ?? since));
}
