// core: pure

import type { KnownNode } from "@ringrift/cluster-monitor";
import { statusOfState } from "@ringrift/node-state/internal";
import type { LeaderView, NodeHealth, NodeState, OpenFault } from "@ringrift/protocol";

/** A leader's view and the Unix timestamp at which it was received. */
export interface DatedView {
  readonly view: LeaderView;
  readonly at: number;
}

/** The view with its fault ages advanced to `now`. */
export function viewAt({ view, at }: DatedView, now: number): LeaderView {
  const olderBy = Math.max(0, Math.round(now - at));
  if (olderBy === 0) return view;
  const older = (faults: readonly OpenFault[]): OpenFault[] =>
    faults.map((fault) => ({ ...fault, ageSeconds: fault.ageSeconds + olderBy }));
  return {
    ...view,
    faults: older(view.faults),
    nodes: view.nodes.map((node) => ({ ...node, faults: older(node.faults) })),
  };
}

/** The state of each node that the view lists as not healthy. */
export function statesOf(view: LeaderView | undefined): ReadonlyMap<string, NodeState> {
  return new Map(view?.nodes.map(({ id, state }) => [id, state]));
}

/**
 * Fills in nodes whose state is unknown to this process, as after startup, from the leader's view.
 *
 * @param isComplete Whether the view lists every node that is not healthy, so that unlisted ones are healthy.
 */
export function fillFromView(
  nodes: readonly NodeHealth[],
  view: LeaderView,
  isComplete: boolean,
): readonly NodeHealth[] {
  const listed = new Map(view.nodes.map((node) => [node.id, node]));
  return nodes.map((node) => {
    if (node.state !== "unknown") return node;
    // For a mismatched server or a rejected agent, local knowledge is better than any earlier view.
    if (node.role === "server" || node.faults.some(({ kind }) => kind === "agent_refused")) return node;
    const found = listed.get(node.id);
    // The node has reconnected since the view was composed, and will report its own state.
    if (found?.state === "offline" && node.link === "alive") return node;
    if (found !== undefined) {
      const { state, faults } = found;
      return { ...node, state, faults, status: statusOfState(state) };
    }
    return isComplete && view.omitted === 0 ? { ...node, state: "healthy", status: "healthy" } : node;
  });
}

/** The agents that the leader lists as offline, for a server that has never seen them. */
export function offlineNodes({ view, at }: DatedView): KnownNode[] {
  return view.nodes.flatMap(({ id, role, state, faults: [fault] }) => {
    if (role !== "agent" || state !== "offline" || fault === undefined) return [];
    const lastSeenAt = at - fault.ageSeconds;
    const left = fault.kind !== "node_down";
    return [{ id, knownSince: lastSeenAt, lastSeenAt, left }];
  });
}
