// core: pure
import { isAvailable } from "@ringrift/cluster-monitor/internal";
import type { EventOccurrence, NodeHealth } from "@ringrift/protocol";
import { durationText, stopsWork } from "@ringrift/protocol/internal";

/** The duration of each ongoing outage in seconds, by node ID. */
export type StoppedNodes = ReadonlyMap<string, number>;

export interface StoppedStep {
  readonly stopped: StoppedNodes;
  /** `NODE_RECOVERED` for each node that is available again. */
  readonly events: readonly EventOccurrence[];
}

/**
 * Advances the ongoing outages. It reads no clock, so a new leader can continue from the same state.
 *
 * An outage starts when a node becomes unhealthy or unreachable, but not when its agent stops cleanly. It lasts
 * until the node is available again, including while it is being repaired, retired or not reporting.
 *
 * @param isSettled False while agents may still be connecting, so that `nodes` may be incomplete.
 * @param elapsedSeconds The time since `before` was computed.
 * @param drained Nodes that are drained because of a fault.
 */
export function stepStoppedNodes(
  before: StoppedNodes,
  nodes: readonly NodeHealth[],
  isSettled: boolean,
  elapsedSeconds: number,
  drained: ReadonlySet<string> = new Set(),
): StoppedStep {
  // Outages must not shrink if the clock is set back.
  const addedSeconds = Math.max(0, elapsedSeconds);
  const stopped = new Map<string, number>();
  const events: EventOccurrence[] = [];
  if (!isSettled) for (const [id, seconds] of before) stopped.set(id, seconds + addedSeconds);
  for (const node of nodes) {
    if (node.role === "server") continue;
    const known = before.get(node.id);
    if (known === undefined) {
      if (isStopped(node) || drained.has(node.id)) stopped.set(node.id, initialOutageSeconds(node));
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

/** The recovered nodes whose outage began in the last 24 hours, with the seconds since it began. */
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

/** The age of a newly detected outage: since the last heartbeat, or since the fault that made the node unhealthy. */
function initialOutageSeconds({ state, lastSeenSeconds, faults }: NodeHealth): number {
  if (state === "offline") return lastSeenSeconds ?? 0;
  return faults.filter(stopsWork).reduce((longest, { ageSeconds }) => Math.max(longest, ageSeconds), 0);
}

export function recovered(nodeId: string, seconds: number): EventOccurrence {
  const durationSeconds = Math.round(seconds);
  const reason = `Recovered after ${durationText(durationSeconds)}.`;
  return { name: "NODE_RECOVERED", data: { nodeId, reason, durationSeconds } };
}
