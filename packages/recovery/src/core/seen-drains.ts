// core: pure

import { briefAdvice, nodeStateOf, planAdvice } from "@ringrift/presentation/internal";
import type { Drain, EventDataByName, EventOccurrence, RecoveryMemory } from "@ringrift/protocol";
import { asksForDrain, clip, maxTextLength, type PastRecovery } from "@ringrift/protocol/internal";
import { endsWithUndrain, isInspectionHold, isWell, type RecoveryNode } from "./node-signs.ts";
import { keepOwn } from "./own-drain.ts";
import type { RecoveryLimits } from "./recovery-limits.ts";
import type { RecoveryAlert } from "./shared-faults.ts";

const mostDrainsKept = 20;
const mostPast = 1000;

type Nodes = ReadonlyMap<string, RecoveryNode>;

/**
 * What follows from the drains that the job schedulers list now, beside those that were listed
 * before. Who leads when a node is drained does not matter: the next leader finds it here.
 */
export function compareDrains(
  before: RecoveryMemory,
  drains: readonly Drain[],
  nodes: Nodes,
  now: number,
  { memorySeconds }: RecoveryLimits,
  alerts: () => readonly RecoveryAlert[] = () => [],
): { readonly past: readonly PastRecovery[]; readonly events: readonly EventOccurrence[] } {
  const past = new Map(before.past.map((each) => [each.node, each]));
  // That a node is down is told by its own events.
  const isDrained = ({ state }: Drain): boolean => state === undefined;
  const known = new Map(before.drains.filter(isDrained).map((drain) => [drain.node, drain]));
  const listed = new Set(drains.map(({ node }) => node));
  const begun = drains.filter(isDrained).flatMap((drain) => {
    const old = known.get(drain.node);
    const isNew = old?.alert !== drain.alert;
    return [
      ...(isNew ? drained(drain, past, before.isKnown, now) : []),
      ...(drain.jobs === 0 && (isNew || old.jobs !== 0) ? emptied(drain, nodes, before) : []),
    ];
  });
  const ended = [...known.values()].flatMap((drain) => {
    const node = nodes.get(drain.node);
    return listed.has(drain.node) || node === undefined ? [] : [undrained(drain, node, past, now)];
  });
  for (const drain of before.drains)
    if (!listed.has(drain.node) && needsResume(drain) && nodes.get(drain.node)?.faults.some(isInspectionHold))
      change(past, drain.node, { backAt: now, byPerson: false });
  // A reboot can hide a fault while its alert is still open.
  const hasFault = (id: string): boolean =>
    (nodes.get(id)?.faults.length ?? 0) > 0 ||
    alerts().some(({ node, state }) => node === id && state !== "resolved");
  const kept = [...past.values()]
    .map((each) => ({ ...each, drainedAt: each.drainedAt.filter((at) => now - at < memorySeconds) }))
    // After a drain of a person, only a fault that was there before needs to be told from a new one.
    .filter(
      ({ node, drainedAt, sharedDrainAt }) =>
        drainedAt.length > 0 || sharedDrainAt !== undefined || hasFault(node),
    );
  return { past: kept.slice(-mostPast), events: [...begun, ...ended] };
}

/**
 * The drains to show while agents are still connecting. Automatic drains wait, because ending one depends on the
 * node's health, and so do the drains of nodes that have not connected yet.
 */
export function drainsWhileSettling(
  before: readonly Drain[],
  listed: readonly Drain[],
  nodes: Nodes,
): Drain[] {
  const kept = before.filter(
    ({ node, alert, manualRepair }) => alert !== null || manualRepair || !nodes.has(node),
  );
  const keptNodes = new Set(kept.map(({ node }) => node));
  const known = new Map(before.map((drain) => [drain.node, drain]));
  const others = listed
    .filter(({ node }) => !keptNodes.has(node))
    .map((drain) => keepOwn(drain, known.get(drain.node)));
  return [...kept, ...others.filter(({ alert }) => alert === null)];
}

/** Only an operator returns such a node to service, so that ends its inspection hold like an undrain. */
function needsResume({ state, reason }: Drain): boolean {
  return state === "down" && reason.includes("Node unexpectedly rebooted");
}

/** Renewed, so that the oldest are the first. */
function change(past: Map<string, PastRecovery>, node: string, next: Partial<PastRecovery>): void {
  const old = past.get(node) ?? { node, drainedAt: [], backAt: null, byPerson: false };
  past.delete(node);
  // An exemption ends with its drain. The next drain counts, even if it has the same alert.
  const { sharedDrainAt, ...rest } = old;
  past.set(node, { ...rest, ...(sharedDrainAt !== undefined && { alert: undefined }), ...next });
}

function drained(
  drain: Drain,
  past: Map<string, PastRecovery>,
  isKnown: boolean,
  now: number,
): readonly EventOccurrence[] {
  const { node, alert, since } = drain;
  // Those of the first look may be old.
  if (alert === null) return isKnown ? [{ name: "NODE_DRAINED", data: dataOf(drain) }] : [];
  const { drainedAt = [], alert: last } = past.get(node) ?? {};
  const at = since ?? now;
  // An earlier leader has noted it. Slurm renews the time at each reboot.
  if (drainedAt.includes(at) || alert === last) return [];
  change(past, node, { alert, drainedAt: [...drainedAt, at].slice(-mostDrainsKept) });
  return [{ name: "RECOVERY_STARTED", data: { ...dataOf(drain), alertId: alert } }];
}

function emptied(
  drain: Drain,
  nodes: Nodes,
  { remedies, steps }: RecoveryMemory,
): readonly EventOccurrence[] {
  // A person who drained a node may not want it repaired.
  if (drain.alert === null || drain.manualRepair !== undefined) return [];
  const faults = nodes.get(drain.node)?.faults ?? [];
  const fault = faults.find(asksForDrain) ?? faults.find(({ severity }) => severity !== "info");
  const cluster = { drains: [drain], remedies, steps, node: () => ({ faults }) };
  const advice = (fault && briefAdvice(planAdvice(fault, [drain.node], cluster))) || "Repair the node.";
  const action =
    drain.repairBoot === undefined || nodeStateOf(drain.node, cluster).hasRelapsed
      ? clip(advice, maxTextLength)
      : "An automatic repair is in progress.";
  return [{ name: "NODE_EMPTY", data: { ...dataOf(drain), action } }];
}

function undrained(
  drain: Drain,
  health: RecoveryNode,
  past: Map<string, PastRecovery>,
  now: number,
): EventOccurrence {
  const { node, alert, since } = drain;
  // Automation undrains only a healthy node. An operator, the scheduler or another tool can do so earlier.
  const byPerson = alert !== null && !isWell(health);
  // Releasing an inspected node does not overrule the automation, so it does not suspend it.
  const faults = health.faults.filter((fault) => !endsWithUndrain(fault));
  change(past, node, { backAt: now, byPerson: byPerson && !isWell({ ...health, faults }) });
  const data = dataOf({ ...drain, by: "", reason: byPerson ? "Undrained outside of automation." : "" });
  if (alert === null) return { name: "NODE_UNDRAINED", data };
  const durationSeconds = Math.max(0, now - (since ?? now));
  return { name: "RECOVERY_FINISHED", data: { ...data, alertId: alert, durationSeconds } };
}

function dataOf({ node, scheduler, by, reason, alert }: Drain): EventDataByName["NODE_DRAINED"] {
  const who = alert !== null || by === "" ? "" : by;
  return { nodeId: node, scheduler, reason: [who, reason].filter((text) => text !== "").join(": ") };
}
