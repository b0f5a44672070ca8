// core: pure

import { schedulerNames, validationText } from "@ringrift/presentation/internal";
import type { Drain, EventOccurrence, RecoveryMemory } from "@ringrift/protocol";
import {
  asRepairDrain,
  blocksUndrain,
  clip,
  isRebooting,
  manualRepairMark,
  type Repair,
  type RepairStep,
  type RepairStepName,
  repairSteps,
  shellWord,
} from "@ringrift/protocol/internal";
import { rebootBrake, rebootRateLimit } from "../core/brakes.ts";
import type { DecisionFacts } from "../core/decision.ts";
import type { RecoveryNode } from "../core/node-signs.ts";
import { isLaterBoot, isOpen, isValidated, validationOf } from "../core/return-gate.ts";
import { sharedRepairEnd } from "../core/shared-drains.ts";
import { rebootVeto, repeatVeto } from "./reboot-veto.ts";
import { type StepVerdict, stepRules } from "./step-rules.ts";

/** Older timelines remain available as events. */
const maxClosedRepairs = 50;

type Repairs = RecoveryMemory["repairs"];

export interface RepairProgress {
  readonly repair: Repair;
  /** The step whose order the leader should send. */
  readonly due?: RepairStepName | undefined;
  readonly isAdvancing?: boolean | undefined;
}

/** Ends the repairs whose drains were removed or replaced. */
export function closeRepairs(
  { repairs, drains, isKnown }: RecoveryMemory,
  nodes: ReadonlyMap<string, RecoveryNode>,
  now: number,
): Repairs {
  const byNode = new Map(drains.map((drain) => [drain.node, asRepairDrain(drain)]));
  return repairs?.map((repair) => {
    const drain = byNode.get(repair.node);
    if (!isOpen(repair) || (drain?.alert === repair.alert && drain.repairBoot !== undefined)) return repair;
    if (isKnown) return close(repair, drain, nodes.get(repair.node), now);
    const verdict = { state: "failed", detail: "The leader has no scheduler access." } as const;
    return repair.state === "running" ? withVerdict(repair, verdict, now) : repair;
  });
}

/**
 * Opens or continues the repair for which a drain is marked.
 *
 * @param undrainProblem Why the node has not been undrained although it is ready.
 */
export function advanceRepair(
  drain: Drain,
  node: RecoveryNode,
  facts: DecisionFacts,
  undrainProblem: string | undefined,
): RepairProgress | undefined {
  if (drain.alert === null || drain.repairBoot === undefined || facts.repair === undefined) return undefined;
  const known = facts.memory.repairs?.find((repair) => repair.node === node.id);
  if (known !== undefined && facts.repair.executing.has(node.id)) return { repair: known };
  // No repair begins for a node that has been drained too often.
  const isNew = drain.manualRepair === undefined && (known === undefined || !isOpen(known));
  if (isNew && repeatVeto(node.id, facts.memory, facts.limits) !== null) return undefined;
  const before = repairFor(drain.alert, drain, node, known, facts);
  const progress = advance(before, drain, node, facts, undrainProblem);
  return isDoneInPlace(progress.repair, node)
    ? { repair: close(progress.repair, drain, node, facts.now) }
    : progress;
}

/** The latest repair of each node. */
export function mergeRepairs(before: Repairs, advanced: readonly Repair[]): Repairs {
  if (before === undefined && advanced.length === 0) return undefined;
  const all = [...new Map([...(before ?? []), ...advanced].map((repair) => [repair.node, repair])).values()];
  const closed = all
    .filter((repair) => !isOpen(repair))
    .sort((a, b) => currentStep(a).at - currentStep(b).at);
  return [...closed.slice(-maxClosedRepairs), ...all.filter(isOpen)];
}

export function timelineEvents(before: Repairs = [], after: Repairs = []): EventOccurrence[] {
  const known = new Map(before.map((repair) => [repair.node, repair]));
  return after.flatMap((repair) => {
    const last = known.get(repair.node);
    const isSame = last?.alert === repair.alert && last.steps[0]?.at === repair.steps[0]?.at;
    return repair.steps
      .filter(({ state }, index) => state !== "waiting" && !(isSame && state === last.steps[index]?.state))
      .map(({ step, state, detail }) => ({
        name: "REPAIR_STEP",
        data: { nodeId: repair.node, alertId: repair.alert, step, state, detail },
      }));
  });
}

function currentStep({ steps }: Repair): RepairStep {
  return steps.at(-1) ?? { step: "drain", state: "waiting", at: 0, detail: "" };
}

function repairFor(
  alert: string,
  drain: Drain,
  node: RecoveryNode,
  known: Repair | undefined,
  facts: DecisionFacts,
): Repair {
  const request = drain.manualRepair;
  // A request remains for a moment after its repair has ended.
  if (request !== undefined && known?.alert === alert && !isOpen(known)) return known;
  const repair = known !== undefined && isOpen(known) ? known : open(alert, drain, node, known, facts);
  return { ...repair, manual: request && { by: request.by, keepsDrain: request.keepsDrain } };
}

/** A repair that keeps an earlier drain ends with a passed validation. Before its reboot, a pass does not count. */
function isDoneInPlace(repair: Repair, node: RecoveryNode): boolean {
  const isLastStep = repair.state === "running" && currentStep(repair).step === "undrain";
  return (
    repair.manual?.keepsDrain === true &&
    (isLastStep || repair.state === "failed") &&
    isValidated(repair, node)
  );
}

function open(
  alert: string,
  drain: Drain,
  node: RecoveryNode,
  previous: Repair | undefined,
  facts: DecisionFacts,
): Repair {
  const { validation } = node.maintenance ?? {};
  return {
    node: node.id,
    alert,
    kind: facts.alerts().find((each) => each.id === alert && each.node === node.id)?.kind ?? null,
    state: "running",
    // A flapping fault keeps its alert, so one alert can cause several drains.
    earlierValidation:
      isLaterBoot(drain, validation?.bootId) && isLaterBoot(drain, node.bootId) ? undefined : validation?.id,
    rebootAt: previous?.alert === alert ? previous.rebootAt : undefined,
    steps: [],
  };
}

function advance(
  repair: Repair,
  drain: Drain,
  node: RecoveryNode,
  facts: DecisionFacts,
  undrainProblem: string | undefined,
): RepairProgress {
  if (repair.state !== "running") return { repair };
  const { now, shared, limits } = facts;
  const { repairs = [] } = facts.memory;
  const current = currentStep(repair);
  const attempt = facts.repair?.attempts.get(node.id);
  const verdict = stepRules[current.step]({
    now,
    repair,
    current: repair.isPaused ? { ...current, at: now } : current,
    drain,
    node,
    attempt: attempt?.step === current.step ? attempt : undefined,
    veto: () => rebootVeto(repair, node, facts)?.reason ?? null,
    brake: () =>
      repair.manual
        ? rebootRateLimit(now, repairs, limits)
        : (facts.repair?.rebootPostponement(node.id) ??
          shared.rebootHold(node, repair.alert, (kind) => facts.mayRepair?.({ kind }, node.id) === true) ??
          rebootBrake(facts, repairs, limits)),
    isInSharedIncident: () => shared.affects(node),
    undrainProblem,
  });
  if (facts.isPaused && !repair.manual && awaitsLeader(current.step, verdict)) {
    const detail = `Automation is paused. Resume it, or continue with: ringrift repair ${shellWord(node.id)}`;
    const paused = withVerdict({ ...repair, isPaused: false }, { ...verdict, detail }, now);
    return { repair: { ...paused, isPaused: true } };
  }
  const judged = withVerdict(repair, verdict, now);
  const next = judged.rebootAt === repair.rebootAt ? judged : { ...judged, rebootFrom: drain.repairBoot };
  const step = repairSteps[next.steps.length];
  if (step === undefined || (verdict.state !== "done" && verdict.state !== "skipped"))
    return { repair: next, due: verdict.isDue ? current.step : undefined, isAdvancing: verdict.isAdvancing };
  const steps = [...next.steps, { step, state: "waiting", at: now, detail: "" } as const];
  return advance({ ...next, steps }, drain, node, facts, undrainProblem);
}

/** False for work that the node has already begun, which a pause cannot stop. */
function awaitsLeader(step: RepairStepName, { state, isDue }: StepVerdict): boolean {
  return state === "waiting" || isDue !== undefined || (step === "wait" && state === "running");
}

/** The end of a pause restarts the step's timeout. */
function withVerdict(repair: Repair, { state, detail, isRebootDeclined }: StepVerdict, now: number): Repair {
  const { step, state: before, at } = currentStep(repair);
  const usesReboot = step === "reboot" && (state === "running" || state === "done");
  return {
    ...repair,
    state: state === "failed" ? "failed" : repair.state,
    isPaused: undefined,
    ...(isRebootDeclined && { isRebootDeclined }),
    rebootAt: repair.rebootAt ?? (usesReboot ? now : undefined),
    steps: [
      ...repair.steps.slice(0, -1),
      { step, state, at: state === before && !repair.isPaused ? at : now, detail: clip(detail, 500) },
    ],
  };
}

/** Ends a repair whose drain was removed or replaced, or stays in place. */
function close(
  repair: Repair,
  drain: Drain | undefined,
  node: RecoveryNode | undefined,
  now: number,
): Repair {
  const validation = node && validationOf(repair, node);
  const isTakenOver = repair.state === "failed" && !repair.manual && drain?.alert === null;
  if (
    node &&
    validation &&
    (drain === undefined || isTakenOver ? isValidated(repair, node) : isDoneInPlace(repair, node))
  ) {
    const kept = `The earlier drain stays in place. To end it, run: ringrift undrain ${shellWord(node.id)}`;
    const undrain = drain
      ? ({ state: "skipped", detail: kept } as const)
      : ({ state: "done", detail: "" } as const);
    const steps = repairSteps.map((step, index): RepairStep => {
      const reached = repair.steps[index];
      if (reached?.state === "done") return reached;
      if (step === "validate") return { step, state: "done", at: now, detail: validationText(validation) };
      if (step === "undrain") return { step, at: now, ...undrain };
      const isOver = reached?.state === "failed" || reached?.state === "skipped";
      return isOver ? reached : { step, state: "skipped", at: now, detail: "" };
    });
    return { ...repair, state: "completed", isPaused: undefined, steps };
  }
  // Neither resuming the node nor draining it again fixes it.
  if (repair.state === "failed")
    return (drain === undefined || isTakenOver) && node && mayBeFaulty(node)
      ? repair
      : { ...repair, state: "canceled" };
  const change =
    drain === undefined
      ? "The node was undrained."
      : (sharedRepairEnd(repair.alert, drain) ?? replacementText(repair, drain));
  const cause = node === undefined ? "The node was retired or has left the cluster." : change;
  const testing =
    drain && validation?.result === null ? " The validation had already started, and continues." : "";
  const pending = isRebooting(repair)
    ? " The reboot had already been requested, and is not canceled."
    : testing;
  return { ...withVerdict(repair, { state: "skipped", detail: cause + pending }, now), state: "canceled" };
}

/** An outage has its own alert. During an agent's restart, its faults are unknown. */
function mayBeFaulty({ link, state, faults, pendingChecks }: RecoveryNode): boolean {
  if (state === "offline") return link === "left" && faults.every(({ kind }) => kind !== "node_not_back");
  const remains = faults.some((fault) => fault.kind !== "repair_failed" && blocksUndrain(fault));
  return remains || state === "unknown" || pendingChecks.length > 0;
}

/** Only a drain's owner is known to be an operator. */
function replacementText({ manual }: Repair, { scheduler, state, owner, reason, alert }: Drain): string {
  const name = schedulerNames[scheduler];
  if (state !== undefined) return `The node is no longer drained, but ${state} in ${name}.`;
  if (manual && (manual.keepsDrain || reason.startsWith(manualRepairMark))) return "The repair was canceled.";
  return owner === undefined || alert !== null
    ? `The drain was replaced in ${name}${reason && `: ${reason}`}.`
    : `${owner} canceled the repair or took over the drain.`;
}
