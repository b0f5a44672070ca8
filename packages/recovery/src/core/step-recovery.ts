// core: pure
import type { EventOccurrence, RecoveryMemory } from "@ringrift/protocol";
import { asRepairDrain, clip, isManagedDrain } from "@ringrift/protocol/internal";
import { closeRepairs, mergeRepairs, timelineEvents } from "../repair/repair-progress.ts";
import type { Decision, RecoveryFacts, RecoveryOrder, RepairOrder } from "./decision.ts";
import { nextStep } from "./next-step.ts";
import { isWell } from "./node-signs.ts";
import { keepOwn } from "./own-drain.ts";
import type { RecoveryLimits } from "./recovery-limits.ts";
import { mayReturn } from "./return-gate.ts";
import { compareDrains } from "./seen-drains.ts";
import { exemptSharedDrains } from "./shared-drains.ts";
import { SharedFaults } from "./shared-faults.ts";

export interface RecoveryStep {
  readonly memory: RecoveryMemory;
  /** Since when each drained node has been fit to return, as {@link RecoveryFacts.leadsForSeconds}. */
  readonly wellSince: ReadonlyMap<string, number>;
  readonly events: readonly EventOccurrence[];
  /** At most one, so that each drain counts toward the limits of the next. */
  readonly order: RecoveryOrder | null;
  readonly repairOrders: readonly RepairOrder[];
}

const maxUndrained = 200;

/**
 * Records what has changed in the schedulers, and decides each node's next step. It recognizes its own drains by their
 * mark in the scheduler, so any leader can continue.
 */
export function stepRecovery(
  before: Pick<RecoveryStep, "memory" | "wellSince">,
  facts: RecoveryFacts,
  limits: RecoveryLimits,
): RecoveryStep {
  const shared = new SharedFaults(facts.alerts);
  const { memory, wellSince, events } = observe(before, facts, shared, limits);
  const drains = new Map(memory.drains.map((drain) => [drain.node, drain]));
  const context = { ...facts, memory, limits, shared, wellSince };
  const decisions = facts.nodes.map((node) => nextStep(node, drains.get(node.id), context));
  const all = <Key extends keyof Decision>(key: Key): NonNullable<Decision[Key]>[] =>
    decisions.map((decision) => decision[key]).filter((value) => value != null);
  const repairs = mergeRepairs(memory.repairs, all("repair"));
  const known = new Map(memory.undrained.map((each) => [`${each.node} ${each.why}`, each]));
  const advice = all("advice");
  const advised = advice
    .filter(({ node, why }) => !known.has(`${node} ${why}`))
    .map(
      ({ node, reason, command }): EventOccurrence => ({
        name: "RECOVERY_ADVISED",
        data: { nodeId: node, reason, command },
      }),
    );
  const steps = facts.nodes.flatMap(({ id }, index) => {
    const step = decisions[index]?.step;
    return step === undefined ? [] : { node: id, ...step, reason: clip(step.reason, 1000) };
  });
  const due = all("order").filter(({ node }) => facts.failed?.get(node)?.waits !== true);
  // An undrain goes first, because it makes room for the next drain.
  const order = due.find(({ type }) => type === "undrain") ?? due[0] ?? null;
  return {
    wellSince,
    events: [...events, ...timelineEvents(before.memory.repairs, repairs), ...advised],
    memory: {
      ...memory,
      repairs,
      steps: steps.length === 0 ? undefined : steps,
      undrained: advice
        .slice(0, maxUndrained)
        .map(
          ({ node, why, reason }) => known.get(`${node} ${why}`) ?? { node, why, reason: clip(reason, 500) },
        ),
    },
    order: facts.drains === null || facts.refusal !== null ? null : order,
    repairOrders: all("repairOrder"),
  };
}

/** The memory with the listed drains, their history, and the repairs that have lost their drains. */
function observe(
  { memory: before, wellSince }: Pick<RecoveryStep, "memory" | "wellSince">,
  facts: RecoveryFacts,
  shared: SharedFaults,
  limits: RecoveryLimits,
): Pick<RecoveryStep, "memory" | "wellSince" | "events"> {
  const known = new Map(before.drains.map((drain) => [drain.node, drain]));
  const listed = facts.drains?.map((drain) => keepOwn(drain, known.get(drain.node)));
  const nodes = new Map(facts.nodes.map((node) => [node.id, node]));
  const { past, events } = listed
    ? compareDrains(before, listed, nodes, facts.now, limits, facts.alerts)
    : { past: before.past, events: [] };
  // Without a listing, jobs may have ended, but none can have started.
  const drains =
    listed ?? before.drains.map((drain) => (drain.jobs === 0 ? drain : { ...drain, jobs: null, jobIds: [] }));
  const memory = {
    ...before,
    isKnown: before.isKnown || listed !== undefined,
    ...exemptSharedDrains({ ...before, drains, past }, { ...facts, shared }, limits),
  };
  const fit = memory.drains.filter((drain) => {
    const node = nodes.get(drain.node);
    return (
      isManagedDrain(drain) && node && isWell(node) && mayReturn(asRepairDrain(drain), node, before.repairs)
    );
  });
  return {
    memory: facts.repair ? { ...memory, repairs: closeRepairs(memory, nodes, facts.now) } : memory,
    wellSince: new Map(fit.map(({ node }) => [node, wellSince.get(node) ?? facts.leadsForSeconds])),
    events,
  };
}
