// core: pure
import { isAvailable } from "@ringrift/cluster-monitor/internal";
import type { EventOccurrence, NodeHealth } from "@ringrift/protocol";
import { durationText, stopsWork } from "@ringrift/protocol/internal";

/** For how many seconds each node that stopped taking work has taken none, by id. */
export type StoppedNodes = ReadonlyMap<string, number>;

export interface StoppedStep {
  readonly stopped: StoppedNodes;
  /** NODE_RECOVERED of each node that takes work again. */
  readonly events: readonly EventOccurrence[];
}

/**
 * The stopped nodes that follow from the earlier ones. It has no clock, so the next leader can go
 * on.
 *
 * A node stops when it breaks or does not answer, not when its agent is stopped cleanly. It stays
 * stopped until it takes work again, also while it is repaired, retired or silent.
 *
 * @param isSettled False while agents may still be connecting: a node that is not listed may come
 *   yet.
 * @param elapsedSeconds Since `before` was made.
 * @param drained Nodes that get no new jobs because of a fault.
 */
export function stepStoppedNodes(
  before: StoppedNodes,
  nodes: readonly NodeHealth[],
  isSettled: boolean,
  elapsedSeconds: number,
  drained: ReadonlySet<string> = new Set(),
): StoppedStep {
  // A clock that was set back makes no outage shorter.
  const addedSeconds = Math.max(0, elapsedSeconds);
  const stopped = new Map<string, number>();
  const events: EventOccurrence[] = [];
  if (!isSettled) for (const [id, seconds] of before) stopped.set(id, seconds + addedSeconds);
  for (const node of nodes) {
    if (node.role === "server") continue;
    const known = before.get(node.id);
    if (known === undefined) {
      if (isStopped(node) || drained.has(node.id)) stopped.set(node.id, knownStopSeconds(node));
      continue;
    }
    const seconds = known + addedSeconds;
    if (isAvailable(node) && node.pendingChecks.length === 0 && !drained.has(node.id)) {
      stopped.delete(node.id);
      events.push(recovered(node.id, seconds));
    } else stopped.set(node.id, seconds);
  }
  return { stopped, events };
}

const daySeconds = 86_400;

/**
 * The nodes that stopped in the last 24 hours and work again, with the seconds since they stopped.
 *
 * @param events Those of the same step of {@link stepStoppedNodes}.
 */
export function stepReturnedNodes(
  before: StoppedNodes,
  { stopped, events }: StoppedStep,
  elapsedSeconds: number,
): StoppedNodes {
  const returned = new Map<string, number>();
  for (const [id, seconds] of before) {
    const since = seconds + Math.max(0, elapsedSeconds);
    if (since < daySeconds && !stopped.has(id)) returned.set(id, since);
  }
  for (const { name, data } of events)
    if (name === "NODE_RECOVERED" && data.durationSeconds < daySeconds)
      returned.set(data.nodeId, data.durationSeconds);
  return returned;
}

function isStopped({ state, link }: NodeHealth): boolean {
  if (state === "offline") return link !== "left";
  return state === "unhealthy" || state === "evicted" || state === "provider_down";
}

/**
 * How long a node had been stopped when it was first seen so: since its last answer, or since the
 * fault that stops it at once.
 */
function knownStopSeconds({ state, lastSeenSeconds, faults }: NodeHealth): number {
  if (state === "offline") return lastSeenSeconds ?? 0;
  return faults.filter(stopsWork).reduce((longest, { ageSeconds }) => Math.max(longest, ageSeconds), 0);
}

export function recovered(nodeId: string, seconds: number): EventOccurrence {
  const durationSeconds = Math.round(seconds);
  const reason = `Recovered after ${durationText(durationSeconds)}.`;
  return { name: "NODE_RECOVERED", data: { nodeId, reason, durationSeconds } };
}
