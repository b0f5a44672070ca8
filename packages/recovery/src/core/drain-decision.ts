// core: pure

import { drainCommand } from "@ringrift/presentation/internal";
import type { OpenFault } from "@ringrift/protocol";
import { asksForDrain, bootTag, isSameFault, needsInspection, shellWord } from "@ringrift/protocol/internal";
import { rebootVeto } from "../repair/reboot-veto.ts";
import { type Brake, brakeOf } from "./brakes.ts";
import { type Advice, type Decision, type DecisionFacts, declined } from "./decision.ts";
import {
  endsWithUndrain,
  isInspectionHold,
  isProven,
  mayHaveCleared,
  type RecoveryNode,
} from "./node-signs.ts";

export const inspectionText =
  "The fault needs an inspection, so no automatic repair returns the node to service.";

export function stopText({ id }: RecoveryNode): string {
  return `To stop it, drain the node manually: ringrift drain ${shellWord(id)} --reason hold`;
}

/** The part of `nextStep` for a node that is not drained. */
export function drainDecision(node: RecoveryNode, facts: DecisionFacts): Decision {
  if (node.link === "alive" && node.faults.length === 0) return {};
  const { shared, limits, lacksScheduler } = facts;
  const mayAct = (fault: Pick<OpenFault, "kind">): boolean => facts.mayAct(fault, node.id);
  if (node.link !== "alive")
    return node.link === "down" && shared.ownAlerts(node.id).some(mayAct)
      ? { step: declined("Not drained. The node is unreachable.") }
      : {};
  const faults = node.faults.filter(
    (fault) => fault.severity !== "info" && !wasReleased(node, fault, facts) && shared.isOwn(node.id, fault),
  );
  const confirmed = faults.filter(
    (fault) => (isInspectionHold(fault) || isProven(fault, limits)) && !mayHaveCleared(fault, node),
  );
  const causeAmong = (some: readonly OpenFault[]): OpenFault | undefined =>
    some.find((fault) => facts.mayRepair?.(fault, node.id)) ?? some.find(mayAct);
  const cause = causeAmong(confirmed) ?? causeAmong(faults);
  const isConfirmed = cause !== undefined && confirmed.includes(cause);
  const decision =
    cause === undefined || lacksScheduler
      ? { step: cause && declined("Not drained. The leader has no scheduler access.") }
      : causeDecision(node, cause, isConfirmed, facts);
  if (isConfirmed && !lacksScheduler) return decision;
  const critical = confirmed.find((fault) => fault.severity === "critical" && asksForDrain(fault));
  const advice =
    critical &&
    adviceFor(node, critical, { why: "advice", reason: `Drain recommended: ${critical.summary}.` }, facts);
  return { step: decision.step, advice: advice?.command ? advice : undefined };
}

/** An unconfirmed fault gets the step that its confirmation would lead to, but no order. */
function causeDecision(
  node: RecoveryNode,
  fault: OpenFault,
  isConfirmed: boolean,
  facts: DecisionFacts,
): Decision {
  const { memory, limits, shared, refusal } = facts;
  const brake =
    (facts.isPaused ? { why: "paused", reason: "Not drained. Automation is paused." } : null) ??
    (refusal === null ? null : { why: "refused", reason: `Not drained. ${refusal}` }) ??
    brakeOf(node, fault, { ...facts, drains: memory.drains, past: memory.past }, limits);
  if (brake !== null) return { step: declined(brake.reason), advice: adviceFor(node, fault, brake, facts) };
  const alerts = shared.ownAlerts(node.id);
  const alert = alerts.find((each) => isSameFault(each, fault))?.id;
  if (alert === undefined) return {};
  const isRepair = facts.mayRepair?.(fault, node.id) === true;
  // A flapping fault keeps its alert, so one alert can cause several drains.
  const { rebootAt } = memory.repairs?.find((each) => each.alert === alert) ?? {};
  const isCounted = !memory.past.some((each) => each.node === node.id && each.alert === alert);
  const veto = isRepair
    ? rebootVeto({ kind: fault.kind, rebootAt, steps: [] }, node, facts, Number(isCounted))
    : null;
  // The mark also keeps a node that is not rebooted from returning untested.
  const mark = isRepair && { repairBoot: bootTag(node.bootId) };
  const order = isConfirmed
    ? ({ type: "drain", node: node.id, alert, reason: fault.summary, ...mark } as const)
    : undefined;
  const failure = facts.failed?.get(node.id);
  if (failure?.reason != null) {
    const why = failure.isUnscheduled ? "unscheduled" : "refused";
    const advice = adviceFor(node, fault, { why, reason: `Not drained. ${failure.reason}` }, facts);
    return { step: declined(advice.reason), order, advice };
  }
  const obstacle = isRepair
    ? (veto?.reason ?? (needsInspection(fault) ? inspectionText : null))
    : "No automatic repair is enabled for this fault.";
  const repaired = alerts.filter((each) => facts.mayRepair?.(each, node.id) && !needsInspection(each));
  const step = {
    action: isConfirmed ? "drain" : "wait",
    reason:
      obstacle === null
        ? `An automatic repair will start. It drains the node, waits for its jobs, then reboots and validates it. ${stopText(node)}`
        : `The node will be drained automatically. To prevent that, run \`ringrift automation pause\`. ${obstacle}`,
    resolves: obstacle === null ? repaired.map(({ id }) => id) : [],
    hasRelapsed: veto?.hasRelapsed === true,
  } as const;
  return { step, order };
}

function adviceFor(
  { id }: RecoveryNode,
  { summary }: OpenFault,
  brake: Brake,
  { memory, refusal, scheduler }: DecisionFacts,
): Advice {
  const tool = memory.remedies && refusal === null ? "ringrift" : scheduler;
  return { node: id, ...brake, command: tool && drainCommand(tool, [id], summary) };
}

/** Such a fault outlasts the undrain that ends it by a few seconds. */
function wasReleased({ id }: RecoveryNode, fault: OpenFault, { memory, now }: DecisionFacts): boolean {
  return (
    endsWithUndrain(fault) &&
    memory.past.some(({ node, backAt }) => node === id && backAt !== null && now - backAt <= fault.ageSeconds)
  );
}
