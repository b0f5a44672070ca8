// core: pure
import type { AdviceStep, Alert, Fault, FaultKind, OpenFault } from "@ringrift/protocol";
import {
  advise,
  asRecurred,
  catalogEntry,
  isDrill,
  isManagedDrain,
  isRepairable,
  isRestart,
  isSameFault,
  isSharedFault,
  needsInspection,
  type Remedy,
  type RemedyStep,
  remedyOf,
} from "@ringrift/protocol/internal";
import {
  alertOf,
  type ClusterState,
  incidentOf,
  isDraining,
  type NodeState,
  nodeStateOf,
} from "./cluster-state.ts";
import {
  drainStep,
  evidenceStep,
  filledStep,
  listText,
  repairProgress,
  repairStep,
  stalledRepairSteps,
  type Target,
} from "./node-steps.ts";

export type PlannedFault = Fault & Pick<OpenFault, "backSeconds">;

/** A reset, a reboot or an undrain is never next: we cannot know that the steps before it are done. */
const safeTypes: ReadonlySet<AdviceStep["type"]> = new Set([
  "drain",
  "wait",
  "save_evidence",
  "repair",
  "service",
  "task",
] as const);

/**
 * The remaining steps for a fault, in order. `isNext` marks the first one that is safe to take now.
 *
 * @param nodes All nodes with this fault. Empty for a fault of the cluster or a job.
 * @param reasons Give each node its own drain reason. The fault's summary is the fallback.
 */
export function planAdvice(
  fault: PlannedFault,
  nodes: readonly string[],
  cluster: ClusterState,
  reasons: readonly Pick<Alert, "node" | "summary">[] = [],
): AdviceStep[] {
  if (fault.backSeconds !== undefined) return [];
  const incident = nodes.length === 1 ? incidentOf(fault, nodes[0] ?? "", cluster) : undefined;
  const states = nodes.map((id) => nodeStateOf(id, cluster));
  const target: Target = {
    fault: incident ?? fault,
    nodes: states,
    isGroup: nodes.length > 1,
    cluster,
    reasons,
  };
  const steps = [
    ...(incident === undefined
      ? []
      : [filledStep(advise.note("This fault is part of an incident on several nodes."), target)]),
    ...stepsFor(target),
  ];
  const next = fault.severity === "info" ? undefined : steps.find(({ type }) => safeTypes.has(type));
  return steps.map((step) => (step === next ? { ...step, isNext: true } : step));
}

function stepsFor(target: Target): AdviceStep[] {
  const { fault, nodes } = target;
  const alerts = nodes.map(({ id }) => alertOf(fault, id, target.cluster));
  const hasRecurred = nodes.length > 0 && alerts.every((alert) => alert?.recurrence);
  const remedy = remedyOf(fault).map((step) =>
    hasRecurred ? { ...step, text: asRecurred(step.text) } : step,
  );
  const isCovered = ({ repair, hasRelapsed }: NodeState): boolean =>
    repair !== undefined &&
    !hasRelapsed &&
    !needsInspection(fault) &&
    (repair.kind === fault.kind || remedy.some(isDrain));
  const repairing = nodes.filter(isCovered);
  if (repairing.length === 0) {
    // A manual drain would prevent the repair.
    const isPlanned = alerts.length > 0 && alerts.every((alert) => alert?.automation?.isHandling);
    if (isPlanned) return [{ type: "wait", text: "Wait for the automatic repair.", command: null }];
    return manualSteps(remedy, target);
  }
  const [first] = repairing;
  const isStalled = !target.isGroup && alerts[0]?.condition?.name === "stranded" && !first?.repair?.isPaused;
  if (isStalled && first?.repair) return stalledRepairSteps(first.repair, target);
  const progress = repairProgress(repairing, target);
  const others = nodes.filter((node) => !isCovered(node));
  if (others.length > 0) return [progress, ...manualSteps(remedy, { ...target, nodes: others })];
  // Until the repair has drained a node, an operator should still do so.
  const exposed = nodes.filter(({ drain, repair }) => drain === undefined && repair && isDraining(repair));
  const paused = nodes.filter(({ repair }) => repair?.isPaused);
  const wait: AdviceStep = {
    type: "wait",
    text: `No manual ${exposed.length === 0 ? "drain or " : ""}reboot is needed.`,
    command: null,
  };
  const drain = drainStep(advise.drain(), { ...target, nodes: exposed });
  return [
    ...drain,
    progress,
    ...(paused.length === nodes.length ? repairStep({ ...target, nodes: paused }) : [wait]),
  ];
}

function manualSteps(remedy: Remedy, target: Target): AdviceStep[] {
  const { fault, nodes } = target;
  const fill = (steps: Remedy): AdviceStep[] => steps.map((step) => filledStep(step, target));
  if (nodes.length === 0) return fill(remedy);
  // A held node has already been rebooted, so its evidence is gone.
  const hold = needsInspection(fault) ? commonFault(nodes, "inspection_required") : undefined;
  if (hold !== undefined || fault.kind === "inspection_required")
    return [
      // It may have crashed before its drain.
      ...drainStep(advise.drain(), { ...target, nodes: nodes.filter(({ exposure }) => exposure) }),
      ...fill(remedyOf(hold ?? fault).filter((step) => !isDrain(step) && !isRestart(step))),
    ];
  const ownDrain = remedy.find(isDrain);
  const rest = remedy.filter((step) => !isDrain(step));
  const disrupts =
    fault.severity !== "info" && rest.some((step) => step.type === "service" || isRestart(step));
  const undrained = nodes.filter(
    (node) => node.drain === undefined && (ownDrain || disrupts || endangersJobs(fault, node)),
  );
  const drain = drainStep(ownDrain ?? advise.drain(), { ...target, nodes: undrained });
  if (fault.severity === "info")
    return [...drain.map(({ type, text }) => ({ type, text, command: null })), ...fill(rest)];
  return [...drain, ...(ownDrain === undefined ? fill(rest) : stepsAfterDrain(rest, target))];
}

function stepsAfterDrain(remedy: Remedy, target: Target): AdviceStep[] {
  const { fault, nodes } = target;
  const fill = (steps: Remedy): AdviceStep[] => steps.map((step) => filledStep(step, target));
  const failure = commonFault(nodes, "repair_failed");
  // Another reset or reboot would not help.
  if (failure !== undefined) {
    const remarks = remedy.filter(({ type }) => type === "note" || type === "accept");
    return fill([...remedyOf(failure).filter(({ type }) => type !== "note"), ...remarks]);
  }
  if (nodes.every(({ hasRelapsed }) => hasRelapsed))
    return [
      evidenceStep(target),
      ...fill([advise.service("Have the hardware inspected."), advise.validate(), advise.undrain()]),
    ];
  // The repair saves the evidence and reboots, but cannot do the rest.
  if (nodes.every(({ repair }) => repair !== undefined))
    return fill(remedy.filter((step) => !isRestart(step)));
  const restartAt = remedy.findIndex(isRestart);
  const isManual = nodes.some(({ drain }) => drain?.alert === null && drain.manualRepair === undefined);
  const consent = isManual
    ? [advise.note("If another operator drained the node, check with them before a reset or reboot.")]
    : [];
  const repairable = isRepairable(fault) ? nodes.filter((node) => node.isRepairable) : [];
  if (repairable.length > 0)
    return [
      ...fill([...remedy.slice(0, restartAt), ...consent]),
      ...repairStep({ ...target, nodes: repairable }),
      ...fill(remedy.slice(restartAt).filter((step) => !isRestart(step))),
      ...fill(isManual ? returnSteps([advise.undrain()], remedy, target) : []),
    ];
  // Other work, such as a power cycle, can also restart the node.
  const before = needsInspection(fault) && restartAt < 0 ? [] : [...hiddenByReboot(target), ...consent];
  const steps = remedy.toSpliced(Math.max(0, restartAt), 0, ...before);
  return [
    evidenceStep(target),
    ...fill([...steps, ...returnSteps([advise.validate(), advise.undrain()], remedy, target)]),
  ];
}

/** The work for the nodes' other faults, whose evidence a reboot would clear. */
function hiddenByReboot({ fault, nodes, isGroup }: Target): Remedy {
  const othersOf = ({ faults }: NodeState): readonly Fault[] =>
    faults.filter(
      (other) => other.severity !== "info" && needsInspection(other) && !isSameFault(other, fault),
    );
  const affected = nodes.filter((node) => othersOf(node).length > 0);
  const [first] = affected;
  if (first === undefined) return [];
  const warning = "a reboot would hide another fault without fixing it.";
  if (isGroup) return [advise.note(`Inspect ${listText(affected.map(({ id }) => id))} first: ${warning}`)];
  const work = othersOf(first)
    .flatMap(remedyOf)
    .filter(({ type }) => type === "service" || type === "task");
  return [advise.note(`Caution: ${warning}`), ...new Map(work.map((step) => [step.text, step])).values()];
}

function isDrain({ type }: RemedyStep): boolean {
  return type === "drain";
}

/** Whether a node should be drained although its fault's remedy does not require that. */
function endangersJobs(fault: Fault, { exposure }: NodeState): boolean {
  // An unreachable node is left to its scheduler: the fault may be in our own network.
  const isUnhealthy = exposure === "unhealthy" || exposure === "evicted";
  // The scheduler state of an incident's latest members can still be unknown.
  if (isSharedFault(fault))
    return (
      isUnhealthy || exposure === "degraded" || (exposure === undefined && fault.severity === "critical")
    );
  const affectsJobs =
    (catalogEntry(fault.kind)?.jobEffect ?? "none") !== "none" ||
    catalogEntry(fault.kind)?.stopsWork === true;
  return isUnhealthy && affectsJobs && fault.severity === "critical" && !isDrill(fault);
}

/** A fault of this kind, if all these nodes have one. */
function commonFault(nodes: readonly NodeState[], kind: FaultKind): Fault | undefined {
  const found = nodes.map(({ faults }) => faults.find((fault) => fault.kind === kind));
  return found.includes(undefined) ? undefined : found[0];
}

/** Those of these steps that return one node to service, unless its remedy has them or the leader does that. */
function returnSteps(steps: Remedy, own: Remedy, { nodes: [node], isGroup, cluster }: Target): Remedy {
  if (node?.scheduler === undefined || isGroup || cluster.remedies === undefined) return [];
  const isHeld = node.faults.some(({ kind }) => kind === "inspection_required");
  if (isHeld || (node.drain !== undefined && isManagedDrain(node.drain))) return [];
  // Nothing follows a remedy's own undrain.
  return steps.filter((step) => !own.some(({ type }) => type === step.type || type === "undrain"));
}
