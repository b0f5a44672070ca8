// core: pure

import type { Drain, EventOccurrence, OpenFault, RecoveryMemory, Scheduler } from "@ringrift/protocol";
import {
  asksForDrain,
  asRepairDrain,
  bootTag,
  drainCommand,
  isManagedDrain,
  isSameFault,
  shellWord,
  type Undrained,
} from "@ringrift/protocol/internal";
import { type Brake, brakeOf } from "./brakes.ts";
import type { HeldOrder } from "./failed-orders.ts";
import { isInspectionHold, isProven, isWell, mayHaveCleared, type RecoveryNode } from "./node-signs.ts";
import { keepOwn } from "./own-drain.ts";
import type { RecoveryLimits } from "./recovery-limits.ts";
import { mayReturn } from "./return-gate.ts";
import { compareDrains } from "./seen-drains.ts";
import { exemptSharedDrains } from "./shared-drains.ts";
import { type RecoveryAlert, SharedFaults } from "./shared-faults.ts";

export interface RecoveryFacts {
  /** Seconds since 1970. */
  readonly now: number;
  readonly leadsForSeconds: number;
  /** Every agent that is in use. */
  readonly nodes: readonly RecoveryNode[];
  /** Null where no job scheduler could be asked. */
  readonly drains: readonly Drain[] | null;
  /** Asked for only where a node is drained, or is to be. */
  alerts(): readonly RecoveryAlert[];
  /** Why the job scheduler refuses all orders, in a sentence; null where it does not. */
  readonly refusal: string | null;
  /** The nodes whose last order failed. */
  readonly failed?: ReadonlyMap<string, HeldOrder>;
  /** Who gives work to the nodes, for the advice; null where that is unknown. */
  readonly scheduler: Scheduler | null;
  /** True for a kind of fault for which the user lets the programs drain nodes. */
  mayAct(fault: OpenFault, node?: string): boolean;
  /** True for a fault whose drain starts an automatic repair. Implies `mayAct`. */
  mayRepair?(fault: OpenFault, node?: string): boolean;
  /** @internal An operator has paused automatic actions. */
  readonly isPaused?: boolean;
}

/** What to do now; at most one thing, so that the next step sees what came of it. */
export type RecoveryOrder =
  | {
      readonly type: "drain";
      readonly node: string;
      readonly alert: string;
      readonly reason: string;
      readonly repairBoot?: string;
    }
  | { readonly type: "undrain"; readonly node: string; readonly alert: string };

export interface RecoveryStep {
  readonly memory: RecoveryMemory;
  /** Since when each drained node has been well, as {@link RecoveryFacts.leadsForSeconds}. */
  readonly wellSince: ReadonlyMap<string, number>;
  readonly events: readonly EventOccurrence[];
  readonly order: RecoveryOrder | null;
}

const mostUndrained = 200;
const pausedDrain: Brake = { why: "paused", reason: "Not drained. Automation is paused." };
const pausedReturn: Brake = {
  why: "paused_return",
  reason: "The node has recovered but remains drained. Automation is paused.",
};

/**
 * Decides which node gets no new jobs, and which one gets them again. It knows its own drains by
 * their mark in the job scheduler, so a new leader goes on where the last one ended.
 */
export function stepRecovery(
  before: Pick<RecoveryStep, "memory" | "wellSince">,
  facts: RecoveryFacts,
  limits: RecoveryLimits,
): RecoveryStep {
  const { now, leadsForSeconds, nodes, refusal, failed } = facts;
  const known = new Map(before.memory.drains.map((drain) => [drain.node, drain]));
  const drains = facts.drains?.map((drain) => keepOwn(drain, known.get(drain.node))) ?? null;
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const { past: seen, events } =
    drains === null
      ? { past: before.memory.past, events: [] }
      : compareDrains(before.memory, drains, byId, now, limits, facts.alerts);
  // What ran on them may have ended since. Where nothing ran, nothing can have begun.
  const listed =
    drains ??
    before.memory.drains.map((drain) => (drain.jobs === 0 ? drain : { ...drain, jobs: null, jobIds: [] }));
  const shared = new SharedFaults(facts.alerts);
  const { drains: current, past } = exemptSharedDrains(
    { ...before.memory, drains: listed, past: seen },
    { ...facts, shared },
    limits,
  );
  const own = current.filter(isManagedDrain).map(asRepairDrain);
  const wellSince = new Map(
    own.flatMap((drain) => {
      const { node } = drain;
      const health = byId.get(node);
      return health !== undefined && isWell(health) && mayReturn(drain, health, before.memory.repairs)
        ? [[node, before.wellSince.get(node) ?? leadsForSeconds] as const]
        : [];
    }),
  );
  const timesDrained = (node: string): number =>
    past.find((each) => each.node === node)?.drainedAt.length ?? 0;
  const staysOut = (node: string): boolean => timesDrained(node) >= limits.lastReturn;
  const isReady = ({ node }: Drain): boolean =>
    wellSince.has(node) && leadsForSeconds - (wellSince.get(node) ?? leadsForSeconds) >= limits.wellSeconds;
  const ready = own.filter(isReady);
  const back = ready.filter(({ node }) => !staysOut(node));
  const isPaused = ({ manualRepair }: Drain): boolean =>
    facts.isPaused === true && manualRepair === undefined;
  const sick = judgeNodes(
    { ...facts, drains: current, past, remedies: before.memory.remedies },
    shared,
    limits,
  );
  const undrained = [
    ...back.flatMap((drain) => {
      const { node } = drain;
      if (isPaused(drain)) return [{ node, ...pausedReturn, command: null }];
      const why = refusal ?? failed?.get(node)?.reason ?? null;
      const reason = `The node has recovered but remains drained. ${why}`;
      return why === null ? [] : [{ node, why: "refused", reason, command: null }];
    }),
    ...ready
      .filter(({ node }) => staysOut(node))
      .map(({ node }) => ({ command: null, ...stayingOut(node, timesDrained(node), limits) })),
    ...sick.flatMap(({ advice }) => advice ?? []),
  ];
  const told = new Map(before.memory.undrained.map((each) => [`${each.node} ${each.why}`, each]));
  const news = undrained.filter(({ node, why }) => !told.has(`${node} ${why}`));
  // A repaired node goes first: it makes room for the next one.
  const orders = [
    ...back
      .filter((drain) => !isPaused(drain))
      .map(({ node, alert }): RecoveryOrder => ({ type: "undrain", node, alert: alert ?? "" })),
    ...sick.flatMap(({ order }) => order ?? []),
  ];
  return {
    wellSince,
    events: [
      ...events,
      ...news.map(
        ({ node, reason, command }): EventOccurrence => ({
          name: "RECOVERY_ADVISED",
          data: { nodeId: node, reason, command },
        }),
      ),
    ],
    memory: {
      ...before.memory,
      isKnown: before.memory.isKnown || drains !== null,
      drains: [...current],
      past: [...past],
      undrained: undrained
        .map(
          ({ node, why, reason }) =>
            told.get(`${node} ${why}`) ?? { node, why, reason: reason.slice(0, 500) },
        )
        .slice(0, mostUndrained),
    },
    order:
      drains === null || refusal !== null
        ? null
        : (orders.find(({ node }) => failed?.get(node)?.waits !== true) ?? null),
  };
}

interface Advice extends Undrained {
  readonly command: string | null;
}

interface Judged {
  readonly order: RecoveryOrder | null;
  readonly advice: Advice | null;
}

/** What to do about each node that should get no new jobs and still does. */
function judgeNodes(
  facts: Omit<RecoveryFacts, "drains"> & Pick<RecoveryMemory, "drains" | "past" | "remedies">,
  shared: SharedFaults,
  limits: RecoveryLimits,
): readonly Judged[] {
  const { nodes, drains, alerts, scheduler, refusal, failed } = facts;
  const tool = facts.remedies && refusal === null ? "ringrift" : scheduler;
  const drained = new Set(drains.map(({ node }) => node));
  const refused = refusal === null ? null : { why: "refused", reason: `Not drained. ${refusal}` };
  const clusterBrake = facts.isPaused ? pausedDrain : refused;
  return nodes.flatMap((node): Judged[] => {
    if (drained.has(node.id) || node.link !== "alive") return [];
    const mayAct = (fault: OpenFault): boolean => facts.mayAct(fault, node.id);
    const mayRepair = (fault: OpenFault): boolean => facts.mayRepair?.(fault, node.id) === true;
    const faults = node.faults.filter(
      (fault) =>
        fault.severity !== "info" &&
        (isInspectionHold(fault) ? !wasReleased(node, fault, facts) : isProven(fault, limits)) &&
        !mayHaveCleared(fault, node) &&
        shared.isOwn(node.id, fault),
    );
    const fault =
      faults.find(mayRepair) ??
      faults.find(mayAct) ??
      faults.find((each) => each.severity === "critical" && asksForDrain(each));
    if (fault === undefined) return [];
    const command = tool && drainCommand(tool, [node.id], fault.summary);
    const advise = ({ why, reason }: Brake): Judged[] => [
      { order: null, advice: { node: node.id, why, reason, command } },
    ];
    // Without a job scheduler there is nobody to tell it to.
    if (!mayAct(fault))
      return command === null
        ? []
        : advise({ why: "advice", reason: `Drain recommended: ${fault.summary}.` });
    const brake = clusterBrake ?? brakeOf(node, fault, facts, limits);
    if (brake !== null) return advise(brake);
    const alert = alerts().find(
      (each) => each.node === node.id && each.state !== "resolved" && isSameFault(each, fault),
    );
    if (alert === undefined) return [];
    const advice = failedDrainAdvice(node.id, failed?.get(node.id), command);
    return [{ order: drainOrder(node, alert.id, fault, mayRepair(fault)), advice }];
  });
}

function failedDrainAdvice(
  node: string,
  failed: HeldOrder | undefined,
  command: string | null,
): Advice | null {
  if (failed?.reason == null) return null;
  return {
    node,
    why: failed.isUnscheduled ? "unscheduled" : "refused",
    reason: `Not drained. ${failed.reason}`,
    command,
  };
}

/** The fault of a hold outlasts the undrain that ends it by one evaluation. */
function wasReleased(
  { id }: RecoveryNode,
  { ageSeconds }: OpenFault,
  { past, now }: Pick<RecoveryFacts, "now"> & Pick<RecoveryMemory, "past">,
): boolean {
  return past.some(({ node, backAt }) => node === id && backAt !== null && now - backAt <= ageSeconds);
}

function drainOrder(
  { id, bootId }: RecoveryNode,
  alert: string,
  fault: OpenFault,
  isRepair: boolean,
): RecoveryOrder {
  const order = { type: "drain", node: id, alert, reason: fault.summary } as const;
  return isRepair ? { ...order, repairBoot: bootTag(bootId) } : order;
}

function stayingOut(node: string, times: number, { memorySeconds }: RecoveryLimits): Undrained {
  const days = Math.round(memorySeconds / 86_400);
  const reason = `The node has recovered, but remains drained because it was drained ${times} times in ${days} days. Test it, then run: ringrift undrain ${shellWord(node)}`;
  return { node, why: "stays_out", reason };
}
