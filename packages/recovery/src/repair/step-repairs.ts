// core: pure

import type { Drain, EventOccurrence, RecoveryMemory } from "@ringrift/protocol";
import {
  asRepairDrain,
  clip,
  isRebooting,
  type Repair,
  type RepairStep,
  type RepairStepName,
  repairSteps,
  shellWord,
  validationText,
} from "@ringrift/protocol/internal";
import { rebootBrake, rebootRateLimit } from "../core/brakes.ts";
import type { RecoveryNode } from "../core/node-signs.ts";
import type { RecoveryLimits } from "../core/recovery-limits.ts";
import { isLaterBoot, isOpen, isValidated, validationOf } from "../core/return-gate.ts";
import { sharedRepairEnd } from "../core/shared-drains.ts";
import { SharedFaults } from "../core/shared-faults.ts";
import type { RecoveryFacts } from "../core/step-recovery.ts";
import { repeatVeto, serverVeto } from "./reboot-veto.ts";
import { type Attempt, type StepVerdict, stepRules } from "./step-rules.ts";

/** Older timelines remain available as events. */
const maxClosedRepairs = 50;

export interface RepairFacts
  extends Pick<RecoveryFacts, "now" | "leadsForSeconds" | "nodes" | "alerts" | "isPaused"> {
  readonly limits: RecoveryLimits;
  /** By node. */
  readonly attempts: ReadonlyMap<string, Attempt>;
  readonly mayRepair: (kind: string, node?: string) => boolean;
  readonly hostsServer: (node: RecoveryNode) => boolean;
  /** Why an operator's decision, such as a silence, postpones the node's reboot. */
  readonly rebootPostponement: (node: string) => string | null;
}

export interface RepairOrder {
  readonly step: RepairStepName;
  readonly node: RecoveryNode;
  readonly alert: string;
}

export interface RepairsStep {
  readonly repairs: readonly Repair[];
  readonly events: readonly EventOccurrence[];
  readonly orders: readonly RepairOrder[];
}

/** Advances the repair of each node whose drain is marked for one. `stepRecovery` performs the drain and the undrain. */
export function stepRepairs(memory: RecoveryMemory, facts: RepairFacts): RepairsStep {
  const nodes = new Map(facts.nodes.map((node) => [node.id, node]));
  const drains = new Map(memory.drains.map((drain) => [drain.node, asRepairDrain(drain)]));
  const repairs = new Map(memory.repairs?.map((repair) => [repair.node, repair]));
  const events: EventOccurrence[] = [];
  const orders: RepairOrder[] = [];
  function update(before: Repair, after: Repair): void {
    repairs.set(after.node, after);
    for (const [index, { step, state, detail }] of after.steps.entries())
      if (state !== before.steps[index]?.state && state !== "waiting")
        events.push({
          name: "REPAIR_STEP",
          data: { nodeId: after.node, alertId: after.alert, step, state, detail },
        });
  }
  for (const repair of [...repairs.values()].filter(isOpen)) {
    const drain = drains.get(repair.node);
    if (drain?.alert === repair.alert && drain.repairBoot !== undefined) continue;
    if (memory.isKnown) update(repair, close(repair, drain, nodes.get(repair.node), facts.now));
    else if (repair.state === "running")
      update(
        repair,
        withVerdict(repair, { state: "failed", detail: "The leader has no scheduler access." }, facts.now),
      );
  }
  for (const drain of drains.values()) {
    const node = nodes.get(drain.node);
    if (drain.alert === null || drain.repairBoot === undefined || node === undefined) continue;
    const known = repairs.get(node.id);
    const before = repairFor(drain.alert, drain, node, known, facts);
    const { repair, due } = advance(before, drain, node, memory, facts);
    update(before, isDoneInPlace(repair, node) ? close(repair, drain, node, facts.now) : repair);
    if (due !== null) orders.push({ step: due, node, alert: repair.alert });
  }
  const all = [...repairs.values()];
  const closed = all
    .filter((repair) => !isOpen(repair))
    .sort((a, b) => currentStep(a).at - currentStep(b).at);
  return { repairs: [...closed.slice(-maxClosedRepairs), ...all.filter(isOpen)], events, orders };
}

function currentStep({ steps }: Repair): RepairStep {
  return steps.at(-1) ?? { step: "drain", state: "waiting", at: 0, detail: "" };
}

function repairFor(
  alert: string,
  drain: Drain,
  node: RecoveryNode,
  known: Repair | undefined,
  facts: RepairFacts,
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
  facts: RepairFacts,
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
  memory: RecoveryMemory,
  facts: RepairFacts,
): { readonly repair: Repair; readonly due: RepairStepName | null } {
  if (repair.state !== "running") return { repair, due: null };
  const { now } = facts;
  const current = currentStep(repair);
  const attempt = facts.attempts.get(node.id);
  const { repairs = [] } = memory;
  const shared = new SharedFaults(facts.alerts);
  const verdict = stepRules[current.step]({
    now,
    repair,
    current: repair.isPaused ? { ...current, at: now } : current,
    drain,
    node,
    attempt: attempt?.step === current.step ? attempt : undefined,
    veto: () => rebootVeto(repair, node, memory, facts),
    brake: () =>
      repair.manual
        ? rebootRateLimit(now, repairs, facts.limits)
        : (facts.rebootPostponement(node.id) ??
          shared.rebootHold(node, repair.alert, (kind) => facts.mayRepair(kind, node.id)) ??
          rebootBrake(facts, repairs, facts.limits)),
    isInSharedIncident: () => shared.affects(node),
    undrainProblem: memory.undrained.find((each) => each.node === node.id)?.reason,
  });
  if (facts.isPaused && !repair.manual && awaitsLeader(current.step, verdict)) {
    const detail = `Automation is paused. Resume it, or continue with: ringrift repair ${shellWord(node.id)}`;
    return {
      repair: { ...withVerdict({ ...repair, isPaused: false }, { ...verdict, detail }, now), isPaused: true },
      due: null,
    };
  }
  const judged = withVerdict(repair, verdict, now);
  const next = judged.rebootAt === repair.rebootAt ? judged : { ...judged, rebootFrom: drain.repairBoot };
  const step = repairSteps[next.steps.length];
  if (step === undefined || (verdict.state !== "done" && verdict.state !== "skipped"))
    return { repair: next, due: verdict.isDue === true ? current.step : null };
  const steps = [...next.steps, { step, state: "waiting", at: now, detail: "" } as const];
  return advance({ ...next, steps }, drain, node, memory, facts);
}

/** False for work that the node has already begun, which a pause cannot stop. */
function awaitsLeader(step: RepairStepName, { state, isDue }: StepVerdict): boolean {
  return state === "waiting" || isDue !== undefined || (step === "wait" && state === "running");
}

/** The end of a pause restarts the step's timeout. */
function withVerdict(repair: Repair, { state, detail }: StepVerdict, now: number): Repair {
  const { step, state: before, at } = currentStep(repair);
  const usesReboot = step === "reboot" && (state === "running" || state === "done");
  return {
    ...repair,
    state: state === "failed" ? "failed" : repair.state,
    isPaused: undefined,
    rebootAt: repair.rebootAt ?? (usesReboot ? now : undefined),
    steps: [
      ...repair.steps.slice(0, -1),
      { step, state, at: state === before && !repair.isPaused ? at : now, detail: clip(detail, 500) },
    ],
  };
}

function rebootVeto(
  { kind, manual }: Repair,
  node: RecoveryNode,
  memory: RecoveryMemory,
  facts: RepairFacts,
): string | null {
  const repeated = manual?.keepsDrain ? null : repeatVeto(node.id, memory, facts.limits);
  if (repeated !== null) return repeated;
  if (facts.hostsServer(node)) return serverVeto;
  if (manual) return null;
  if (kind === null) return "The alert that caused the drain is no longer known. Reboot the node manually.";
  return facts.mayRepair(kind, node.id)
    ? null
    : `The leader's rules file does not enable repairs for ${kind} on this node.`;
}

/** Ends a repair whose drain was removed or replaced, or stays in place. */
function close(
  repair: Repair,
  drain: Drain | undefined,
  node: RecoveryNode | undefined,
  now: number,
): Repair {
  const validation = node && validationOf(repair, node);
  if (node && validation && (drain === undefined ? isValidated(repair, node) : isDoneInPlace(repair, node))) {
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
  if (repair.state === "failed") return { ...repair, state: "canceled" };
  const takeover = "An operator canceled the repair or took over the drain.";
  const change =
    drain === undefined ? "The node was undrained." : (sharedRepairEnd(repair.alert, drain) ?? takeover);
  const cause = node === undefined ? "The node was retired or has left the cluster." : change;
  const testing =
    drain && validation?.result === null ? " The validation had already started, and continues." : "";
  const pending = isRebooting(repair)
    ? " The reboot had already been requested, and is not canceled."
    : testing;
  return { ...withVerdict(repair, { state: "skipped", detail: cause + pending }, now), state: "canceled" };
}
